package io.nexus.cluster.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.TestPlans;
import io.nexus.cluster.membership.identity.NodeAddresses;
import io.nexus.cluster.peer.v1.FoundingSettings;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AutoJoinAdmissionTest {
    private static final List<String> PEERS = List.of("n0", "n1", "n2");

    private final List<Command> commands = new ArrayList<>();
    private final NodeEntry newNode = TestPlans.entry("n3:9002");
    private Outcome outcome = Outcome.Accepted.CHANGED;
    private final AutoJoinAdmission admission = new AutoJoinAdmission(
            config("n0", 3),
            (segment, id, command, deadline) -> {
                commands.add(command);
                return CompletableFuture.completedFuture(new CommandResult(outcome, new Token(0, 1, 1)));
            },
            () -> 1_000);

    @Test
    void admit_usesTheTokenThatItIssued() {
        admission.admit(newNode, 0).join();

        Command.IssueToken issue = (Command.IssueToken) commands.get(0);
        assertThat(issue.expiresMillis()).isGreaterThan(1_000);
        assertThat(commands).containsExactly(issue, new Command.AdmitNode(newNode, issue.hash()));
    }

    @Test
    void admit_tokenIsRefused_returnsTheRefusal() {
        outcome = Outcome.Rejected.because(Reason.INVALID_FIELD, "too many tokens");

        assertThat(admission.admit(newNode, 0).join().outcome()).isEqualTo(outcome);
        assertThat(commands).hasSize(1);
    }

    @Test
    void differences_ignoreOnlyTheLongerPeerList() {
        FoundingSettings settings = config("n3", 4).toMessage();

        assertThat(differences(settings.toBuilder())).isEmpty();
        assertThat(differences(settings.toBuilder().setMembers(1)))
                .singleElement()
                .asString()
                .contains("hashring.replication");
        assertThat(differences(settings.toBuilder().setSegmentCount(63)))
                .singleElement()
                .asString()
                .contains("cluster.segments");
    }

    private List<String> differences(FoundingSettings.Builder settings) {
        return admission.differences(
                HelloReply.newBuilder().setSettings(settings).build(), 12);
    }

    private static BootstrapConfig config(String host, int replication) {
        NodeAddresses self = new NodeAddresses(host, host + ":9002", host + ":9003", host + ":9000", host + ":9001");
        return new BootstrapConfig(
                self, PeerAddresses.of(PEERS, host), TestTerms.SETTINGS, replication, "nexus", true, true, false);
    }
}
