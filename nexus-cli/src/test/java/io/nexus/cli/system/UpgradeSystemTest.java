package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.advice.FollowsAdvice;
import io.nexus.cli.advice.OperatorShell;
import io.nexus.cli.advice.OtherIsp;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.LocalSecurity;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.Operator;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades three nodes one at a time from the newest release to this build, with certificates and keys that the release
 * created. The load comes from the Java client, from RADIUS over HTTPS and UDP, and from a BNG that synchronizes.
 * {@link FullRestartUpgradeSystemTest} upgrades from the older releases.
 */
class UpgradeSystemTest {
    private static final Duration READY = Duration.ofMinutes(2);
    private static final int SESSIONS_PER_STEP = 30;
    private static final int RADIUS_ROUNDS_PER_STEP = 9;
    private static final String SEGMENTS = "2";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final Path currentLauncher = Path.of(System.getProperty("nexus.launcher"));
    private Release release;
    private int basePort;

    // The same nodes, with the same ports, directories and pid files, started by either build.
    private LocalCluster released;
    private LocalCluster current;

    private LedgerLoad load;
    private final List<RadiusLoad> radiusLoads = new ArrayList<>();

    private LocalSecurity security;
    private UdpRadiusTransport udp;
    private SyncingBng syncing;

    @AfterEach
    void stop() {
        try {
            stopLoad();
        } finally {
            if (current != null) {
                current.nodes().forEach(NodeProcess::kill);
            }
            if (udp != null) {
                udp.close();
            }
        }
    }

    @ParameterizedTest
    @MethodSource(Release.NEWEST)
    void rollingUpgrade_withOneRollback_failsNoCallAndLosesNothing(Release from) throws IOException {
        udp = new UdpRadiusTransport(dir, 3, "udp");
        configure(from, 3);
        secureWithTheRelease();
        released.start();
        released.awaitReady(READY, text -> {});
        Operator oldCli = releasedCli("n3");
        startLoad(oldCli);
        printLongestCalls("the start of the load");

        upgrade("n1");
        assertFinalizeRefused("n2", "n3");
        changeCatalogueThrough("n1");
        assertEqualDigests();

        upgrade("n2");
        upgrade("n3");
        printLongestCalls("the upgrade of the three nodes");
        assertThat(LocalCluster.status(current.node("n1")).getWarningsList())
                .anyMatch(warning -> warning.contains("nexus upgrade finalize"));
        changeCatalogueThrough("n2");

        // After a crash, the released build must read a store and a log tail that this build wrote.
        current.node("n2").kill();
        start(released, "n2");
        assertFinalizeRefused("n2");
        assertEqualDigests();

        upgrade("n2");
        printLongestCalls("the crash and rollback of one node");
        assertThat(succeed("n2", "upgrade", "finalize")).contains("now at feature level " + FeatureLevel.HIGHEST);
        awaitLoad();
        printLongestCalls("finalizing");
        changeCatalogueThrough("n3");

        assertReleasedBuildRefuses("n3");
        stopLoad();

        assertThat(current.awaitConvergence(READY)).as("equal digests").isTrue();
        for (NodeProcess node : current.nodes()) {
            load.verifyOn(node.grpcAddress());
            assertBngLeases(node);
            assertThat(LocalCluster.status(node).getWarningsList()).noneMatch(warning -> warning.contains("upgrade"));
            // Repair would make the digests equal after a divergence, so the logs must show none.
            assertThat(Files.readString(node.log()))
                    .doesNotContain(
                            "copies differ", "not what its position says", "replicas differ", "not match its position");
        }
        assertThat(oldCli.succeed("allocate", "late", "--pool", "v4")).contains("10.0.");
        succeed("n1", "verify");
        assertReleasedBuildCannotJoin();
        System.out.printf("[upgrade from %s] %d sessions, no failed call%n", release, load.sessions());
    }

    @ParameterizedTest
    @MethodSource(Release.NEWEST)
    @FollowsAdvice("UpgradeService: remove")
    void bootstrap_withOneReleasedNode_staysAtTheLevelOfTheRelease_untilThatNodeIsRemoved(Release from, TestInfo test)
            throws IOException {
        configure(from, 3);
        current.node("n1").start();
        current.node("n3").start();
        released.node("n2").start();
        current.awaitReady(READY, text -> {});

        // The released node cannot tell that the upgrade is incomplete, so the command must ask another one.
        assertThat(succeed("n2", "upgrade", "status"))
                .contains("at feature level " + release.featureLevel(), "Node " + tooOld("n2"));

        OperatorShell nexus = new OperatorShell(
                current.node("n1").grpcAddress(), current.node("n1").httpAddress());
        OtherIsp otherIsp = new OtherIsp(nexus);
        released.node("n2").kill();
        // The removal is refused as long as the node counts as running.
        await().atMost(READY).until(() -> nexus.run("nexus status").text().contains("node n2 does not answer"));
        String refusal = nexus.refused("nexus upgrade finalize");

        nexus.follow(refusal, "remove");

        nexus.ok("nexus upgrade finalize");
        otherIsp.verifyServed(nexus);
        nexus.verifyFollowed(test);
    }

