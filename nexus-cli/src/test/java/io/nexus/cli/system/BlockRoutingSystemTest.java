package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nexus.api.v1.BindBlockRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseBlocksRequest;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.SharedClock;
import io.nexus.cli.system.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs two BNGs and a core router as BIRD instances in network namespaces, with the files of {@code conf/routing}. The
 * logins and the script reach one secured node on loopback.
 */
class BlockRoutingSystemTest {
    private static final String CORE = """
            router id 192.0.2.254;
            protocol device {}
            protocol kernel { ipv4 { export all; }; }
            protocol kernel { ipv6 { export all; }; }
            template bgp bng { local as 65000; connect delay time 1; connect retry time 1; }
            """ + BirdBng.corePeering(1) + BirdBng.corePeering(2);
    private static final String CLIENTS = """
            - name: bngs
              networks: [127.0.0.0/8]
              secret_file: secret
              mode: proxy
              upstreams: ["%s"]
              pools: ["{Called-Station-Id}"]
              unsigned: [upstreams]
            """;
    private static final String STATIC_ADDRESS = "100.64.3.250";
    private static final String FIRST_BLOCK = "100.64.0.0/24";
    private static final String SECOND_BLOCK = "100.64.1.0/24";
    /** Nothing listens on this port of loopback. */
    private static final String DEAD_NODE = "https://127.0.0.1:1";

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<BirdBng> running = new ArrayList<>();
    private SharedClock clock;
    private RadiusNodes nodes;
    private RadiusLab lab;
    private Radclient radclient;
    private BirdRouter core;
    private BirdBng first;
    private BirdBng second;
    private String nodeUrls;

    @BeforeEach
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        assumeTrue(Shell.attempt("unshare", "--net", "ip", "link").isEmpty(), "needs root and iproute2");
        assumeTrue(
                (Daemon.executable("bird").isPresent()
                                && Daemon.executable("curl").isPresent())
                        || Boolean.getBoolean("nexus.tools.required"),
                "needs the packages bird2 and curl");
        Daemon.requireInstalled("freeradius", "radclient", "openssl");
        clock = new SharedClock(dir.resolve("clock"));
        core = closeLater(new BirdRouter(dir.resolve("core"), CORE));
        first = closeLater(new BirdBng(dir, 1, core));
        second = closeLater(new BirdBng(dir, 2, core));
        running.addAll(List.of(first, second));
        running.forEach(BirdBng::connectToCore);

        AaaServer aaa = closeLater(new AaaServer(
                dir.resolve("aaa"),
                SelfSignedCertificate.create(dir),
                "static-0\n\tFramed-IP-Address = " + STATIC_ADDRESS + "\n"));
        nodes = closeLater(new RadiusNodes(dir, 1, CLIENTS.formatted(aaa.address()), clock.environment()));
        nodes.start();
        radclient = nodes.client(0, "127.0.0.1");
        lab = closeLater(new RadiusLab(nodes.cluster(), radclient));
        lab.create(pool("homes", "100.64.0.0/20", 24).setAllAddresses(true));
        lab.create(pool("small", "100.64.16.0/26", 28).setAllAddresses(true));
        lab.create(pool("homes6", "2001:db8:100::/44", 48).setPrefixLength(56));

