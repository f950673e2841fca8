package io.nexus.server.service.access;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.SamplePeerReports;
import io.nexus.crdt.Token;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.CredentialCommand.AdminGuard;
import io.nexus.statemachine.command.CredentialCommand.CreateCredential;
import io.nexus.statemachine.command.CredentialCommand.RevokeCredential;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Covers how a change reaches a node's {@link CredentialDirectory}, and how {@link ReplicationConfirmation} sees it. */
final class CredentialReplicationTest {
    private final LocalCluster cluster = new LocalCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void directory_loadsFromTheStore_followsChangeSets_andReloadsAfterASnapshot() {
        assertThat(new CredentialDirectory(new InMemoryNodeStore(new NexusIndexRule())).isLoaded())
                .isFalse();
        create("a");
        CredentialDirectory directory = new CredentialDirectory(cluster.store);
        assertThat(directory.isLoaded()).isTrue();
        assertThat(directory.credentials()).extracting(Credential::name).containsExactly("a");

        create("b");
        assertThat(directory.matchesStore()).isFalse();
        directory.onInstalled(META_SEGMENT);
        assertThat(directory.matchesStore()).isTrue();
        List<Credential> installed = directory.credentials();
        assertThat(installed).extracting(Credential::name).containsExactly("a", "b");

        cluster.router.steps(directory);
        submit(new Command.IssueToken("unrelated", cluster.clockMillis.get() + 1_000));
        assertThat(directory.credentials()).isSameAs(installed);
        submit(new RevokeCredential("a", new AdminGuard(false, List.of())));
        assertThat(directory.credentials()).extracting(Credential::isRevoked).containsExactly(true, false);
        assertThat(directory.matchesStore()).isTrue();
    }

    @Test
    void confirmation_waitsForALaggingNode_andNamesOneThatIsDown() {
        Token write = create("a");
        AtomicInteger polls = new AtomicInteger();
        ReplicationConfirmation confirmation = new ReplicationConfirmation(new ThreeNodes(), cluster.store, nodeId -> {
            boolean hasApplied = nodeId.equals("lagging") && polls.incrementAndGet() > 1;
            PeerReport.Replica replica = new PeerReport.Replica(
                    write.incarnation(), write.seq() - (hasApplied ? 0 : 1), true, null, 1, null, 0);
            return SamplePeerReports.of(nodeId, 0, Set.of(), Map.of(), Map.of(META_SEGMENT, replica));
        });
        assertThat(confirmation
                        .unconfirmedNodes(write, LocalCluster.deadlineNanos())
                        .join())
                .containsExactly("down");
    }

    @Test
    void confirmation_endsBeforeTheCallersDeadline() {
        ReplicationConfirmation confirmation =
                new ReplicationConfirmation(new ThreeNodes(), cluster.store, nodeId -> null);
        assertThat(confirmation.unconfirmedNodes(create("a"), System.nanoTime()))
                .isCompletedWithValue(List.of("lagging", "down"));
    }

    @Test
    void revocation_waitsWhileAFormerMemberMayStillServe() {
        Token write = create("a");
        CompletableFuture<Void> noticed = new CompletableFuture<>();
        ClusterView view = new ThreeNodes() {
            @Override
            public ClusterPlan plan() {
                return LocalCluster.plan();
            }

            @Override
            public boolean lostMemberWithin(Duration time) {
                return !noticed.isDone();
            }
        };
        ReplicationConfirmation confirmation = new ReplicationConfirmation(view, cluster.store, nodeId -> null);
        assertThat(confirmation.unconfirmedNodes(write, LocalCluster.deadlineNanos()))
                .isDone();

        CompletableFuture<List<String>> fenced = confirmation.fence(write, ended("a", 9));
        assertThat(fenced.isDone()).isFalse();

        noticed.complete(null);
        assertThat(fenced.join()).isEmpty();
    }

    @Test
    void repeatedRevocation_continuesItsWait_butAnExpiryStartsAgain() {
        ReplicationConfirmation confirmation =
                new ReplicationConfirmation(new ThreeNodes(), cluster.store, nodeId -> null);
        long wait = ReplicationConfirmation.FENCE_WAIT.toNanos();

        assertThat(confirmation.endOfWait(ended("a", 0), 1)).isEqualTo(1 + wait);
        assertThat(confirmation.endOfWait(ended("a", 0), 2)).isEqualTo(2 + wait);
        assertThat(confirmation.endOfWait(ended("a", 9), 3)).isEqualTo(3 + wait);
        assertThat(confirmation.endOfWait(ended("a", 9), 4)).isEqualTo(3 + wait);
        assertThat(confirmation.endOfWait(ended("b", 9), 5)).isEqualTo(5 + wait);
    }

    private static Credential ended(String name, long revokedMillis) {
        return new Credential(
                name,
                Credential.Kind.CERTIFICATE,
                List.of(name),
                Role.BNG,
                Credential.Limits.NONE,
                0,
                1,
                5,
                revokedMillis);
    }

    private Token create(String name) {
        Credential credential = new Credential(
                name, Credential.Kind.CERTIFICATE, List.of(name), Role.BNG, Credential.Limits.NONE, 0, 0, 0, 0);
        return submit(new CreateCredential(credential, Expiry.NEVER));
    }

    private Token submit(Command command) {
        return cluster.router
                .submit(META_SEGMENT, 1, command, LocalCluster.deadlineNanos())
                .join()
                .token();
    }

    private static class ThreeNodes implements ClusterView {
        @Override
        public String selfId() {
            return LocalCluster.NODE;
        }

        @Override
        public ClusterPlan plan() {
            ClusterPlan alone = LocalCluster.plan();
            return alone.next(List.of(alone.nodes().get(0), node("lagging"), node("down")), alone.votersBySegment());
        }

        private static NodeEntry node(String name) {
            return new NodeEntry(name, name, name + ":2", name + ":3", name + ":0", name + ":1");
        }

        @Override
        public Liveness liveness(String nodeId) {
            return new Liveness(nodeId.equals("down") ? State.DOWN : State.SUSPECT, 0);
        }

        @Override
        public long stalenessMillis(int segment) {
            return 0;
        }
    }
}
