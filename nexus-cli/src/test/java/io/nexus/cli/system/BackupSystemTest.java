package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.Operator;
import io.nexus.cli.system.lab.Operator.Typed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator saves a cluster that goes on serving, loses it, and types a few commands for a new one. */
class BackupSystemTest {
    private static final String HOMES = "homes";
    private static final String OFFICES = "offices";
    private static final int SUBSCRIBERS = 200;
    private static final Duration LIMIT = Duration.ofSeconds(90);
    /** Until a node that lost the others says that its copies are a second old. */
    private static final int ATTEMPTS = 20;

    private static final Path LAUNCHER = Path.of(System.getProperty("nexus.launcher", "scripts/nexus"));

    private final Operator operator = Operator.inThisJvm(Map.of());
    private LocalCluster cluster;

    @Test
    void backupOfAClusterThatServes_comesBackInANewOne(@TempDir Path dir) throws Exception {
        String full = dir.resolve("full").toString();
        String later = dir.resolve("later").toString();
        Map<String, String> homes = new TreeMap<>();
        Map<String, String> offices = new TreeMap<>();

        start(3, dir.resolve("old"));
        try (NexusClient client = client()) {
            createPool(client, HOMES, "10.42.0.0/16");
            createPool(client, OFFICES, "10.43.0.0/24");
            allocate(client, HOMES, "a", SUBSCRIBERS, homes);
            allocate(client, OFFICES, "o", 5, offices);
            backupUnderLoad(client, "full", full);
            allocate(client, HOMES, "b", SUBSCRIBERS, homes);
            backupUnderLoad(client, "later", later, "--since", full);
        }
        operator.succeed("verify", "-s", servers());
        nodeThatIsCutOff_makesNoBackupUnlessToldTo(dir);
        stop();

        start(1, dir.resolve("new"));
        operator.succeed("restore", later, "--check");
        operator.succeed("restore", later, "-s", servers());
        operator.succeed("pool", "resume", "--all", "--accept-risk", "-s", servers());
        operator.succeed("verify", "-s", servers());
        try (NexusClient client = client()) {
            assertHeld(client, homes);
            assertHeld(client, offices);
            assertThat(homes.values()).doesNotContain(allocate(client, HOMES, "newcomer"));

            offices.keySet()
                    .forEach(subscriber -> client.release(ReleaseRequest.newBuilder()
                                    .setPoolId(OFFICES)
                                    .setSubscriberId(subscriber)
                                    .build())
                            .join());
            client.deletePool(OFFICES).join();
            operator.succeed("restore", later, "--pool", OFFICES, "-s", servers());
            assertHeld(client, offices);
            assertHeld(client, homes);
        }
        operator.succeed("verify", "-s", servers());
    }

    /** The copies on each node are complete before it begins; what is given meanwhile may be in it or not. */
    private void backupUnderLoad(NexusClient client, String name, String target, String... more) {
        assertThat(cluster.awaitConvergence(LIMIT)).as("all copies are equal").isTrue();
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Integer> load = CompletableFuture.supplyAsync(() -> {
            int given = 0;
            while (!done.get()) {
                allocate(client, HOMES, "during-" + name + "-" + given);
                given++;
            }
            return given;
        });
        List<String> words = new ArrayList<>(List.of("backup", target, "-s", servers()));
        words.addAll(List.of(more));
        try {
            operator.succeed(words.toArray(String[]::new));
        } finally {
            done.set(true);
        }
        assertThat(load.join()).as("allocations during the backup").isPositive();
    }

    private void nodeThatIsCutOff_makesNoBackupUnlessToldTo(Path dir) {
        NodeProcess left = cluster.nodes().get(0);
        cluster.nodes().stream().filter(node -> node != left).forEach(NodeProcess::kill);
        Typed refused = backupWithinASecond(dir, left, 0);
        for (int i = 1; i < ATTEMPTS && refused.exit() == ExitCode.OK.code(); i++) {
            refused = backupWithinASecond(dir, left, i);
        }
        assertThat(refused.exit()).as(refused.text()).isEqualTo(ExitCode.UNAVAILABLE.code());
        assertThat(refused.text()).contains("older than 1 s", "--any-age");
        assertThat(operator.succeed(
                        "backup", dir.resolve("old-but-all").toString(), "--any-age", "-s", left.grpcAddress()))
                .contains("AGE", " ms");
    }

    private Typed backupWithinASecond(Path dir, NodeProcess node, int attempt) {
        return operator.type(
                "backup", dir.resolve("fresh-" + attempt).toString(), "--max-age", "1", "-s", node.grpcAddress());
    }

    private static void assertHeld(NexusClient client, Map<String, String> given) {
        given.forEach((subscriber, ip) -> assertThat(client.lookupBySubscriber(LookupRequest.newBuilder()
                                .setSubscriberId(subscriber)
                                .build())
                        .join()
                        .getAllocationsList())
                .as("what %s has", subscriber)
                .extracting(Allocation::getIp)
                .containsExactly(ip));
    }

    private void start(int size, Path dir) throws Exception {
        cluster = new LocalCluster(size, dir, FreePorts.base(), LAUNCHER, Map.of("NEXUS_SEGMENTS", "3"));
        cluster.start();
        cluster.awaitReady(LIMIT, text -> {});
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.nodes().forEach(NodeProcess::kill);
        }
    }

    private static void createPool(NexusClient client, String id, String cidr) {
        client.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder().setId(id).setCidr(cidr))
                        .build())
                .join();
    }

    private static void allocate(NexusClient client, String pool, String prefix, int count, Map<String, String> given) {
        for (int i = 0; i < count; i++) {
            String subscriber = pool + "-" + prefix + i;
            given.put(subscriber, allocate(client, pool, subscriber));
        }
    }

    private static String allocate(NexusClient client, String pool, String subscriber) {
        return client.allocate(AllocateRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId(pool)
                        .build())
                .join()
                .getIp();
    }

    private String servers() {
        return String.join(",", cluster.servers());
    }

    private NexusClient client() {
        return new NexusClient(cluster.servers(), Duration.ofSeconds(20));
    }
}
