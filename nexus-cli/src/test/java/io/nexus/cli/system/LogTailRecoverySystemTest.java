package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.Operator;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills all three nodes and recovers on one. The first release writes the data directories, because it has no WAL: a
 * kill leaves everything since its last flush in the Raft log only.
 */
class LogTailRecoverySystemTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Map<String, String> SETTINGS = Map.of("NEXUS_SEGMENTS", "2");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final Path launcher = Path.of(System.getProperty("nexus.launcher"));
    /** Subscriber to address. */
    private final Map<String, String> acknowledged = new HashMap<>();

    private LocalCluster released;
    private LocalCluster current;
    private NodeProcess survivor;
    private Operator cli;

    @BeforeEach
    void startReleasedBuild() throws IOException {
        int basePort = FreePorts.base();
        released = new LocalCluster(3, dir, basePort, Release.first().launcher(), SETTINGS);
        current = new LocalCluster(3, dir, basePort, launcher, SETTINGS);
        survivor = current.node("n1");
        cli = Operator.inThisJvm(Map.of("NEXUS_SERVER", survivor.grpcAddress()));
        released.start();
        released.awaitReady(TIMEOUT, text -> {});
    }

    @AfterEach
    void killAll() {
        released.nodes().forEach(NodeProcess::kill);
        current.nodes().forEach(NodeProcess::kill);
    }

    @Test
    void survivorWithOldRows_keepsItsWholeLog_andALateNodeAddsItsOwn() throws IOException {
        String reused;
        try (NexusClient client = client(released.servers())) {
            createPool(client, "p", "10.0.0.0/24");
            reused = allocate(client, "p", "first", "");
            assertThat(released.node("n1").stop()).isTrue();
            copyTree(metaLog(), dir.resolve("old-meta-log"));
            released.node("n1").start();
            released.awaitReady(released.node("n1"), TIMEOUT);

            client.release(ReleaseRequest.newBuilder()
                            .setPoolId("p")
                            .setSubscriberId("first")
                            .build())
                    .join();
            acknowledged.put("second", allocate(client, "p", "second", reused));
            createPool(client, "q", "10.1.0.0/24");
            allocateMany(client, "p", "s", 30, acknowledged);
            allocateMany(client, "q", "t", 3, acknowledged);
            awaitStored(survivor, acknowledged.size());
        }
        released.node("n1").kill();
        Map<String, String> missed = new HashMap<>();
        try (NexusClient client = client(released.servers().subList(1, 3))) {
            allocateMany(client, "q", "missed", 5, missed);
            awaitStored(current.node("n2"), acknowledged.size() + missed.size());
        }
        killAll();
        // Pool q is now known only to the log of its segment, as if n1 had lagged in the meta group.
        Path metaLog = metaLog();
        Files.move(metaLog, dir.resolve("new-meta-log"));
        Files.move(dir.resolve("old-meta-log"), metaLog);

        startSurvivorAndPreview();
        assertThat(lookups(survivor, acknowledged))
                .as("entries of unknown outcome are not served")
                .isEmpty();
        execute();
        assertThat(lookups(survivor, Map.of("first", reused))).isEmpty();
        assertAllKeptAndNotReused();

        current.node("n2").start();
        awaitOn(survivor, missed);
    }

    @Test
    void survivorWithoutRows_recoversFromItsLogAlone_despiteCrashesDuringRecovery() throws IOException {
        try (NexusClient client = client(released.servers())) {
            createPool(client, "p", "10.0.0.0/24");
            new Operator(List.of(Release.first().launcher().toString()), cli.environment())
                    .succeed("group", "create", "only-in-the-meta-log", "p");
            allocateMany(client, "p", "s", 30, acknowledged);
            awaitStored(survivor, acknowledged.size());
        }
        killAll();

        startSurvivorAndPreview();
        executeAndCrashAt("meta group: waiting for the new Raft group");
        executeAndCrashAt("segment 1: waiting for the new Raft group");
        execute();
        assertAllKeptAndNotReused();

        assertThat(cli.succeed("group", "list")).contains("only-in-the-meta-log");
        assertThat(cli.type("verify").text()).contains("no violations");
    }

    /** Returns the first dry run that the survivor answers. */
    private String startSurvivor() {
        survivor.start();
        return Awaitility.await("the survivor answers")
                .atMost(TIMEOUT)
                .until(() -> cli.type("segment", "recover").text(), text -> text.contains("meta group:"));
    }

    private void startSurvivorAndPreview() {
        assertThat(startSurvivor())
                .contains("would replay entries", "Nothing was changed")
                .doesNotContain("HOPELESS");
    }

    /** Kills the survivor when the recovery reports this step, and starts it again. */
    private void executeAndCrashAt(String step) throws IOException {
        Process command = new ProcessBuilder(
                        launcher.toString(),
                        "segment",
                        "recover",
                        "--execute",
                        "--accept-data-loss",
                        "-s",
                        survivor.grpcAddress())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = command.inputReader(StandardCharsets.UTF_8)) {
            List<String> seen = new ArrayList<>();
            boolean reached = output.lines().peek(seen::add).anyMatch(step::equals);
            survivor.kill();
            assertThat(reached).as("%s in %s", step, seen).isTrue();
        } finally {
            command.destroy();
        }
        startSurvivor();
    }

    private Path metaLog() throws IOException {
        try (Stream<Path> groups = Files.list(survivor.dir().resolve("data/raft"))) {
            return groups.filter(group -> group.toString().endsWith("-000000000000"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private void execute() {
        Operator.Typed result = cli.type("segment", "recover", "--execute", "--accept-data-loss");
        assertThat(result.exit()).as(result.text()).isZero();
    }

    private void assertAllKeptAndNotReused() {
        assertThat(lookups(survivor, acknowledged)).isEqualTo(acknowledged);
        cli.succeed("pool", "resume", "--all", "--accept-risk");
        try (NexusClient client = client(List.of(survivor.grpcAddress()))) {
            allocateMany(client, "p", "new", 10, acknowledged);
        }
        assertThat(acknowledged.values()).doesNotHaveDuplicates();
    }

    private static NexusClient client(List<String> servers) {
        return new NexusClient(servers, Duration.ofSeconds(30));
    }

    private static void createPool(NexusClient client, String id, String cidr) {
        client.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder().setId(id).setCidr(cidr))
                        .build())
                .join();
    }

    private static String allocate(NexusClient client, String pool, String subscriber, String ip) {
        return client.allocate(AllocateRequest.newBuilder()
                        .setPoolId(pool)
                        .setSubscriberId(subscriber)
                        .setIp(ip)
                        .build())
                .join()
                .getIp();
    }

    private static void allocateMany(
            NexusClient client, String pool, String prefix, int count, Map<String, String> into) {
        for (int i = 0; i < count; i++) {
            into.put(prefix + i, allocate(client, pool, prefix + i, ""));
        }
    }

    /** Waits until the node's own replicas have this many allocations. A lookup cannot show that, because a miss asks the leader. */
    private static void awaitStored(NodeProcess node, long allocations) {
        try (NexusClient client = client(List.of(node.grpcAddress()))) {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(client.status().join().getSegmentsList().stream()
                                    .filter(segment -> segment.getSegment() > 0)
                                    .mapToLong(SegmentStatus::getAllocations)
                                    .sum())
                            .isEqualTo(allocations));
        }
    }

    private static void awaitOn(NodeProcess node, Map<String, String> expected) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(lookups(node, expected)).isEqualTo(expected));
    }

    /** The addresses that the node returns for these subscribers. Without a leader, a miss is an error. */
    private static Map<String, String> lookups(NodeProcess node, Map<String, String> subscribers) {
        Map<String, String> found = new ConcurrentHashMap<>();
        try (NexusClient client = new NexusClient(List.of(node.grpcAddress()), Duration.ofSeconds(3))) {
            subscribers.keySet().stream()
                    .map(subscriber -> client.lookupBySubscriber(subscriber, ReadAt.LOCAL)
                            .thenAccept(response ->
                                    response.getAllocationsList().forEach(each -> found.put(subscriber, each.getIp())))
                            .exceptionally(failure -> null))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return found;
    }
}
