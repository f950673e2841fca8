package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.Operator;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five processes under load, three of them killed at once and their disks wiped; then what an operator types. */
class RecoverySystemTest {
    private static final Duration LIMIT = Duration.ofSeconds(180);
    private static final Path LAUNCHER = Path.of(System.getProperty("nexus.launcher", "scripts/nexus"));
    private static final int POOLS = 6;
    private static final int WRITERS = 3;

    private LocalCluster cluster;

    @Test
    void whatASurvivorHadSeen_isThere_andNobodyShares(@TempDir Path dir) throws Exception {
        cluster = new LocalCluster(
                5, dir, FreePorts.base(), LAUNCHER, Map.of("NEXUS_SEGMENTS", "6", "NEXUS_REPLICATION", "3"));
        cluster.start();
        cluster.awaitReady(LIMIT, text -> {});
        Map<String, String> given = new ConcurrentHashMap<>();
        List<NodeProcess> lost = cluster.nodes().subList(0, 3);
        List<NodeProcess> survivors = cluster.nodes().subList(3, 5);
        loadUntilDisaster(given, lost);
        Map<String, String> seen = new HashMap<>();
        for (NodeProcess node : survivors) {
            lookups(node, given, Duration.ofSeconds(1))
                    .forEach((subscriber, ip) ->
                            assertThat(seen.put(subscriber, ip)).isIn(null, ip));
        }
        assertThat(seen).isNotEmpty();

        String server = survivors.get(0).grpcAddress();
        assertThat(command("segment", "recover", "-s", server).text)
                .contains("LOST")
                .contains("Nothing was changed");
        Ran refused = command("segment", "recover", "--execute", "-s", server);
        assertThat(refused.exit).as(refused.text).isEqualTo(4);
        Ran done = command("segment", "recover", "--execute", "--accept-data-loss", "-s", server);
        assertThat(done.exit).as(done.text).isZero();
        Ran resumed = command("pool", "resume", "--all", "--accept-risk", "-s", server);
        assertThat(resumed.exit).as(resumed.text).isZero();

        Map<String, String> after = new ConcurrentHashMap<>();
        try (NexusClient client =
                new NexusClient(survivors.stream().map(NodeProcess::grpcAddress).toList(), Duration.ofSeconds(20))) {
            seen.forEach((subscriber, ip) -> after.put(subscriber, allocate(client, subscriber)));
            for (int i = 0; i < 200; i++) {
                after.put("late-" + i, allocate(client, "late-" + i));
            }
        }
        assertThat(after).containsAllEntriesOf(seen);
        assertThat(after.values()).doesNotHaveDuplicates();

        for (NodeProcess node : survivors) {
            node.kill();
            node.start();
        }
        for (NodeProcess node : survivors) {
            cluster.awaitReady(node, LIMIT);
            assertThat(lookups(node, after, Duration.ofSeconds(20))).isEqualTo(after);
        }
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.nodes().forEach(NodeProcess::kill);
        }
    }

    private void loadUntilDisaster(Map<String, String> given, List<NodeProcess> lost) throws Exception {
        AtomicBoolean disaster = new AtomicBoolean();
        List<Thread> writers = new ArrayList<>();
        try (NexusClient client = new NexusClient(cluster.servers(), Duration.ofSeconds(20))) {
            for (int pool = 0; pool < POOLS; pool++) {
                client.createPool(CreatePoolRequest.newBuilder()
                                .setSpec(PoolSpec.newBuilder().setId("p" + pool).setCidr("10." + pool + ".0.0/20"))
                                .build())
                        .join();
            }
            for (int writer = 0; writer < WRITERS; writer++) {
                String name = "w" + writer + "-";
                writers.add(new Thread(() -> write(client, name, given, disaster)));
            }
            writers.forEach(Thread::start);
            while (given.size() < 600) {
                TimeUnit.MILLISECONDS.timedJoin(writers.get(0), 50);
            }
            lost.forEach(NodeProcess::kill);
            disaster.set(true);
        }
        for (Thread writer : writers) {
            writer.join();
        }
        for (NodeProcess node : lost) {
            wipe(node.dir());
        }
    }

    private static void write(NexusClient client, String name, Map<String, String> given, AtomicBoolean disaster) {
        for (int i = 0; !disaster.get(); i++) {
            try {
                given.put(name + i, allocate(client, name + i));
            } catch (CompletionException e) {
                return; // the disaster
            }
        }
    }

    private static String allocate(NexusClient client, String subscriber) {
        int pool = Math.floorMod(subscriber.hashCode(), POOLS);
        return client.allocate(AllocateRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId("p" + pool)
                        .build())
                .join()
                .getIp();
    }

    private static Map<String, String> lookups(NodeProcess node, Map<String, String> subscribers, Duration timeout) {
        Map<String, String> found = new HashMap<>();
        try (NexusClient client = new NexusClient(List.of(node.grpcAddress()), timeout)) {
            for (String subscriber : subscribers.keySet()) {
                try {
                    LookupResponse answer =
                            client.lookupBySubscriber(subscriber, ReadAt.LOCAL).join();
                    if (answer.getAllocationsCount() > 0) {
                        found.put(subscriber, answer.getAllocations(0).getIp());
                    }
                } catch (CompletionException e) {
                    assertThat(e).hasCauseInstanceOf(NexusClientException.class); // not said without the owner
                }
            }
        }
        return found;
    }

    private record Ran(int exit, String text) {}

    private static Ran command(String... words) throws Exception {
        Operator.Typed typed = Operator.inThisJvm(Map.of()).type(words);
        return new Ran(typed.exit(), typed.text());
    }

    private static void wipe(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