    private void configure(Release from, int nodes) throws IOException {
        release = from;
        basePort = FreePorts.base();
        released = new LocalCluster(nodes, dir, basePort, release.launcher(), this::settings);
        current = new LocalCluster(nodes, dir, basePort, currentLauncher, this::settings);
    }

    private Map<String, String> settings(int node) {
        Map<String, String> settings = new HashMap<>(udp == null ? Map.of() : udp.environment(node));
        settings.put("NEXUS_SEGMENTS", SEGMENTS);
        settings.put("NEXUS_COMPILER", "quick"); // No node lives long enough to gain from the C2 compiler.
        return settings;
    }

    private void secureWithTheRelease() {
        Path pki = dir.resolve("pki");
        new Operator(List.of(release.launcher().toString()), Map.of())
                .succeed(
                        "init",
                        "--dir=" + pki,
                        "--node=n1=127.0.0.1",
                        "--node=n2=127.0.0.1",
                        "--node=n3=127.0.0.1",
                        "--node=n4=127.0.0.1");
        released.secure(pki);
        security = current.secure(pki);
    }

    private void startLoad(Operator oldCli) {
        succeed("n1", "pool", "create", "v4", "--cidr", "10.0.0.0/16");
        succeed("n1", "pool", "create", "v6", "--cidr", "2001:db8::/32", "--prefix-length", "56");
        succeed("n1", "pool", "create", "a", "--cidr", "10.1.0.0/29");
        succeed("n1", "pool", "create", "b", "--cidr", "10.2.0.0/16");
        succeed("n1", "group", "create", "both", "a", "b");
        startSyncingBng(oldCli);
        succeed("n1", "pool", "create", "ppp", "--range", "10.3.0.10-10.3.99.9");
        String key = createKey(oldCli, "radius", "--role", "bng");
        radiusLoads.add(new RadiusLoad(
                "https",
                new HttpsRadiusTransport(
                        current.nodes().stream().map(NodeProcess::httpAddress).toList(),
                        "ppp",
                        ClientSecurity.tls(security.caFile()).withApiKey(key))));
        // This pool gives a freed address to the next login, so a lost lease soon doubles an address.
        succeed("n1", "pool", "create", "udp", "--cidr", "10.4.0.0/16", "--policy", "lowest", "--hold", "0");
        radiusLoads.add(new RadiusLoad("udp", udp));
        load = new LedgerLoad(
                current.servers(),
                List.of("v4", "v6", "both"),
                current.node("n1").clientSecurity());
        awaitLoad();
    }

    /** The key is limited to the pool, so both builds must derive the same tenant from it. */
    private void startSyncingBng(Operator oldCli) {
        String pool = SyncingBng.POOL;
        succeed("n1", "pool", "create", pool, "--cidr", "10.5.0.0/24", "--policy=lowest", "--hold=0", "--ttl=3600");
        String key = createKey(oldCli, "sync", "--role=bng", "--pool=" + pool, "--bng=" + SyncingBng.ID);
        syncing = new SyncingBng(
                current.servers(),
                ClientSecurity.tls(security.caFile()).withApiKey(key),
                words -> succeed("n1", words));
    }

    /** Returns the key once every node knows it. */
    private String createKey(Operator oldCli, String... arguments) {
        String key = oldCli.createKey(arguments)
                .lines()
                .filter(line -> line.startsWith("nxk_"))
                .findFirst()
                .orElseThrow();
        assertThat(current.awaitConvergence(READY)).as("equal digests").isTrue();
        return key;
    }

    private void awaitLoad() {
        syncing.runRound();
        load.awaitSessions(SESSIONS_PER_STEP);
        radiusLoads.forEach(radius -> radius.awaitRounds(RADIUS_ROUNDS_PER_STEP));
    }

    /** The times depend on the machine's load, so the test prints them and asserts only that no call fails. */
    private void printLongestCalls(String phase) {
        StringBuilder times = new StringBuilder("gRPC " + load.longestCall().takeMillis() + " ms");
        for (RadiusLoad radius : radiusLoads) {
            times.append(", RADIUS over %s %d ms"
                    .formatted(radius.name(), radius.longestCall().takeMillis()));
        }
        System.out.printf("[upgrade from %s] longest call during %s: %s%n", release, phase, times);
    }

    private void throttleLoad(boolean throttled) {
        load.setThrottled(throttled);
        radiusLoads.forEach(radius -> radius.setThrottled(throttled));
    }

