package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Shape;
import io.nexus.crdt.BaseSeed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the design document says of partitions, row by row: real processes, in network namespaces where the machine has
 * them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PartitionSystemTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration CALL = Duration.ofSeconds(8);
    private static final Duration REFUSAL = Duration.ofSeconds(3);
    private static final int POOLS = 6;
    private static final int SUBSCRIBERS = 5;

    /** What was acknowledged: pool and subscriber to address. */
    private final Map<String, String> given = new HashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path dir;

    private Lab lab;
    private String runningMembers = "";
    private int round;

    @Test
    void threeMembers_theMajoritySideAllocates_bothSidesLookUp() throws Exception {
        start("3");
        for (LabNode alone : lab.nodes()) { // whichever pools it owns
            lab.shape(Shape.halves(lab.size(), Set.of(alone.number())));
            List<LabNode> majority = others(alone);
            assertEveryNodeKnowsAll();
            for (int pool = 0; pool < POOLS; pool++) {
                allocateSoon(majority.get(pool % 2), pool, "majority-" + round);
            }
            assertRefuses(alone);
            heal();
            allocate(alone, 0, "queued-" + round); // what the gateway kept for later
            assertNothingLostOrDoubled();
            round++;
        }
    }

    @Test
    void oneWayCutsAndLossyLinks_degradeAndRecover() throws Exception {
        start("3");
        List<Shape> shapes = List.of(Shape.deaf(3, 0), Shape.mute(3, 1), Shape.bridge(3, 2), NetworkFaults.lossy(3));
        for (Shape shape : shapes) {
            lab.shape(shape);
            assertEveryNodeKnowsAll();
            for (int pool = 0; pool < POOLS; pool++) {
                allocateSoon(lab.node(2), pool, "disturbed-" + round);
            }
            heal();
            for (LabNode node : lab.nodes()) {
                allocateSoon(node, 1, "recovered-" + round + "-" + node.number());
            }
            assertNothingLostOrDoubled();
            round++;
        }
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void singleMember_allocatesWhereItsNodeIs() throws Exception {
        start("1");
        for (LabNode alone : lab.nodes()) {
            lab.shape(Shape.halves(lab.size(), Set.of(alone.number())));
            assertEveryNodeKnowsAll();
            String here = alone.nodeId();
            Map<Boolean, List<Integer>> pools = IntStream.range(0, POOLS)
                    .boxed()
                    .collect(Collectors.partitioningBy(
                            pool -> ownerOf(alone, pool).equals(here)));
            pools.get(true).forEach(pool -> allocateSoon(alone, pool, "where-it-is-" + round));
            assertUnavailable(others(alone).get(0), pools.get(true));
            assertUnavailable(alone, pools.get(false));
            heal();
            assertNothingLostOrDoubled();
            round++;
        }
    }

    /** In a cluster whose other pools have three members. */
    @Test
    @Order(Order.DEFAULT + 1)
    void oneReplica_isGivenOutWhereItsNodeIs_whateverThatReaches() throws Exception {
        start("3");
        for (LabNode node : lab.nodes()) {
            createPool(lonePool(node), 1, node.name());
            allocate(node, lonePool(node), "before");
        }
        assertThat(lab.cluster().awaitConvergence(LIMIT))
                .as("all copies are equal")
                .isTrue();
        for (LabNode alone : lab.nodes()) {
            lab.shape(Shape.halves(lab.size(), Set.of(alone.number())));
            assertEveryNodeKnowsAll();
            for (int i = 0; i < SUBSCRIBERS; i++) {
                allocate(alone, lonePool(alone), "alone-" + round + "-" + i);
            }
            renewAndRelease(alone, lonePool(alone), "alone-" + round + "-0");
            assertUnavailable(alone, List.of(0, 1, 2));
            for (LabNode other : others(alone)) {
                assertUnavailable(other, List.of(lonePool(alone)));
                allocate(other, lonePool(other), "elsewhere-" + round + "-" + other.number());
            }
            heal();
            others(alone).forEach(other -> allocateSoon(other, lonePool(alone), "after-" + other.number()));
            assertNothingLostOrDoubled();
            round++;
        }
    }

    private static int lonePool(LabNode node) {
        return POOLS + node.number();
    }

    private void renewAndRelease(LabNode node, int pool, String subscriber) {
        try (NexusClient client = client(node)) {
            client.renew(RenewRequest.newBuilder()
                            .setPoolId(pool(pool))
                            .setSubscriberId(subscriber)
                            .setTtlSeconds(3_600)
                            .build())
                    .join();
            client.release(ReleaseRequest.newBuilder()
                            .setPoolId(pool(pool))
                            .setSubscriberId(subscriber)
                            .build())
                    .join();
        }
        given.remove(pool(pool) + " " + subscriber);
    }

    @AfterAll
    void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    /** Consecutive tests with the same number of members share a cluster. */
    private void start(String members) throws Exception {
        if (members.equals(runningMembers)) {
            heal();
            return;
        }
        stop();
        given.clear();
        runningMembers = members;
        long seed = Long.getLong("seed", BaseSeed.get());
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        lab = new Lab(dir.resolve(members), new Lab.Setup(3, 0, launcher, seed, Map.of("NEXUS_REPLICATION", members)));
        System.out.println("[partition] seed " + seed + ", " + lab.networkKind());
        lab.cluster().start();
        lab.cluster().awaitReady(LIMIT, text -> {});
        for (int pool = 0; pool < POOLS; pool++) {
            createPool(pool, 0, "");
        }
        for (int pool = 0; pool < POOLS; pool++) {
            for (int i = 0; i < SUBSCRIBERS; i++) {
                allocate(lab.node(i % 3), pool, "before-" + i);
            }
        }
        assertThat(lab.cluster().awaitConvergence(LIMIT))
                .as("all copies are equal")
                .isTrue();
    }

    private void createPool(int pool, int replicas, String node) {
        try (NexusClient client = client(lab.node(0))) {
            client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder()
                                    .setId(pool(pool))
                                    .setCidr("10.5" + pool + ".0.0/24")
                                    .setReplicas(replicas))
                            .setNode(node)
                            .build())
                    .join();
        }
    }

    private void heal() {
        lab.healNetwork();
        lab.nodes().forEach(node -> lab.cluster().awaitReady(node.process(), LIMIT));
    }

    /* --------------- what must be so --------------- */

    private void assertEveryNodeKnowsAll() {
        for (LabNode node : lab.nodes()) {
            try (NexusClient client = client(node)) {
                given.forEach((key, address) -> assertThat(lookup(client, key).getAllocationsList())
                        .as("%s on %s", key, node.name())
                        .extracting(Workload::address)
                        .containsExactly(address));
            }
        }
    }

    /** In the end all copies are equal, and hold what was acknowledged, each address once. */
    private void assertNothingLostOrDoubled() {
        assertThat(lab.cluster().awaitConvergence(LIMIT))
                .as("all copies are equal")
                .isTrue();
        assertEveryNodeKnowsAll();
        assertThat(given.values()).doesNotHaveDuplicates();
    }

    /** A side without majority has nothing to give, and says so; nor does it speak as owner. */
    private void assertRefuses(LabNode node) {
        assertUnavailable(node, IntStream.range(0, POOLS).boxed().toList());
        try (NexusClient client = new NexusClient(List.of(node.grpcAddress()), REFUSAL)) {
            List<CompletableFuture<LookupResponse>> answers = IntStream.range(0, POOLS)
                    .mapToObj(pool -> client.lookupBySubscriber(LookupRequest.newBuilder()
                            .setSubscriberId("before-0")
                            .setPoolId(pool(pool))
                            .setConsistency(Consistency.newBuilder().setOwner(true))
                            .build()))
                    .toList();
            assertThat(answers)
                    .allSatisfy(
                            answer -> assertThatThrownBy(answer::join).satisfies(PartitionSystemTest::isUnavailable));
        }
    }

    /** The same subscriber each time: whether it has something in the end is not known, only that it is one thing. */
    private static void assertUnavailable(LabNode node, List<Integer> pools) {
        try (NexusClient client = new NexusClient(List.of(node.grpcAddress()), REFUSAL)) {
            List<CompletableFuture<AllocateResponse>> answers = pools.stream()
                    .map(pool -> client.allocate(request(pool, "refused")))
                    .toList();
            assertThat(answers)
                    .as("allocate on %s", node.name())
                    .allSatisfy(
                            answer -> assertThatThrownBy(answer::join).satisfies(PartitionSystemTest::isUnavailable));
        }
    }

    private static void isUnavailable(Throwable thrown) {
        assertThat(thrown.getCause()).isInstanceOf(NexusClientException.class);
        assertThat(((NexusClientException) thrown.getCause()).code())
                .isIn(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);
    }

    /* --------------- calls --------------- */

    private void allocate(LabNode node, int pool, String subscriber) {
        try (NexusClient client = client(node)) {
            String address = Workload.address(
                    client.allocate(request(pool, subscriber)).join().getAllocation());
            given.put(pool(pool) + " " + subscriber, address);
        }
    }

    /** A new owner may have to be elected first; the client asks again within its time. */
    private void allocateSoon(LabNode node, int pool, String subscriber) {
        long until = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (true) {
            try {
                allocate(node, pool, subscriber);
                return;
            } catch (CompletionException e) {
                if (System.nanoTime() - until > 0) {
                    throw e;
                }
            }
        }
    }

    private static AllocateRequest request(int pool, String subscriber) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool(pool))
                .build();
    }

    private static LookupResponse lookup(NexusClient client, String key) {
        String[] words = key.split(" ");
        return client.lookupBySubscriber(LookupRequest.newBuilder()
                        .setPoolId(words[0])
                        .setSubscriberId(words[1])
                        .build())
                .join();
    }

    private static String ownerOf(LabNode asked, int pool) {
        try (NexusClient client = client(asked)) {
            return client.getPool(pool(pool)).join().getOwner();
        }
    }

    private List<LabNode> others(LabNode node) {
        return lab.nodes().stream().filter(other -> other != node).toList();
    }

    private static String pool(int number) {
        return "part-" + number;
    }

    private static NexusClient client(LabNode node) {
        return new NexusClient(List.of(node.grpcAddress()), CALL);
    }
}
