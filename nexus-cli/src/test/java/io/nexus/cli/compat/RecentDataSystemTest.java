package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.system.RoutingScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens a release's data directory with the wall clock set to some minutes after its last write. The node must then show
 * the state that has expired in {@link ReleasedDataTest}, such as resting blocks.
 */
class RecentDataSystemTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path work;

    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_2)
    void shortLivedState_survivesTheUpgrade(Fixtures release) throws Exception {
        Path data = work.resolve("data");
        Archive.unpack(release.dataArchive(), data);
        Instant time = Instant.parse(Files.readString(release.recentTime()).strip());
        NodePorts ports = NodePorts.free();
        try (ShiftedNode node = new ShiftedNode(Path.of(System.getProperty("nexus.launcher")), data, ports, time)) {
            assertThat(Answers.differences(node.caller(), Answers.beforeFirstWrite(release.answers("recent"))))
                    .isEmpty();

            node.caller().require("nexus upgrade finalize");
            assertThat(Answers.differences(node.caller(), release.answers("recent")))
                    .isEmpty();
            assertThat(routesFromTheReleasedScript(release, ports))
                    .contains("route 100.70.0.0/28 blackhole;", "route 2001:db8:2::/52 blackhole;")
                    .as("routes without the resting and the paused block")
                    .doesNotContain("100.70.0.32/28", "100.71.0.0/28");
            node.caller().require("nexus verify");
        }
    }

    /** A BNG keeps its copy of {@code nexus-blocks} when the nodes are upgraded. */
    private String routesFromTheReleasedScript(Fixtures release, NodePorts ports) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(work.resolve("birdc"), "#!/bin/sh\necho Reconfigured\n"),
                PosixFilePermissions.fromString("rwx------"));
        RoutingScript script = new RoutingScript(work.resolve("routing"), "bng-4");
        script.set("PATH", work + ":" + System.getenv("PATH"));
        script.set("NEXUS_URLS", "http://" + ports.http());

        RoutingScript.Result result = script.run(release.routingScript());

        assertThat(result.exitCode()).as(result.output()).isZero();
        return Files.readString(work.resolve("routing/routes.conf"));
    }
}