    private void stopLoad() {
        radiusLoads.forEach(RadiusLoad::close);
        if (syncing != null) {
            syncing.close();
        }
        if (load != null) {
            load.close();
        }
    }

    private void upgrade(String name) {
        assertThat(current.node(name).stop()).as("%s stops in time", name).isTrue();
        start(current, name);
    }

    private void start(LocalCluster build, String name) {
        throttleLoad(true);
        build.node(name).start();
        build.awaitReady(build.node(name), READY);
        throttleLoad(false);
        awaitLoad();
    }

    /** Sends the command to an old node, which considers the cluster finalized. */
    private void assertFinalizeRefused(String... oldNodes) {
        Operator.Typed result = run(oldNodes[0], "upgrade", "finalize");

        assertThat(result.exit()).as(result.text()).isEqualTo(ExitCode.REFUSED.code());
        assertThat(result.text())
                .contains(
                        Stream.of(oldNodes).map(name -> "Node " + tooOld(name)).toList())
                .doesNotContain("Node n1");
    }

    private String tooOld(String name) {
        return name + " supports only feature level " + release.featureLevel();
    }

    private void changeCatalogueThrough(String name) {
        succeed(name, "pool", "create", "scratch", "--cidr", "10.9.0.0/24");
        succeed(name, "pool", "delete", "scratch");
        succeed(name, "isp", "set", "isp-" + name, "--realm", name + ".example", "--pool", "both");
    }

    /** Also checks the leases of the BNGs, because a session's next report or table would restore one that was lost. */
    private void assertEqualDigests() {
        Runnable check = () -> {
            assertThat(current.awaitConvergence(READY)).as("equal digests").isTrue();
            assertBngLeases(current.node("n1"));
        };
        for (RadiusLoad radius : radiusLoads) {
            Runnable inner = check;
            check = () -> radius.whilePaused(inner);
        }
        load.whilePaused(check);
    }

    private void assertBngLeases(NodeProcess node) {
        try (NexusClient client = new NexusClient(
                ClientSettings.only(List.of(node.grpcAddress()), READY).withSecurity(node.clientSecurity()))) {
            radiusLoads.forEach(radius -> radius.verifyOn(client));
            syncing.verifyOn(client);
        }
    }

    private void assertReleasedBuildRefuses(String name) {
        assertThat(current.node(name).stop()).isTrue();
        NodeProcess rolledBack = released.node(name);
        throttleLoad(true);
        rolledBack.start();
        assertThat(rolledBack.awaitExit(READY.toSeconds())).isTrue();
        assertThat(rolledBack.exitCode()).hasValue(ExitCode.USAGE.code());
        start(current, name);
    }

    private void assertReleasedBuildCannotJoin() throws IOException {
        String server = current.node("n1").grpcAddress();
        String token = new ObjectMapper()
                .readTree(succeed("n1", "token", "create", "-o", "json"))
                .required("token")
                .asText();
        Map<String, String> environment = new HashMap<>(Map.of(
                "NEXUS_SEGMENTS", SEGMENTS,
                "NEXUS_PEER_ID", "n4",
                "NEXUS_DATA_DIR", dir.resolve("n4").toString(),
                "NEXUS_GRPC_ADDR", "127.0.0.1:" + (basePort + 30),
                "NEXUS_HTTP_ADDR", "127.0.0.1:" + (basePort + 31),
                "NEXUS_PEER_ADDR", "127.0.0.1:" + (basePort + 32),
                "NEXUS_RAFT_ADDR", "127.0.0.1:" + (basePort + 33)));
        environment.putAll(security.environment("n4"));

        Operator.Typed result = new Operator(List.of(release.launcher().toString()), environment)
                .type("join", server, "--token", token);

        assertThat(result.exit()).as(result.text()).isEqualTo(ExitCode.REFUSED.code());
        assertThat(result.text()).contains(tooOld("n4"));
    }

    private String succeed(String node, String... words) {
        Operator.Typed result = run(node, words);
        assertThat(result.exit()).as("%s: %s", List.of(words), result.text()).isZero();
        return result.text();
    }

    /** Runs a command of this build in the test's JVM, because a process for each would take much of the test's time. */
    private Operator.Typed run(String node, String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("--server", current.node(node).grpcAddress(), "--timeout", "60"));
        if (security != null) {
            arguments.add("--profile=" + security.profileFile());
        }
        StringWriter text = new StringWriter();
        int exit = NexusCommand.commandLine(arguments.toArray(String[]::new))
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(arguments.toArray(String[]::new));
        return new Operator.Typed(exit, text.toString());
    }

    private Operator releasedCli(String node) {
        Map<String, String> environment = Map.of(
                "NEXUS_SERVER",
                current.node(node).grpcAddress(),
                "NEXUS_PROFILE",
                security.profileFile().toString());
        return new Operator(List.of(release.launcher().toString()), environment);
    }
}
