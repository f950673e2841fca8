package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades real nodes from the released build, which {@code scripts/build-release} provides, to this one. */
class UpgradeSystemTest {
    private static final Duration READY = Duration.ofMinutes(2);
    private static final int SESSIONS_PER_STEP = 30;
    private static final Map<String, String> SETTINGS = Map.of("NEXUS_SEGMENTS", "4");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final Path releaseLauncher = Release.first().launcher();
    private final Path currentLauncher = Path.of(System.getProperty("nexus.launcher"));
    private int basePort;

    // The same three nodes, with the same ports, directories and pid files, started by either build.
    private LocalCluster released;
    private LocalCluster current;

    @BeforeEach
    void prepare() throws IOException {
        basePort = FreePorts.base();
        released = new LocalCluster(3, dir, basePort, releaseLauncher, SETTINGS);
        current = new LocalCluster(3, dir, basePort, currentLauncher, SETTINGS);
    }

    @AfterEach
    void killNodes() {
        if (current != null) {
            current.nodes().forEach(NodeProcess::kill);
        }
    }

    @Test
    void rollingUpgrade_withOneRollback_failsNoCallAndLosesNothing() throws IOException {
        released.start();
        released.awaitReady(READY, text -> {});
        Operator oldCli = cli(releaseLauncher, "n3");
        oldCli.succeed("pool", "create", "v4", "--cidr", "10.0.0.0/16");
        oldCli.succeed("pool", "create", "v6", "--cidr", "2001:db8::/32", "--prefix-length", "56");
        oldCli.succeed("pool", "create", "a", "--cidr", "10.1.0.0/29");
        oldCli.succeed("pool", "create", "b", "--cidr", "10.2.0.0/16");
        oldCli.succeed("group", "create", "both", "a", "b");

        LedgerLoad load = new LedgerLoad(current.servers(), List.of("v4", "v6", "both"));
        try (load) {
            load.awaitSessions(SESSIONS_PER_STEP);

            upgrade("n1", load);
            assertFinalizeRefused("n2", "n3");
            changeCatalogueThrough("n1");
            assertEqualDigests(load);

            upgrade("n2", load);
            upgrade("n3", load);
            assertThat(LocalCluster.status(current.node("n1")).getWarningsList())
                    .anyMatch(warning -> warning.contains("nexus upgrade finalize"));
            changeCatalogueThrough("n2");

            // After a crash, the released build must read a store and a log tail that this build wrote.
            current.node("n2").kill();
            start(released, "n2", load);
            assertFinalizeRefused("n2");
            assertEqualDigests(load);

            upgrade("n2", load);
            assertThat(cli(currentLauncher, "n2").succeed("upgrade", "finalize"))
                    .contains("now at feature level 2");
            load.awaitSessions(SESSIONS_PER_STEP);
            changeCatalogueThrough("n3");

            assertReleasedBuildRefuses("n3", load);
        }

        assertThat(current.awaitConvergence(READY)).as("equal digests").isTrue();
        for (NodeProcess node : current.nodes()) {
            load.verifyOn(node.grpcAddress());
            assertThat(LocalCluster.status(node).getWarningsList()).noneMatch(warning -> warning.contains("upgrade"));
            // Repair would make the digests equal after a divergence, so the logs must show none.
            assertThat(Files.readString(node.log()))
                    .doesNotContain(
                            "copies differ", "not what its position says", "replicas differ", "not match its position");
        }
        assertThat(oldCli.succeed("allocate", "late", "--pool", "v4")).contains("10.0.");
        cli(currentLauncher, "n1").succeed("verify");
        assertReleasedBuildCannotJoin();
        System.out.printf("[upgrade] %d sessions, no failed call%n", load.sessions());
    }

    @Test
    void bootstrap_withOneReleasedNode_startsAtLevelZero() {
        current.node("n1").start();
        current.node("n2").start();
        released.node("n3").start();
        current.awaitReady(READY, text -> {});

        assertThat(cli(currentLauncher, "n1").succeed("upgrade", "status"))
                .contains("at feature level 0", "Node n3 supports only feature level 0");
    }

    private void upgrade(String name, LedgerLoad load) {
        assertThat(current.node(name).stop()).as("%s stops in time", name).isTrue();
        start(current, name, load);
    }

    private static void start(LocalCluster build, String name, LedgerLoad load) {
        build.node(name).start();
        build.awaitReady(build.node(name), READY);
        load.awaitSessions(SESSIONS_PER_STEP);
    }

    /** Sends the command to an old node, which does not know the call. */
    private void assertFinalizeRefused(String... oldNodes) {
        Operator.Typed result = cli(currentLauncher, oldNodes[0]).type("upgrade", "finalize");

        assertThat(result.exit()).as(result.text()).isEqualTo(ExitCode.REFUSED.code());
        assertThat(result.text())
                .contains(Stream.of(oldNodes)
                        .map(name -> "Node " + name + " supports only feature level 0")
                        .toList())
                .doesNotContain("Node n1");
    }

    private void changeCatalogueThrough(String name) {
        Operator cli = cli(currentLauncher, name);
        cli.succeed("pool", "create", "scratch", "--cidr", "10.9.0.0/24");
        cli.succeed("pool", "delete", "scratch");
        cli.succeed("isp", "set", "isp-" + name, "--realm", name + ".example", "--pool", "both");
    }

    private void assertEqualDigests(LedgerLoad load) {
        load.whilePaused(() ->
                assertThat(current.awaitConvergence(READY)).as("equal digests").isTrue());
    }

    private void assertReleasedBuildRefuses(String name, LedgerLoad load) {
        assertThat(current.node(name).stop()).isTrue();
        NodeProcess rolledBack = released.node(name);
        rolledBack.start();
        assertThat(rolledBack.awaitExit(READY.toSeconds())).isTrue();
        assertThat(rolledBack.exitCode()).hasValue(ExitCode.USAGE.code());
        start(current, name, load);
    }

    private void assertReleasedBuildCannotJoin() {
        String server = current.node("n1").grpcAddress();
        String token = cli(currentLauncher, "n1").token(server);
        Operator newcomer = new Operator(
                List.of(releaseLauncher.toString()),
                Map.of(
                        "NEXUS_SEGMENTS", "4",
                        "NEXUS_PEER_ID", "n4",
                        "NEXUS_DATA_DIR", dir.resolve("n4").toString(),
                        "NEXUS_GRPC_ADDR", "127.0.0.1:" + (basePort + 30),
                        "NEXUS_HTTP_ADDR", "127.0.0.1:" + (basePort + 31),
                        "NEXUS_PEER_ADDR", "127.0.0.1:" + (basePort + 32),
                        "NEXUS_RAFT_ADDR", "127.0.0.1:" + (basePort + 33)));

        Operator.Typed result = newcomer.type("join", server, "--token", token);

        assertThat(result.exit()).as(result.text()).isEqualTo(ExitCode.REFUSED.code());
        assertThat(result.text()).contains("n4 supports only feature level 0");
    }

    private Operator cli(Path launcher, String node) {
        return new Operator(
                List.of(launcher.toString()),
                Map.of("NEXUS_SERVER", current.node(node).grpcAddress()));
    }
}
