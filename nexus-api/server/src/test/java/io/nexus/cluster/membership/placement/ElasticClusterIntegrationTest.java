package io.nexus.cluster.membership.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DrainNodeRequest;
import io.nexus.api.v1.LeaveNodeRequest;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RemoveNodeRequest;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes in this JVM that come and go while addresses are given out. */
@SuppressWarnings("try")
final class ElasticClusterIntegrationTest {
    private static final Duration LONG = Duration.ofSeconds(90);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** The promise is two seconds; a busy machine that runs five nodes in one process gets more. */
    private static final long GAP_MILLIS = 6_000;

    @TempDir
    Path dir;

    @Test
    void cluster_growsToFiveAndShrinksToThree_underLoad_forgetsNothing() {
        try (LocalNodes nodes = new LocalNodes(1, 5, dir, Map.of())) {
            NexusClient client = new NexusClient(ClientSettings.of(List.of(nodes.grpcAddress(0)), TIMEOUT));
            List<String> pools = IntStream.range(0, 4).mapToObj(i -> "p" + i).toList();
            pools.forEach(pool -> createPool(client, pool));
            try (SubscriberLoad load = new SubscriberLoad(client, pools)) {
                for (int node = 1; node < 3; node++) {
                    nodes.join(node, token(client), 0);
                    int size = node + 1;
                    await(nodes, 0, size + " nodes", status -> isSettled(status, size));
                }
                nodes.join(3, token(client), 1);
                nodes.join(4, token(client), 2);
                await(nodes, 0, "five nodes", status -> isSettled(status, 5));
                assertThat(load.slowestMillis()).isLessThan(GAP_MILLIS);
                leave(nodes, 0, 4);
                leave(nodes, 1, 4);
                await(nodes, 4, "three nodes", status -> isSettled(status, 3));
                nodes.stop(List.of(0, 1));
                assertThat(load.slowestMillis()).isLessThan(GAP_MILLIS);
                assertThat(load.wrong()).isEmpty();
                load.close();
                assertThat(load.count()).isGreaterThan(100);
                Awaitility.await("the nodes are level").atMost(LONG).until(nodes::level);
                try (NexusClient other = new NexusClient(List.of(nodes.grpcAddress(3)), TIMEOUT)) {
                    load.assertKept(other);
                }
            } finally {
                client.close();
            }
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    /** What an operator may do wrong, and what he does to restart nodes one by one. */
    @Test
    void memberList_isGuarded_andADrainedNodeLeadsNothing() {
        try (LocalNodes nodes =
                        new LocalNodes(3, 4, dir, Map.of("NEXUS_REBALANCE_DELAY", "1s", "NEXUS_PEER_TTL", "1s"));
                NexusClient client = new NexusClient(nodes.grpcAddresses(), TIMEOUT)) {
            assertThatThrownBy(() -> client.ask(ClusterServiceGrpc.getRemoveNodeMethod(), remove("node-1"))
                            .join())
                    .hasMessageContaining("is still running");
            assertThatThrownBy(() -> client.ask(ClusterServiceGrpc.getRemoveNodeMethod(), remove("node-9"))
                            .join())
                    .hasMessageContaining("node-0, node-1, node-2");
            client.ask(
                            ClusterServiceGrpc.getDrainNodeMethod(),
                            DrainNodeRequest.newBuilder().setNode("node-1").build())
                    .join();
            await(
                    nodes,
                    0,
                    "node-1 leads nothing",
                    status -> node(status, "node-1").getSegmentsLed() == 0
                            && status.getSegmentsList().stream()
                                    .noneMatch(segment -> segment.getOwner().isEmpty()));
            assertThat(node(status(nodes, 0), "node-1").getSegmentsHosted()).isEqualTo(4);
            client.ask(
                            ClusterServiceGrpc.getDrainNodeMethod(),
                            DrainNodeRequest.newBuilder()
                                    .setNode("node-1")
                                    .setUndo(true)
                                    .build())
                    .join();

            nodes.join(3, "0123456789abcdef", 0);
            Awaitility.await("a wrong token is told")
                    .atMost(LONG)
                    .until(() ->
                            nodes.fatalities().stream().anyMatch(said -> said.contains("The join token is unknown")));
            StatusResponse outsider = status(nodes, 3);
            assertThat(outsider.getClusterId()).isEmpty();
            assertThat(outsider.getNodesList()).extracting(NodeStatus::getName).containsExactly("node-3");
            nodes.stop(3);

            nodes.join(3, token(client), 2);
            await(nodes, 3, "replicas move to the new node", status -> status.getMovesCount() > 0);
            int leader = metaOwner(await(
                    nodes,
                    0,
                    "the meta group has a leader",
                    status -> !status.getSegments(0).getOwner().isEmpty()));
            int other = leader == 0 ? 1 : 0;
            nodes.stop(leader);
            await(
                    nodes,
                    other,
                    "the next leader goes on, and the replicas of the one before are on the others",
                    status -> status.getMovesCount() == 0
                            && node(status, "node-" + leader).getSegmentsHosted() == 0
                            && status.getSegmentsList().stream().allMatch(segment -> isWhole(segment, 3)));
            nodes.start(leader);
            await(nodes, leader, "it is back and has replicas", status -> isSettled(status, 4));
        }
    }

    /** Its old plan does not name the node that has its replica in the meta group by now, and leads all groups. */
    @Test
    void node_thatWasAwayWhileAnotherOneTookItsReplicas_findsItsWayBack() {
        try (LocalNodes nodes =
                        new LocalNodes(3, 4, dir, Map.of("NEXUS_REBALANCE_DELAY", "1s", "NEXUS_PEER_TTL", "1s"));
                NexusClient client = new NexusClient(nodes.grpcAddresses(), TIMEOUT)) {
            String token = token(client);
            nodes.stop(2);
            nodes.join(3, token, 0);
            await(
                    nodes,
                    3,
                    "the new node has all replicas of the one that is away",
                    status -> status.getMovesCount() == 0
                            && node(status, "node-2").getSegmentsHosted() == 0
                            && node(status, "node-3").getSegmentsHosted() == 4);
            for (String other : List.of("node-0", "node-1")) {
                client.ask(
                                ClusterServiceGrpc.getDrainNodeMethod(),
                                DrainNodeRequest.newBuilder().setNode(other).build())
                        .join();
            }
            await(
                    nodes,
                    3,
                    "the new node leads",
                    status -> node(status, "node-3").getSegmentsLed() == 4);
            nodes.start(2);
            await(
                    nodes,
                    3,
                    "it has replicas again",
                    status -> status.getMovesCount() == 0
                            && node(status, "node-2").getSegmentsHosted() > 0);
        }
    }

    /** Number of the node that leads the meta group. */
    private static int metaOwner(StatusResponse status) {
        String owner = status.getSegments(0).getOwner();
        return status.getNodesList().stream()
                .filter(node -> node.getNodeId().equals(owner))
                .mapToInt(node -> Integer.parseInt(node.getName().substring("node-".length())))
                .findFirst()
                .orElseThrow();
    }

    private static void createPool(NexusClient client, String pool) {
        client.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder()
                                .setId(pool)
                                .setCidr("100." + (64 + pool.charAt(1) - '0') + ".0.0/16"))
                        .build())
                .join();
    }

