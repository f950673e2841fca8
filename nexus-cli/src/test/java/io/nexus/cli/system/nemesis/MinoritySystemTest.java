package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Trees;
import io.nexus.cli.system.nemesis.Nemesis.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs each of the {@link MinorityFaults} once, which a short run of the whole nemesis does not guarantee. Every node has a
 * single-replica pool, so the faults cover read replicas too. {@code -Dnexus.nemesis.only=TEXT} selects faults by name.
 * The cluster runs in plaintext unless {@code -Dnexus.nemesis.secure=true} is set.
 *
 * <p>These faults need a plaintext cluster, because a secured node that restarts alone refuses writes.
 */
class MinoritySystemTest {
    private static final int NODES = 3;
    private static final int SEGMENTS = 2;
    /** Sets the pace of the load: the nemesis spreads a fixed number of calls over this time. */
    private static final long PACE_SECONDS = 4_000;

    @Test
    @SuppressWarnings("try") // Nemesis.close() waits for the load's threads
    void nodeThatReturnsAlone_doesNotGoBackInTime_andRecoveryLosesNothing() throws Exception {
        Settings given = Settings.ofProperties();
        Settings settings = new Settings(
                NODES,
                SEGMENTS,
                PACE_SECONDS,
                given.seed(),
                given.launcher(),
                Boolean.getBoolean("nexus.nemesis.secure"));
        Report report = new Report();
        Path dir = Files.createTempDirectory("nexus-minority");
        try (Nemesis nemesis = new Nemesis(dir, settings, report)) {
            run(nemesis, report);
        } finally {
            report.write(Path.of("target", "minority-report.md"));
        }
        assertThat(report.violations())
                .as("seed %d; logs are in %s", settings.seed(), dir)
                .isEmpty();
        assertThat(report.steps()).isPositive();
        Trees.delete(dir);
    }

    private static void run(Nemesis nemesis, Report report) throws Exception {
        String only = System.getProperty("nexus.nemesis.only", "");
        try {
            createSingleReplicaPools(nemesis.lab());
            for (Fault fault : nemesis.possible(MinorityFaults.all())) {
                if (fault.name().contains(only)) {
                    nemesis.step(List.of(fault));
                }
            }
            nemesis.finish();
        } catch (AssertionError | RuntimeException e) {
            report.violation(e.toString());
            nemesis.checkHistory();
        }
    }

    private static void createSingleReplicaPools(Lab lab) {
        try (NexusClient client = lab.adminClient(lab.cluster().servers(), Duration.ofSeconds(30))) {
            for (LabNode node : lab.nodes()) {
                PoolSpec.Builder spec = PoolSpec.newBuilder()
                        .setId("local-" + node.name())
                        .setCidr("10.4" + node.number() + ".0.0/24")
                        .setReplicas(1);
                client.createPool(CreatePoolRequest.newBuilder()
                                .setSpec(spec)
                                .setNode(node.name())
                                .build())
                        .join();
            }
        }
    }
}
