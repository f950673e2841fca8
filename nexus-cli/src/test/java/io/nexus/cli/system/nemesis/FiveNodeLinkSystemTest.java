package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Port;
import io.nexus.cli.system.lab.Shape;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Breaks links between five processes. Each segment has three voters, so the other two nodes are its read replicas. */
@Tag("release")
class FiveNodeLinkSystemTest {
    private static final Duration LIMIT = Patience.ofSeconds(180);

    @Test
    void everyNodeServes_orSaysThatItCannot(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        Map<String, String> configuration = Map.of("NEXUS_SEGMENTS", "5", "NEXUS_REPLICATION", "3");
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        try (Lab lab = new Lab(dir, new Lab.Setup(5, 0, launcher, 1, configuration))) {
            lab.cluster().start();
            lab.cluster().awaitReady(LIMIT, text -> {});
            ServiceProbe service = new ServiceProbe(lab);
            assertThat(service.awaitService()).as("no fault").isEmpty();

            LabNode leader = withRole(lab, "owner");
            LabNode readReplica = withRole(lab, "follower");
            lab.dropPackets(readReplica, leader, Port.PEER);
            lab.dropPackets(leader, readReplica, Port.PEER);
            assertThat(service.awaitService())
                    .as("a read replica has lost its leader")
                    .isEmpty();

            lab.shape(Shape.bridge(5, 2));
            assertThat(service.awaitService()).as("one node connects two sites").isEmpty();

            lab.shape(Shape.ring(5));
            assertThat(service.awaitService()).as("a ring").isEmpty();

            lab.healNetwork();
            assertThat(service.awaitService()).as("repaired").isEmpty();
        }
    }

    private static LabNode withRole(Lab lab, String role) {
        return lab.nodes().stream()
                .filter(node -> LocalCluster.status(node.process()).getSegmentsList().stream()
                        .anyMatch(replica ->
                                replica.getSegment() == 1 && replica.getRole().equals(role)))
                .findFirst()
                .orElseThrow();
    }
}
