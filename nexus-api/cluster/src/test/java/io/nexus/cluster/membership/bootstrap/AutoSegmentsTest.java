package io.nexus.cluster.membership.bootstrap;

import static io.nexus.cluster.membership.identity.ImmutableSettings.AUTO_SEGMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.ClusterThreads;
import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.Action;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.CallResult;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.Decision;
import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.membership.identity.StoredIdentity;
import io.nexus.cluster.peer.v1.FoundReply;
import io.nexus.cluster.peer.v1.FoundRequest;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.cluster.peer.v1.ReplaceReply;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a node without {@code cluster.segments} chooses or learns the number. */
final class AutoSegmentsTest {
    private static final ImmutableSettings AUTO = TestTerms.SETTINGS.withSegmentCount(AUTO_SEGMENTS);
    private static final String CLUSTER_ID = new UUID(1, 1).toString();
    private static final StoredIdentity BLANK = StoredIdentity.blank(nodeId(0));

    private final BootstrapPolicy policy = new BootstrapPolicy(config(0, 3, AUTO_SEGMENTS));

    @ParameterizedTest
    @CsvSource({"1,3", "2,3", "3,3", "5,5", "9,9"})
    void newCluster_getsOneSegmentPerFounderAndAtLeastThree(int founders, int segments) {
        BootstrapPolicy proposer = new BootstrapPolicy(config(0, founders, AUTO_SEGMENTS));
        Map<String, CallResult<HelloReply>> results = results(IntStream.range(1, founders)
                .mapToObj(node -> hello(node, founders, AUTO_SEGMENTS))
                .toArray(HelloReply.Builder[]::new));

        assertThat(proposer.decide(BLANK, results).action()).isEqualTo(Action.CREATE_TOPOLOGY);
        assertThat(proposer.initialSegmentCount(results)).isEqualTo(segments);
    }

    @Test
    void oneFounderSetsTheNumber_theOthersAdoptIt() {
        Map<String, CallResult<HelloReply>> results = results(hello(1, 3, AUTO_SEGMENTS), hello(2, 3, 7));

        assertThat(policy.decide(BLANK, results).action()).isEqualTo(Action.CREATE_TOPOLOGY);
        assertThat(policy.initialSegmentCount(results)).isEqualTo(7);
        assertThat(policy.reasonToRefuse(BLANK, topology(7), addresses(3), "nexus"))
                .isNull();
    }

    @Test
    void twoFoundersSetDifferentNumbers_theProposerWaitsAndNamesBoth() {
        Decision decision = policy.decide(BLANK, results(hello(1, 3, 4), hello(2, 3, 7)));

        assertThat(decision.action()).isEqualTo(Action.WAIT);
        assertThat(decision.reasons())
                .containsExactly(
                        "the peers are configured differently: cluster.segments is 4 at n1:9002, 7 at n2:9002");
    }

    @Test
    void founderBelowTheServedLevel_isNamed_andNoClusterIsFounded() {
        Decision decision = policy.decide(
                BLANK,
                results(
                        hello(1, 3, AUTO_SEGMENTS).setSupportedFeatureLevel(FeatureLevel.LOWEST_SERVED),
                        hello(2, 3, AUTO_SEGMENTS).setSupportedFeatureLevel(4)));

        assertThat(decision.action()).isEqualTo(Action.WAIT);
        assertThat(decision.reasons()).containsExactly("peer n2:9002 supports only feature level 4: upgrade it");
    }

    @Test
    void wipedProposer_waitsWhileOnePeerHasTheCluster() {
        Decision decision = policy.decide(BLANK, results(hello(1, 3, AUTO_SEGMENTS), memberHello(2)));

        assertThat(decision.action()).isEqualTo(Action.WAIT);
    }

    @Test
    void wipedProposer_learnsTheNumberFromItsCluster() throws Exception {
        NodeIdentity identity = new NodeIdentity(BLANK, stored -> {}, () -> {});
        try (ClusterThreads threads = new ClusterThreads();
                BootstrapProtocol protocol = new BootstrapProtocol(
                        identity,
                        config(0, 3, AUTO_SEGMENTS),
                        new RunningCluster(),
                        threads.disk(),
                        Duration.ofMillis(10))) {
            protocol.start();

            assertThat(protocol.committed().get(1, TimeUnit.MINUTES)).isEqualTo(topology(12));
        }
    }

    @Test
    void autoJoin_comparesTheNewNodeWithTheCluster() {
        AutoJoinAdmission admission = new AutoJoinAdmission(
                config(0, 3, AUTO_SEGMENTS), (segment, id, command, deadline) -> new CompletableFuture<>(), () -> 0);

        assertThat(admission.differences(hello(3, 4, AUTO_SEGMENTS).build(), 12))
                .isEmpty();
        assertThat(admission.differences(hello(3, 4, 12).build(), 12)).isEmpty();
        assertThat(admission.differences(hello(3, 4, 3).build(), 12))
                .containsExactly("cluster.segments is 3 there but 12 here");
    }

    /** Two nodes of a cluster with twelve segments. */
    private static final class RunningCluster implements BootstrapTransport {
        @Override
        public CompletableFuture<HelloReply> hello(String address, HelloRequest request) {
            return CompletableFuture.completedFuture(
                    memberHello(addresses(3).indexOf(address)).build());
        }

        @Override
        public CompletableFuture<FoundReply> propose(String address, FoundRequest request) {
            throw new IllegalStateException("the node proposed a second cluster");
        }

        @Override
        public CompletableFuture<ReplaceReply> replace(String address, ReplaceRequest request) {
            return CompletableFuture.completedFuture(ReplaceReply.newBuilder()
                    .setAccepted(true)
                    .setPlan(TopologyMapper.toWire(topology(12)))
                    .build());
        }
    }

    private static ClusterPlan topology(int segments) {
        return InitialTopology.create(config(0, 3, segments), List.of(entry(0), entry(1), entry(2)), CLUSTER_ID);
    }

    private static Map<String, CallResult<HelloReply>> results(HelloReply.Builder... replies) {
        Map<String, CallResult<HelloReply>> results = new TreeMap<>();
        for (HelloReply.Builder reply : replies) {
            results.put(reply.getNode().getPeerAddr(), new CallResult<>(reply.build(), ""));
        }
        return results;
    }

    private static HelloReply.Builder memberHello(int node) {
        return hello(node, 3, 12).setBlank(false).setInForce(true).setClusterId(CLUSTER_ID);
    }

    private static HelloReply.Builder hello(int node, int founders, int segments) {
        return HelloReply.newBuilder()
                .setNode(TopologyMapper.toWire(entry(node)))
                .addAllPeers(addresses(founders))
                .setBlank(true)
                .setSupportedFeatureLevel(FeatureLevel.HIGHEST)
                .setSettings(config(node, founders, segments).toMessage());
    }

    private static BootstrapConfig config(int node, int founders, int segments) {
        return TestTerms.of(PeerAddresses.of(addresses(founders), address(node)), AUTO.withSegmentCount(segments));
    }

    private static NodeEntry entry(int node) {
        return TestTerms.addresses(address(node)).entry(nodeId(node));
    }

    private static List<String> addresses(int count) {
        return IntStream.range(0, count).mapToObj(AutoSegmentsTest::address).toList();
    }

    private static String address(int node) {
        return "n" + node + ":9002";
    }

    private static String nodeId(int node) {
        return new UUID(0, node).toString();
    }
}
