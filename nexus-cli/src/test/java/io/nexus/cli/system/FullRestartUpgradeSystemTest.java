package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.Operator;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills three nodes of a release under load, starts this build on their data and finalizes the upgrade. The kill leaves
 * entries in the Raft logs that this build must apply by the rules of the release's feature level.
 */
class FullRestartUpgradeSystemTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A start of all nodes protects leases for this long, so the default of five minutes would hide their expiry. */
    private static final Duration OUTAGE_GRACE = ShortLeases.LEASE_TIME;

    /** A leader ends a lease well within this time after the lease has run out. */
    private static final Duration EXPIRY_DELAY = Duration.ofSeconds(3);

    private static final List<String> LOADED_POOLS = List.of("v4", "v6");
    private static final String SHORT_LEASE_POOL = "short";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private Release release;
    private LocalCluster current;
    private Operator operator;
    private ShortLeases shortLeases;

    // Addresses by subscriber. The second map has those that n1 is known to have applied before the kill.
    private Map<String, String> acknowledged;
    private Map<String, String> appliedOnFirstNode;

    @AfterEach
    void killNodes() {
        if (current != null) {
            current.nodes().forEach(NodeProcess::kill);
        }
    }

    @Tag("release")
    @ParameterizedTest
    @MethodSource(Release.ALL)
    void allNodes_keepEveryAllocation(Release from) throws IOException, InterruptedException {
        killUnderLoad(from);

        current.start();
        current.awaitReady(TIMEOUT, text -> {});

        assertLookupsAndWritesBeforeFinalizing();
        finalizeUpgrade();
        assertWritesSucceedAndNothingIsMissing(acknowledged);
    }

    @Tag("release")
    @ParameterizedTest
    @MethodSource(Release.ALL)
    void oneLostNode_isRemoved_andNoAllocationIsMissing(Release from) throws IOException, InterruptedException {
        killUnderLoad(from);

        current.node("n1").start();
        current.node("n2").start();
        current.awaitReady(TIMEOUT, text -> {});
        operator.succeed("backup", dir.resolve("backup").toString());
        removeLost("n3");

        assertLookupsAndWritesBeforeFinalizing();
        finalizeUpgrade();
        assertWritesSucceedAndNothingIsMissing(acknowledged);
    }

    /** The gate runs only this case, because each further release would cost it a build. */
    @Test
    void lostNodeAtLevel4_isRemoved_andNoAllocationIsMissing() throws IOException, InterruptedException {
        oneLostNode_isRemoved_andNoAllocationIsMissing(Release.atLevel(4));
    }

    /**
     * The recovery finalizes the upgrade itself. The two lost nodes were a quorum, so only they may have had the last
     * acknowledged allocations.
     */
    @Tag("release")
    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void twoLostNodes_needARecovery_whichKeepsWhatTheSurvivorHad(int level) throws IOException {
        killUnderLoad(Release.atLevel(level));

        current.node("n1").start();
        await("the survivor answers")
                .atMost(TIMEOUT)
                .until(() -> operator.type("segment", "recover").text(), plan -> plan.contains("meta group: LOST"));
        assertThat(operator.succeed("segment", "recover", "--execute", "--accept-data-loss"))
                .contains("finalized the upgrade");

        try (NexusClient client = client(current.node("n1"))) {
            shortLeases.assertKeptFor(EXPIRY_DELAY, client);
            shortLeases.assertRenewable(client);
        }
        assertThat(operator.succeed("upgrade", "status")).contains("at feature level " + FeatureLevel.HIGHEST);
        removeLost("n2", "n3");
        operator.succeed("pool", "resume", "--all", "--accept-risk");
        assertWritesSucceedAndNothingIsMissing(appliedOnFirstNode);
    }

    /** These levels record no outage, and a leader's first look at a segment ignores leases that are less than five seconds overdue. */
    @Tag("release")
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void leasesThatRanOutJustBeforeFinalizing_areKept(int level) throws IOException {
        killUnderLoad(Release.atLevel(level));
        current.start();
        current.awaitReady(TIMEOUT, text -> {});

        shortLeases.awaitDeadlines();
        runFinalize();

        try (NexusClient client = client(current.node("n1"))) {
            shortLeases.assertKeptFor(EXPIRY_DELAY, client);
            shortLeases.assertRenewable(client);
        }
    }

    private void killUnderLoad(Release from) throws IOException {
        release = from;
        int basePort = FreePorts.base();
        Map<String, String> settings = Map.of("NEXUS_SEGMENTS", "2", "NEXUS_COMPILER", "quick");
        Map<String, String> withGrace = new HashMap<>(settings);
        withGrace.put("NEXUS_OUTAGE_GRACE", OUTAGE_GRACE.toSeconds() + "s");
        // From feature level 2 on, a release has this setting, and stores its value in the log that this build
        // continues.
        LocalCluster released = new LocalCluster(
                3, dir, basePort, release.launcher(), release.featureLevel() < 2 ? settings : withGrace);
        current = new LocalCluster(3, dir, basePort, Path.of(System.getProperty("nexus.launcher")), withGrace);
        operator = Operator.inThisJvm(Map.of("NEXUS_SERVER", current.node("n1").grpcAddress()));
        released.start();
        released.awaitReady(TIMEOUT, text -> {});

        try (NexusClient client = client(released.node("n1"))) {
            createPool(client, PoolSpec.newBuilder().setId("v4").setCidr("10.0.0.0/16"));
            createPool(
                    client,
                    PoolSpec.newBuilder().setId("v6").setCidr("2001:db8::/32").setPrefixLength(56));
            createPool(client, PoolSpec.newBuilder().setId(SHORT_LEASE_POOL).setCidr("10.1.0.0/24"));
            AllocationLoad load = new AllocationLoad(released.servers(), LOADED_POOLS);
            try (load) {
                load.awaitAllocations(100);
                shortLeases = new ShortLeases(client, SHORT_LEASE_POOL);
                appliedOnFirstNode = load.acknowledged();
                awaitFirstNodeCaughtUp();
                load.awaitAllocations(20);
                // No node may outlive the others for long enough to finish its writes.
                released.nodes().forEach(node -> node.handle().orElseThrow().destroyForcibly());
                released.nodes().forEach(NodeProcess::kill);
            }
            acknowledged = load.acknowledged();
        }
    }

    /** Waits until n1 has applied everything that any node has applied by now. */
    private void awaitFirstNodeCaughtUp() {
        for (NodeProcess node : current.nodes()) {
            Map<Integer, Long> target = positions(node);
            await().atMost(TIMEOUT)
                    .until(() -> positions(current.node("n1")).entrySet().stream()
                            .allMatch(segment -> segment.getValue() >= target.get(segment.getKey())));
        }
    }

    private static Map<Integer, Long> positions(NodeProcess node) {
        try (NexusClient client = client(node)) {
            return client.status().join().getSegmentsList().stream()
                    .collect(Collectors.toMap(SegmentStatus::getSegment, SegmentStatus::getSeq));
        }
    }

    private void removeLost(String... nodes) {
        for (String node : nodes) {
            operator.succeed("remove", "--dead", node);
        }
    }

    private void assertLookupsAndWritesBeforeFinalizing() throws IOException, InterruptedException {
        for (NodeProcess node : runningNodes()) {
            assertLookups(node, acknowledged);
            HttpResponse<String> response = allocateOverHttp(node);
            if (release.isServedBeforeFinalizing()) {
                assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
            } else {
                assertThat(response.statusCode()).as(response.body()).isEqualTo(503);
                assertThat(response.body()).contains("UPGRADE_NOT_FINALIZED", "nexus upgrade finalize");
            }
        }
    }

    /** Holders that cannot renew before the upgrade is finalized must get the time to do that afterwards. */
    private void finalizeUpgrade() {
        if (release.isServedBeforeFinalizing()) {
            runFinalize();
            return;
        }
        try (NexusClient client = client(current.node("n1"))) {
            shortLeases.assertKeptFor(OUTAGE_GRACE.plus(EXPIRY_DELAY), client);
            runFinalize();
            shortLeases.assertKeptFor(EXPIRY_DELAY, client);
            shortLeases.assertRenewable(client);
        }
    }

    private void runFinalize() {
        assertThat(operator.succeed("upgrade", "finalize")).contains("now at feature level " + FeatureLevel.HIGHEST);
    }

    private void assertWritesSucceedAndNothingIsMissing(Map<String, String> expected) throws IOException {
        Map<String, String> all = new HashMap<>(expected);
        try (NexusClient client = client(current.node("n1"))) {
            for (int number = 0; number < 20; number++) {
                for (String pool : List.of("v4", "v6", SHORT_LEASE_POOL)) {
                    AllocateRequest request = AllocateRequest.newBuilder()
                            .setSubscriberId("new-" + pool + "-" + number)
                            .setPoolId(pool)
                            .setTtlSeconds(3600)
                            .build();
                    all.put(
                            request.getSubscriberId(),
                            client.allocate(request).join().getIp());
                }
            }
        }

        assertThat(operator.succeed("verify")).contains("no violations");
        assertThat(all.values()).doesNotHaveDuplicates();
        assertThat(current.awaitConvergence(TIMEOUT)).as("equal digests").isTrue();
        for (NodeProcess node : runningNodes()) {
            assertLookups(node, all);
            // Repair would make the digests equal after a divergence, so the logs must show none.
            assertThat(Files.readString(node.log()))
                    .doesNotContain(
                            "copies differ", "not what its position says", "replicas differ", "not match its position");
        }
    }

    private static void assertLookups(NodeProcess node, Map<String, String> expected) {
        try (NexusClient client = client(node)) {
            expected.forEach((subscriber, address) -> assertThat(client.lookupBySubscriber(subscriber, ReadAt.LOCAL)
                            .join()
                            .getAllocationsList())
                    .as("%s on %s", subscriber, node.name())
                    .extracting(Allocation::getIp)
                    .containsExactly(address));
        }
    }

    private static HttpResponse<String> allocateOverHttp(NodeProcess node) throws IOException, InterruptedException {
        String body = "{\"pool_id\": \"v4\", \"subscriber_id\": \"early-" + node.name() + "\"}";
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.httpAddress() + "/api/v1/allocations"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", "application/json")
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    private List<NodeProcess> runningNodes() {
        return current.nodes().stream().filter(NodeProcess::running).toList();
    }

    private static void createPool(NexusClient client, PoolSpec.Builder spec) {
        client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build()).join();
    }

    private static NexusClient client(NodeProcess node) {
        return new NexusClient(ClientSettings.only(List.of(node.grpcAddress()), Duration.ofSeconds(30)));
    }
}
