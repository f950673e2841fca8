package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.ReadAt;
import io.nexus.api.client.gateway.Gateway;
import io.nexus.api.client.gateway.GatewaySettings;
import io.nexus.api.client.gateway.Holder;
import io.nexus.api.client.gateway.Reply;
import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseGatewayRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.Operator;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a node with leases of BNGs on the API, and then runs the Java client of the release against this build. */
class ApiUpgradeSystemTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String POOL = "homes";
    private static final String STATIC_IP = "10.0.0.50";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final Map<String, Allocation> before = new HashMap<>();
    private int basePort;
    private NodeProcess node;
    private NexusClient client;

    @AfterEach
    void stop() {
        if (client != null) {
            client.close();
        }
        if (node != null) {
            node.kill();
        }
    }

    @Test
    void leasesAndClientOfTheNewestRelease_workAfterTheUpgrade() throws IOException, URISyntaxException {
        Release release = Release.newest().get(0);
        startWithAPool(release);
        assertCurrentGatewayWorks();
        assertUpgradeKeepsLeasesAndClient(release);
    }

    /** Feature level 3 is the last one whose leases have no claims. */
    @Tag("release")
    @Test
    void leasesAndClientOfLevel3_workAfterTheUpgrade() throws IOException, URISyntaxException {
        Release release = Release.atLevel(3);
        startWithAPool(release);
        assertUpgradeKeepsLeasesAndClient(release);
    }

    private void startWithAPool(Release release) throws IOException {
        basePort = FreePorts.base();
        start(release.launcher());
        new Operator(List.of(release.launcher().toString()), Map.of("NEXUS_SERVER", node.grpcAddress()))
                .succeed("pool", "create", POOL, "--cidr", "10.0.0.0/24", "--ttl", "3600");
    }

    private void assertUpgradeKeepsLeasesAndClient(Release release) throws URISyntaxException {
        client.allocate(request("static", "").toBuilder()
                        .setIp(STATIC_IP)
                        .setAllocType(AllocType.ALLOC_TYPE_PERMANENT)
                        .build())
                .join();
        for (String subscriber : List.of("renewed", "moved", "released", "reclaimed", "static")) {
            before.put(
                    subscriber,
                    client.allocate(request(subscriber, "bng-1")).join().getAllocation());
        }

        client.close();
        assertThat(node.stop()).isTrue();
        start(Path.of(System.getProperty("nexus.launcher")));
        Operator.inThisJvm(Map.of("NEXUS_SERVER", node.grpcAddress())).succeed("upgrade", "finalize");

        before.forEach((subscriber, lease) -> assertThat(leases(subscriber)).containsExactly(lease));
        assertEarlierLeasesWork();
        assertReleasedGatewayWorks(release);
    }

    private void assertCurrentGatewayWorks() {
        GatewaySettings settings = GatewaySettings.of(List.of(POOL))
                .withRetryEvery(Duration.ofMillis(100))
                .withPatience(TIMEOUT);
        Holder bob = Holder.of("bob", POOL);
        ReleaseRequest release = ReleaseRequest.newBuilder()
                .setSubscriberId("bob")
                .setPoolId(POOL)
                .build();
        try (Gateway first = new Gateway(client, settings, "bng-1");
                Gateway second = new Gateway(client, settings, "bng-2")) {
            await().atMost(TIMEOUT).until(() -> first.isCurrent() && second.isCurrent());
            first.allocate(request("bob", "")).join();
            CompletableFuture<Void> earlier = first.keep(bob, 0);
            second.allocate(request("bob", "")).join();
            CompletableFuture<Void> newer = second.keep(bob, 0);
            assertThat(earlier).as("the move").succeedsWithin(TIMEOUT);
            assertThat(first.release(release).join()).isInstanceOf(Reply.Refused.class);
            assertThat(newer).isNotDone();

            CompletableFuture<Void> standby = first.keep(bob, 0);
            assertThat(newer).as("the takeover").succeedsWithin(TIMEOUT);
            assertThat(standby).isNotDone();
            first.release(release).join();
            await().atMost(TIMEOUT).until(() -> leases("bob").isEmpty());
        }
    }

    private void assertEarlierLeasesWork() {
        assertThat(client.renew(renewal("renewed").build())
                        .join()
                        .getAllocation()
                        .getGeneration())
                .isEqualTo(before.get("renewed").getGeneration());

        Allocation moved = client.allocate(request("moved", "bng-2")).join().getAllocation();
        assertThat(moved.getIp()).isEqualTo(before.get("moved").getIp());
        assertThat(client.blocking().renew(renewal("moved").build())).isInstanceOf(Outcome.Rejected.class);
        assertThat(client.blocking().release(release("moved"))).isInstanceOf(Outcome.Rejected.class);
        assertThat(leases("moved")).containsExactly(moved);

        client.release(release("released")).join();
        assertThat(leases("released")).isEmpty();

        client.release(release("static")).join();
        assertThat(leases("static")).extracting(Allocation::getIp).containsExactly(STATIC_IP);

        client.bulk()
                .releaseGateway(
                        ReleaseGatewayRequest.newBuilder().setGatewayId("bng-1").build())
                .join();
        assertThat(leases("reclaimed")).isEmpty();
        client.renew(renewal("reclaimed").setInUse(before.get("reclaimed")).build())
                .join();
        assertThat(leases("reclaimed"))
                .extracting(Allocation::getIp)
                .containsExactly(before.get("reclaimed").getIp());
    }

    private void assertReleasedGatewayWorks(Release release) throws URISyntaxException {
        Path testClasses = Path.of(
                getClass().getProtectionDomain().getCodeSource().getLocation().toURI());
        List<String> java = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                release.launcher().getParent().resolveSibling("lib") + "/*" + File.pathSeparator + testClasses);

        assertThat(new Operator(java, Map.of()).succeed(ReleasedGatewayProcess.class.getName(), node.grpcAddress()))
                .contains(
                        "the move keeps the address: true",
                        "the earlier session releases: false",
                        "the newer session is lost: false",
                        "the newer session releases: true",
                        "the static customer releases: true",
                        "the redial gets: " + STATIC_IP,
                        "the redial is cached: true");
    }

    private void start(Path launcher) {
        LocalCluster cluster = new LocalCluster(
                1, dir, basePort, launcher, index -> Map.of("NEXUS_SEGMENTS", "1", "NEXUS_COMPILER", "quick"));
        node = cluster.node("n1");
        cluster.start();
        cluster.awaitReady(TIMEOUT, text -> {});
        client = new NexusClient(List.of(node.grpcAddress()), TIMEOUT);
    }

    private List<Allocation> leases(String subscriber) {
        return client.lookupBySubscriber(subscriber, ReadAt.OWNER).join().getAllocationsList();
    }

    private static AllocateRequest request(String subscriber, String bng) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(POOL)
                .setGatewayId(bng)
                .build();
    }

    private RenewRequest.Builder renewal(String subscriber) {
        return RenewRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(POOL)
                .setGeneration(before.get(subscriber).getGeneration());
    }

    private ReleaseRequest release(String subscriber) {
        return ReleaseRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(POOL)
                .setGeneration(before.get(subscriber).getGeneration())
                .setGatewayId("bng-1")
                .build();
    }
}
