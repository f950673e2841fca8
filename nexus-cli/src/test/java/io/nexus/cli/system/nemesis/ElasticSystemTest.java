package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.FreePorts;
import io.nexus.cli.system.lab.Operator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * One node grows to five and shrinks to three, as an operator does it, while somebody allocates from each segment: for
 * how long a segment gives nothing when its replicas move. Figures, for a machine that does nothing else.
 * {@code mvn -Psystem -Dit.test=ElasticSystemTest -Dnexus.elastic.rate=100 verify}.
 */
@EnabledIfSystemProperty(named = "nexus.elastic.rate", matches = "\\d+", disabledReason = "figures, made by hand")
@SuppressWarnings("try")
@Tag("release")
class ElasticSystemTest {
    private static final Duration READY = Duration.ofSeconds(90);
    private static final Duration SETTLED = Duration.ofMinutes(3);
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final long GAP_MILLIS = 2000;
    private static final int NODES = 5;

    private final Path launcher = Path.of(System.getProperty("nexus.launcher"));
    private final long began = System.nanoTime();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private NexusClient client;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        int basePort = FreePorts.base();
        List<Integer> alone = List.of(basePort + 2);
        for (int i = 0; i < NODES; i++) {
            String name = "n" + (i + 1);
            nodes.add(new NodeProcess(
                    name, dir.resolve(name), basePort + 10 * i, alone, launcher, Map.of("NEXUS_SEGMENTS", "12")));
        }
        nodes.get(0).start();
        new LocalCluster(nodes).awaitReady(nodes.get(0), READY);
        client = new NexusClient(ClientSettings.of(List.of(nodes.get(0).grpcAddress()), CALL));
    }

    @AfterEach
    void stop() {
        client.close();
        nodes.forEach(NodeProcess::kill);
    }

    @Test
    void oneToFiveToThree() throws Exception {
        try (SegmentLoad load = new SegmentLoad(client, Integer.getInteger("nexus.elastic.rate"))) {
            IntStream.of(2, 3, 4, 5).forEach(size -> {
                join(nodes.get(size - 1));
                awaitSettled(nodes.get(0), size, load);
            });
            leave(nodes.get(0)); // the oldest one, which founded the cluster
            awaitSettled(nodes.get(1), 4, load);
            leave(nodes.get(3));
            awaitSettled(nodes.get(1), 3, load);
            load.close();
            System.out.printf(
                    Locale.ROOT,
                    "[elastic] %,d allocations, failed %s, sent again %d, longest time without one %d ms, of each"
                            + " segment %s%n",
                    load.answered(),
                    load.failures(),
                    client.stats().calls().retries(),
                    load.longestMillis(),
                    load.longestMillisOfEach());
            assertThat(load.failures()).as("calls that failed").isEmpty();
            assertThat(load.longestMillis())
                    .as("milliseconds in which a segment gave nothing")
                    .isLessThan(GAP_MILLIS);
        }
        LocalCluster left = new LocalCluster(List.of(nodes.get(1), nodes.get(2), nodes.get(4)));
        assertThat(left.awaitConvergence(READY)).as("the copies are equal").isTrue();
        operator(nodes.get(1)).succeed("verify", "-s", nodes.get(1).grpcAddress());
    }

    private void join(NodeProcess newcomer) {
        String server = nodes.get(0).grpcAddress();
        Operator operator = operator(newcomer);
        operator.succeed("join", server, "--token", operator.token(server), "--prepare");
        newcomer.start();
        say(newcomer.name() + " joins");
    }

    private void leave(NodeProcess node) {
        say(node.name() + " leaves");
        operator(node).succeed("leave", node.name(), "-s", nodes.get(1).grpcAddress());
        say(node.name() + " has left");
        assertThat(node.stop()).as("%s stops in time", node.name()).isTrue();
    }

    private Operator operator(NodeProcess node) {
        return new Operator(
                List.of(launcher.toString()),
                Map.of("NEXUS_DATA_DIR", node.dir().resolve("data").toString()));
    }

    private void awaitSettled(NodeProcess asked, int size, SegmentLoad load) {
        boolean settled = Scene.await(SETTLED, () -> {
            try {
                return MembershipOperator.isSettled(LocalCluster.status(asked), size);
            } catch (CompletionException e) {
                return false; // busy for a moment
            }
        });
        assertThat(settled).as("%d nodes have their replicas", size).isTrue();
        say(size + " nodes have their replicas; longest time without an allocation of a segment so far "
                + load.longestMillis() + " ms");
    }

    private void say(String text) {
        System.out.printf(Locale.ROOT, "[elastic] %.1f s: %s%n", (System.nanoTime() - began) / 1e9, text);
    }
}
