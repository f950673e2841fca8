package io.nexus.cluster.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.peer.tls.Members;
import io.nexus.cluster.peer.tls.NodeCertificate;
import io.nexus.cluster.peer.v1.DiskMark;
import io.nexus.cluster.peer.v1.FoundRequest;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.CertificateAuthority.Validity;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The policy runs on node b. Node a proposes, node c is REMOVED but still listed, and node d was never a member. */
class BootstrapCallPolicyTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final CertificateAuthority CA = CertificateAuthority.create("test", DAY);
    private static final PeerAddresses PEERS = PeerAddresses.of(List.of("a", "c"), "b");
    private static final ClusterPlan PLAN = new ClusterPlan(
            1,
            "cluster",
            List.of(node("a1", "a"), node("b1", "b"), node("c1", "c")),
            1,
            0,
            2,
            1,
            List.of(List.of("a1"), List.of("a1")));

    private final BootstrapCallPolicy blank =
            new BootstrapCallPolicy("b1", false, new Members(null, ClusterChanges.NONE), PEERS, false);
    private final BootstrapCallPolicy member = new BootstrapCallPolicy(
            "b1", true, new Members(PLAN, ClusterChanges.NONE.with("c1", MembershipState.REMOVED)), PEERS, false);

    @Test
    void aBlankNodeAnswersOnlyTheConfiguredHosts() {
        assertThat(blank.refusal(certificate("c"), "c1", hello("c1", "c"))).isNull();
        assertThat(blank.refusal(certificate("d"), "d1", hello("d1", "d"))).contains("no host in cluster.peers");
    }

    @Test
    void aMemberAnswersOnlyMembersAndTheirReplacements() {
        assertThat(member.refusal(certificate("a"), "a1", hello("a1", "a"))).isNull();
        assertThat(member.refusal(certificate("a"), "a2", hello("a2", "a"))).isNull();
        assertThat(member.refusal(certificate("a"), "a2", hello("b1", "b"))).contains("another sender");
        assertThat(member.refusal(certificate("c"), "c1", hello("c1", "c"))).endsWith(Members.REMOVED);
        assertThat(member.refusal(certificate("c"), "c2", hello("c2", "c"))).contains("identifies no member");
        assertThat(member.refusal(certificate("d"), "a1", hello("a1", "a"))).contains("not for node a");
    }

    @Test
    void onlyAMemberCanReportARolledBackDisk() {
        HelloRequest stop = HelloRequest.newBuilder()
                .addTold(DiskMark.newBuilder().setNodeId("b1").setRun(9))
                .build();

        assertThat(member.refusal(certificate("a"), "a1", stop)).isNull();
        assertThat(member.refusal(certificate("a"), "a2", stop)).isNotNull();
        assertThat(blank.refusal(certificate("c"), "c1", stop)).isNotNull();
    }

    @Test
    void onlyTheConfiguredProposerProposes() {
        FoundRequest proposal =
                FoundRequest.newBuilder().setPlan(TopologyMapper.toWire(PLAN)).build();

        assertThat(blank.refusal(certificate("a"), "a1", proposal)).isNull();
        assertThat(blank.refusal(certificate("c"), "c1", proposal)).contains("only the node at a:9002");
        assertThat(blank.refusal(certificate("c"), "a1", proposal)).contains("not for node a");
        assertThat(member.refusal(certificate("c"), "c1", proposal)).endsWith(Members.REMOVED);
    }

    @Test
    void aReplacementNeedsTheCertificateOfACurrentPredecessor() {
        assertThat(member.refusal(certificate("a"), "a2", replace("a2", "a"))).isNull();
        assertThat(member.refusal(certificate("d"), "a2", replace("a2", "a"))).contains("not for node a");
        assertThat(member.refusal(certificate("c"), "c2", replace("c2", "c"))).endsWith(Members.REMOVED);
        assertThat(member.refusal(certificate("d"), "d1", replace("d1", "d"))).contains("knows no member");
    }

    @Test
    void autoJoinNeedsACertificateForBothAMemberAndTheNewNode() {
        BootstrapCallPolicy open = new BootstrapCallPolicy("b1", true, member.members(), PEERS, true);
        NodeCertificate shared = hostCertificate("a", "d");

        assertThat(open.refusal(shared, "d1", replace("d1", "d"))).isNull();
        assertThat(member.refusal(shared, "d1", replace("d1", "d"))).contains("knows no member");
        assertThat(open.refusal(certificate("d"), "d1", replace("d1", "d"))).contains("knows no member");
        assertThat(open.refusal(hostCertificate("c", "d"), "d1", replace("d1", "d")))
                .contains("knows no member");
        assertThat(open.refusal(shared, "e1", replace("e1", "e"))).contains("not valid for the host e");
    }

    @Test
    void onlyAMemberFetchesTheTopology() {
        assertThat(member.refusal(certificate("a"), "a1", replace("a1", "a"))).isNull();
        assertThat(member.refusal(certificate("c"), "c1", replace("c1", "c"))).endsWith(Members.REMOVED);
        assertThat(member.refusal(certificate("d"), "a1", replace("a1", "a"))).contains("not for node a");
        assertThat(member.refusal(certificate("d"), "d1", replace("a1", "a"))).contains("another sender");
    }

    private static NodeCertificate certificate(String name) {
        return new NodeCertificate(CA.issueNode(name, List.of(name), DAY).certificate());
    }

    private static NodeCertificate hostCertificate(String... hosts) {
        return new NodeCertificate(
                CA.issueHost("shared", List.of(hosts), Validity.of(DAY)).certificate());
    }

    private static NodeEntry node(String id, String name) {
        return new NodeEntry(id, name, name + ":9002", name + ":9003", name + ":9000", name + ":9001");
    }

    private static HelloRequest hello(String id, String name) {
        return HelloRequest.newBuilder()
                .setFrom(TopologyMapper.toWire(node(id, name)))
                .build();
    }

    private static ReplaceRequest replace(String id, String name) {
        return ReplaceRequest.newBuilder()
                .setNode(TopologyMapper.toWire(node(id, name)))
                .build();
    }
}
