package io.nexus.cluster.membership.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DrainNodeRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.RecoverRequest;
import io.nexus.api.v1.RecoveryServiceGrpc;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.server.local.LocalNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pools with one replica on real nodes in this JVM. */
final class LonePoolIntegrationTest {
    private static final Duration LONG = Duration.ofSeconds(90);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration SHORT = Duration.ofSeconds(2);
    private static final List<Integer> OTHERS = List.of(0, 1);
    private static final int ALONE = 2;
    private static final String EDGE = "edge";

    @TempDir
    Path dir;

    private final Map<String, String> given = new HashMap<>();

    @Test
    void cutOffFromAll_itsNodeAllocatesRenewsAndReleases_andNothingIsLostOrDoubled() {
        try (LocalNodes nodes = new LocalNodes(3, dir)) {
            Pool pool = create(nodes, 0, EDGE, "10.8.0.0/28", "node-" + ALONE);
            assertThat(pool.getNode()).isEqualTo("node-" + ALONE);
            assertThat(pool.getSegment()).as("after the ring's three").isEqualTo(4);
            create(nodes, 0, "other", "10.9.0.0/28", "");
            assertThat(create(nodes, 0, "third", "10.10.0.0/28", "").getNode())
                    .as("each node has one")
                    .isNotEqualTo(pool(nodes, "other").getNode());
            allocate(nodes, 0, "before");
            Awaitility.await("all have it").atMost(LONG).until(nodes::level);

            nodes.stop(OTHERS);
            for (int i = 0; i < 5; i++) {
                allocate(nodes, ALONE, "alone-" + i);
            }
            try (NexusClient client = client(nodes, ALONE, TIMEOUT)) {
                assertThat(client.renew(RenewRequest.newBuilder()
                                        .setPoolId(EDGE)
                                        .setSubscriberId("before")
                                        .setTtlSeconds(3_600)
                                        .build())
                                .join()
                                .getAllocation()
                                .getIp())
                        .isEqualTo(given.get("before"));
                client.release(ReleaseRequest.newBuilder()
                                .setPoolId(EDGE)
                                .setSubscriberId("alone-4")
                                .build())
                        .join();
                given.remove("alone-4");
            }
            nodes.stop(ALONE);
            OTHERS.forEach(nodes::start);
            nodes.awaitReady();
            assertKnown(nodes, 0, Map.of("before", given.get("before")));
            assertRefused(nodes, 0);

            nodes.start(ALONE);
            nodes.awaitReady();
            Awaitility.await("all have what was given alone").atMost(LONG).until(nodes::level);
            allocate(nodes, 1, "after");
            assertThat(given.values()).doesNotHaveDuplicates();
            Awaitility.await("all are level").atMost(LONG).until(nodes::level);
            for (int node = 0; node < 3; node++) {
                assertKnown(nodes, node, given);
            }
            assertThat(nodes.metric(0, "nexus_segments_under_replicated")).isZero();
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    @Test
    void drainedNode_handsItsPoolsOver() {
        try (LocalNodes nodes = new LocalNodes(3, dir)) {
            create(nodes, 0, EDGE, "10.8.0.0/28", "node-" + ALONE);
            allocate(nodes, 0, "before");
            try (NexusClient client = client(nodes, 0, TIMEOUT)) {
                client.ask(
                                ClusterServiceGrpc.getDrainNodeMethod(),
                                DrainNodeRequest.newBuilder()
                                        .setNode("node-" + ALONE)
                                        .build())
                        .join();
                Awaitility.await("the pool is elsewhere").atMost(LONG).until(() -> {
                    var status = client.status().join();
                    return !pool(nodes, EDGE).getNode().equals("node-" + ALONE) && status.getMovesCount() == 0;
                });
            }
            nodes.stop(ALONE);
            allocate(nodes, 1, "after");
            allocate(nodes, 0, "before");
            assertKnown(nodes, 0, given);
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    @Test
    void lostDisk_isMadeGoodFromAnotherCopy() throws IOException {
        try (LocalNodes nodes = new LocalNodes(3, dir)) {
            create(nodes, 0, EDGE, "10.8.0.0/28", "node-" + ALONE);
            allocate(nodes, 0, "before");
            Awaitility.await("all have it").atMost(LONG).until(nodes::level);
            nodes.stop(ALONE);
            try (Stream<Path> files = Files.walk(dir.resolve("node-" + ALONE))) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
            nodes.start(ALONE);
            Awaitility.await("the new node has the replica, and does not begin anew")
                    .atMost(LONG)
                    .until(() -> recover(nodes, RecoverRequest.getDefaultInstance()).stream()
                            .filter(RecoverEvent::hasSurvey)
                            .map(event -> event.getSurvey().getVerdict())
                            .toList()
                            .equals(List.of("HEALTHY", "HEALTHY", "HEALTHY", "HEALTHY", "LOST")));
            assertRefused(nodes, 1);

            recover(
                    nodes,
                    RecoverRequest.newBuilder()
                            .setExecute(true)
                            .setAcceptDataLoss(true)
                            .build());
            try (NexusClient client = client(nodes, 1, TIMEOUT)) {
                RepairPoolRequest resume = RepairPoolRequest.newBuilder()
                        .setPoolId(EDGE)
                        .setAction("resume")
                        .build();
                client.ask(PoolServiceGrpc.getRepairPoolMethod(), resume).join();
            }
            allocate(nodes, 1, "after");
            allocate(nodes, ALONE, "before");
            assertThat(given.values()).doesNotHaveDuplicates();
            Awaitility.await("all are level").atMost(LONG).until(nodes::level);
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    private static Pool create(LocalNodes nodes, int via, String id, String cidr, String node) {
        try (NexusClient client = client(nodes, via, TIMEOUT)) {
            return client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder()
                                    .setId(id)
                                    .setCidr(cidr)
                                    .setReplicas(1))
                            .setNode(node)
                            .build())
                    .join();
        }
    }

    private static Pool pool(LocalNodes nodes, String id) {
        try (NexusClient client = client(nodes, 0, TIMEOUT)) {
            return client.getPool(id).join();
        }
    }

    private void allocate(LocalNodes nodes, int via, String subscriber) {
        try (NexusClient client = client(nodes, via, TIMEOUT)) {
            String address = client.allocate(request(subscriber)).join().getIp();
            assertThat(given.merge(subscriber, address, (known, again) -> known.equals(again) ? known : again + "!"))
                    .isEqualTo(address);
        }
    }

    private static AllocateRequest request(String subscriber) {
        return AllocateRequest.newBuilder()
                .setPoolId(EDGE)
                .setSubscriberId(subscriber)
                .build();
    }

    /** Only the pool's own node gives addresses out; the others say who would. */
    private static void assertRefused(LocalNodes nodes, int via) {
        Awaitility.await("it says so once it knows that the node is away")
                .atMost(LONG)
                .untilAsserted(() -> assertRefusedNow(nodes, via));
    }

    private static void assertRefusedNow(LocalNodes nodes, int via) {
        try (NexusClient client = client(nodes, via, SHORT)) {
            assertThatThrownBy(() -> client.allocate(request("refused")).join())
                    .isInstanceOf(CompletionException.class)
                    .satisfies(thrown -> assertThat(((NexusClientException) thrown.getCause()).code())
                            .isIn(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED))
                    .hasMessageContaining("its only replica (on node-" + ALONE + ")");
        }
    }

    private static void assertKnown(LocalNodes nodes, int node, Map<String, String> expected) {
        try (NexusClient client = client(nodes, node, TIMEOUT)) {
            expected.forEach((subscriber, address) -> {
                LookupResponse answer =
                        client.lookupBySubscriber(subscriber, ReadAt.LOCAL).join();
                assertThat(answer.getAllocationsList())
                        .as("%s on node %d", subscriber, node)
                        .singleElement()
                        .satisfies(found -> assertThat(found.getIp()).isEqualTo(address));
            });
        }
    }

    private static List<RecoverEvent> recover(LocalNodes nodes, RecoverRequest request) {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(nodes.grpcAddress(0))
                .usePlaintext()
                .build();
        try {
            List<RecoverEvent> events = new ArrayList<>();
            RecoveryServiceGrpc.newBlockingStub(channel).recover(request).forEachRemaining(events::add);
            return events;
        } finally {
            channel.shutdownNow();
        }
    }

    private static NexusClient client(LocalNodes nodes, int node, Duration timeout) {
        return new NexusClient(List.of(nodes.grpcAddress(node)), timeout);
    }
}