        NodeProcess node = nodes.cluster().nodes().get(0);
        String key = nodes.operator()
                .createKey("routes", "--role", "bng")
                .lines()
                .filter(line -> line.matches("\\S+"))
                .findFirst()
                .orElseThrow();
        Path keyFile = Files.writeString(dir.resolve("api.key"), key + "\n");
        nodeUrls = DEAD_NODE + " https://" + node.httpAddress();
        for (BirdBng bng : running) {
            bng.script().set("NEXUS_URLS", nodeUrls);
            bng.script().set("NEXUS_API_KEY_FILE", keyFile);
            bng.script()
                    .set(
                            "NEXUS_CA_FILE",
                            Objects.requireNonNull(node.security()).caFile());
            bng.awaitPeering();
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void everySession_isRoutedToItsBng_andNoBlockHasTwoBngs() throws IOException {
        loginsAreAggregated();
        subscribersMoveWithTheirAddresses();
        staticAddressLiesInAForeignBlock();
        poolFillsUp();
        blockIsReleased();
        bngLosesNexus();
        releasedBlocksAreBoundToTheOtherBng();
        bngFails();
    }

    private void loginsAreAggregated() throws IOException {
        first.addSessions(login(first, "homes", "moving", 100));
        first.addSessions(login(first, "homes", "east", 900));
        second.addSessions(login(second, "homes", "west", 1_000));
        refreshAndAssertRouting();
        eventually(() ->
                assertThat(first.announced().size() + second.announced().size()).isLessThanOrEqualTo(10));

        first.addSessions(login(first, "homes6", "moving6", 20));
        second.addSessions(login(second, "homes6", "west6", 20));
        refreshAndAssertRouting();
        eventually(() -> running.forEach(bng -> assertThat(bng.announced())
                .filteredOn(prefix -> prefix.contains(":"))
                .singleElement()
                .asString()
                .endsWith("/48")));
    }

    /** The first BNG keeps its blocks, so it needs the second one's host routes. */
    private void subscribersMoveWithTheirAddresses() throws IOException {
        List<String> moved = new ArrayList<>(login(second, "homes", "moving", 100));
        moved.addAll(login(second, "homes6", "moving6", 20));
        assertThat(first.sessions()).containsAll(moved);
        first.removeSessions(moved);
        second.addSessions(moved);
        refreshAndAssertRouting();
        assertThat(second.announced()).containsAll(moved);
    }

    private void staticAddressLiesInAForeignBlock() throws IOException {
        assertThat(first.announcedBlocks()).contains("100.64.3.0/24");
        assertThat(login(second, "homes", "static", 1)).containsExactly(STATIC_ADDRESS + "/32");
        second.addPeerSession(STATIC_ADDRESS + "/32");
        refreshAndAssertRouting();
    }

    /** The second BNG binds three of the four blocks, and then takes the 13 free addresses of the first one's block. */
    private void poolFillsUp() throws IOException {
        first.addSessions(login(first, "small", "few", 3));
        second.addSessions(login(second, "small", "many", 61));
        assertThat(line(second, "small", "late").request().isAccept()).isFalse();
        refreshAndAssertRouting();
        eventually(() -> assertThat(second.announced())
                .filteredOn(prefix -> prefix.startsWith("100.64.16."))
                .hasSize(3 + 13));
    }

    private void blockIsReleased() throws IOException {
        assertThat(first.announcedBlocks()).contains(FIRST_BLOCK);
        release(FIRST_BLOCK);
        assertThatThrownBy(() -> bind(FIRST_BLOCK, second)).hasMessageContaining("may still announce");
        first.refreshBlocks();
        eventually(() -> assertThat(first.announcedBlocks()).doesNotContain(FIRST_BLOCK));
        refreshAndAssertRouting();
    }

    /** The first BNG does not learn that another of its blocks is released. */
    private void bngLosesNexus() throws IOException {
        first.script().set("NEXUS_URLS", DEAD_NODE);
        release(SECOND_BLOCK);
        assertThat(first.script().run().exitCode()).isOne();
        second.refreshBlocks();
        assertRouting();
        assertThat(first.announcedBlocks()).contains(SECOND_BLOCK);

        first.script().ageList(Duration.ofMinutes(15));
        assertThat(first.script().run().exitCode()).isOne();
        eventually(() -> assertThat(first.announced()).isEqualTo(first.sessions()));
        assertRouting();
    }

    /** A single node takes its lease clock from the wall clock when it starts. */
    private void releasedBlocksAreBoundToTheOtherBng() throws IOException {
        nodes.cluster().nodes().forEach(NodeProcess::kill);
        clock.jump(Duration.ofMinutes(61));
        nodes.start();
        lab.awaitLeaders();
        bind(FIRST_BLOCK, second);
        bind(SECOND_BLOCK, second);
        second.refreshBlocks();
        eventually(() -> assertThat(second.announcedBlocks()).contains(FIRST_BLOCK, SECOND_BLOCK));
        assertRouting();

        first.script().set("NEXUS_URLS", nodeUrls);
        first.refreshBlocks();
        eventually(() -> assertThat(first.announcedBlocks()).contains("100.64.2.0/24"));
        assertRouting();
    }

    private void bngFails() throws IOException {
        first.close();
        running.remove(first);
        List<String> moved = login(second, "homes", "east", 900);
        assertThat(first.sessions()).containsAll(moved);
        second.addSessions(moved);
        refreshAndAssertRouting();
    }

    private void refreshAndAssertRouting() throws IOException {
        for (BirdBng bng : running) {
            bng.refreshBlocks();
        }
        assertRouting();
    }

    /** Waits until the kernel of every router forwards every session's traffic towards that session's BNG. */
    private void assertRouting() {
        assertNoBlockHasTwoBngs();
        eventually(() -> {
            for (BirdBng owner : running) {
                Set<String> sessions = owner.sessions();
                assertForwards(core, sessions, owner.name());
                for (BirdBng bng : running) {
                    assertForwards(bng.router(), sessions, bng == owner ? BirdBng.SESSION_INTERFACE : BirdBng.UPLINK);
                }
            }
        });
        assertNoBlockHasTwoBngs();
    }

    private void assertNoBlockHasTwoBngs() {
        assertThat(first.announcedBlocks()).noneMatch(second.announcedBlocks()::contains);
    }

    private static void assertForwards(BirdRouter router, Set<String> sessions, String to) {
        assertThat(Collections.frequency(router.interfacesTowards(sessions), to))
                .as("sessions that are routed to %s", to)
                .isEqualTo(sessions.size());
    }

    /** {@code ip route get} fails while a route is missing, so exceptions are retried too. */
    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(90)).ignoreExceptions().untilAsserted(assertion);
    }

    /** Logs in the users {@code NAME-0}, {@code NAME-1} and so on, and returns their prefixes. */
    private List<String> login(BirdBng bng, String pool, String name, int count) throws IOException {
        List<RadiusLine> lines = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            lines.add(line(bng, pool, name + "-" + i));
        }
        List<RadiusAnswer> answers = Radclient.awaitAnswers(radclient.startLogins(lines, 500), count);
        assertThat(answers).allMatch(RadiusAnswer::isAccept);
        return answers.stream()
                .map(RadiusAnswer::attributes)
                .map(reply -> reply.getOrDefault(RadiusLine.PREFIX, reply.get(RadiusLine.ADDRESS) + "/32"))
                .toList();
    }

    /** The circuit id lets a subscriber keep its lease at another BNG. */
    private RadiusLine line(BirdBng bng, String pool, String user) {
        return new RadiusLine(
                radclient,
                Map.of(
                        RadiusLine.USER,
                        user,
                        RadiusLine.SESSION,
                        bng.name() + "-" + user,
                        RadiusLine.NAS_NAME,
                        bng.name(),
                        RadiusLine.POOLS,
                        pool,
                        "ADSL-Agent-Circuit-Id",
                        "circuit-" + user));
    }

    private void bind(String block, BirdBng bng) {
        lab.nexus()
                .blocks()
                .bind(BindBlockRequest.newBuilder()
                        .setPoolId("homes")
                        .setPrefix(block)
                        .setGatewayId(bng.name())
                        .build())
                .join();
    }

    private void release(String block) {
        lab.nexus()
                .blocks()
                .release(ReleaseBlocksRequest.newBuilder()
                        .setPoolId("homes")
                        .setPrefix(block)
                        .build())
                .join();
    }

    private static PoolSpec.Builder pool(String id, String cidr, int blockLength) {
        return PoolSpec.newBuilder()
                .setId(id)
                .setCidr(cidr)
                .setBlockLength(blockLength)
                .setDefaultTtlSeconds(86_400);
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }
}