    private static String token(NexusClient client) {
        return client.ask(ClusterServiceGrpc.getCreateJoinTokenMethod(), CreateJoinTokenRequest.getDefaultInstance())
                .join()
                .getToken();
    }

    private static void leave(LocalNodes nodes, int node, int via) {
        try (NexusClient client = new NexusClient(List.of(nodes.grpcAddress(via)), TIMEOUT)) {
            client.ask(
                            ClusterServiceGrpc.getLeaveNodeMethod(),
                            LeaveNodeRequest.newBuilder()
                                    .setNode("node-" + node)
                                    .build())
                    .join();
        }
    }

    private static RemoveNodeRequest remove(String node) {
        return RemoveNodeRequest.newBuilder().setNode(node).build();
    }

    private static StatusResponse await(LocalNodes nodes, int via, String what, Predicate<StatusResponse> condition) {
        StatusResponse[] last = new StatusResponse[1];
        try {
            Awaitility.await(what)
                    .atMost(LONG)
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> {
                        last[0] = status(nodes, via);
                        // Until a node has joined, it has no cluster id and lists only itself.
                        return !last[0].getClusterId().isEmpty() && condition.test(last[0]);
                    });
            return last[0];
        } catch (org.awaitility.core.ConditionTimeoutException e) {
            throw new AssertionError(what + " but: " + last[0], e);
        }
    }

    private static StatusResponse status(LocalNodes nodes, int via) {
        try (NexusClient client = new NexusClient(List.of(nodes.grpcAddress(via)), TIMEOUT)) {
            return client.status().join();
        }
    }

    private static NodeStatus node(StatusResponse status, String name) {
        return status.getNodesList().stream()
                .filter(node -> node.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** So many nodes, all of them there for good, every group with its members and nothing on the way. */
    private static boolean isSettled(StatusResponse status, int nodes) {
        int members = Math.min(3, nodes);
        int voters = nodes < 3 ? 1 : nodes < 5 ? 3 : 5;
        return status.getNodesCount() == nodes
                && status.getMovesCount() == 0
                && status.getNodesList().stream()
                        .allMatch(node -> node.getStanding().equals("ACTIVE") && hosts(node, nodes))
                && status.getSegmentsList().stream()
                        .allMatch(segment -> isWhole(segment, segment.getSegment() == 0 ? voters : members));
    }

    /** With three segments no node of up to five is without a replica. */
    private static boolean hosts(NodeStatus node, int nodes) {
        return node.getSegmentsHosted() > 0 || nodes == 1;
    }

    private static boolean isWhole(SegmentStatus segment, int members) {
        return !segment.getOwner().isEmpty() && segment.getMembersCount() == members;
    }
}
