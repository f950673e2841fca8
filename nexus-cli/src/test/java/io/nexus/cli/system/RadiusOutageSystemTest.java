package io.nexus.cli.system;

import static io.nexus.cli.system.RadiusLine.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RenewRequest;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.RadiusLab.Pool;
import io.nexus.cli.system.lab.Operator;
import io.nexus.cli.system.lab.SharedClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stops three nodes for longer than the lease time, while the sessions behind a real FreeRADIUS stay up. The cluster begins
 * on a release, so that some sessions also pass through an upgrade. The wall clock of the nodes
 * and of FreeRADIUS steps forward during the outage, and each test uses its own pool afterwards.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RadiusOutageSystemTest {
    private static final Duration READY = Duration.ofMinutes(2);
    private static final int LEASE_SECONDS = 600;
    /** Longer than the lease and the hold that follows it. */
    private static final Duration OUTAGE = Duration.ofHours(3);

    private static final String API_SUBSCRIBER = "api-subscriber";

    private LocalCluster released;
    private LocalCluster current;
    private RadiusLab lab;
    private Sessions fromTheRelease;
    private Sessions fromThisBuild;
    private String apiPool;
    private String apiAddress;
    private long outageEndSeconds;

    private record Sessions(Pool pool, List<RadiusLine> lines) {}

    @BeforeAll
    void openSessionsAndStopTheCluster(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        RadiusServer.requireInstalled();
        SharedClock clock = new SharedClock(dir.resolve("clock"));
        Map<String, String> environment = new HashMap<>(clock.environment());
        environment.put("NEXUS_SEGMENTS", "2");
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        int basePort = FreePorts.base();
        released = new LocalCluster(3, dir, basePort, release().launcher(), environment);
        current = new LocalCluster(3, dir, basePort, launcher, environment);
        released.start();
        List<String> nodes =
                current.nodes().stream().map(NodeProcess::httpAddress).toList();
        lab = new RadiusLab(
                current,
                new RadiusServer(
                        dir.resolve("radius"),
                        RadiusServer.SHIPPED,
                        nodes,
                        "",
                        Map.of(),
                        text -> text,
                        clock.environment()));
        released.awaitReady(READY, text -> {});
        fromTheRelease = openSessions();

        assertThat(released.stop()).isTrue();
        start();
        new Operator(
                        List.of(launcher.toString()),
                        Map.of("NEXUS_SERVER", current.servers().get(0)))
                .succeed("upgrade", "finalize");
        fromThisBuild = openSessions();
        apiPool = lab.create(
                PoolSpec.newBuilder().setId("api").setCidr("10.7.0.0/30").setDefaultTtlSeconds(LEASE_SECONDS));
        apiAddress = lab.nexus()
                .allocate(AllocateRequest.newBuilder()
                        .setPoolId(apiPool)
                        .setSubscriberId(API_SUBSCRIBER)
                        .build())
                .join()
                .getAllocation()
                .getIp();

        current.nodes().forEach(NodeProcess::kill);
        clock.jump(OUTAGE);
        outageEndSeconds = Instant.now().plus(OUTAGE).getEpochSecond();
        start();
    }

    /** Returns the release on which the cluster begins. */
    Release release() {
        return Release.newest().get(0);
    }

    private void start() {
        current.start();
        current.awaitReady(READY, text -> {});
        lab.awaitLeaders();
    }

    /** Opens three sessions in a pool of five addresses. One BNG has sent an Interim-Update, and one echoes no Class. */
    private Sessions openSessions() {
        Pool pool = lab.pool(PoolSpec.newBuilder().setDefaultTtlSeconds(LEASE_SECONDS));
        return new Sessions(
                pool,
                List.of(
                        pool.line(pool.user("ann"), 1).up().interim(),
                        pool.line(pool.user("bob"), 1).up(),
                        pool.line(pool.user("cy"), 2).up(false)));
    }

    @AfterAll
    void stop() {
        Stream.of(released, current)
                .filter(cluster -> cluster != null)
                .forEach(cluster -> cluster.nodes().forEach(NodeProcess::kill));
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void sessions_keepTheirAddresses_untilTheirStop() {
        assertKeptUntilTheirStop(fromThisBuild);
    }

    @Test
    void sessionsFromBeforeTheUpgrade_keepTheirAddresses_untilTheirStop() {
        assertKeptUntilTheirStop(fromTheRelease);
    }

    @Test
    void apiLeaseThatRanOutMeanwhile_canBeRenewed() {
        assertThat(lab.line("newcomer")
                        .with(RadiusLine.POOLS, apiPool)
                        .request()
                        .code())
                .isEqualTo("Access-Reject");

        lab.nexus()
                .renew(RenewRequest.newBuilder()
                        .setPoolId(apiPool)
                        .setSubscriberId(API_SUBSCRIBER)
                        .build())
                .join();

        assertThat(lab.lease(apiAddress).getSubscriberId()).isEqualTo(API_SUBSCRIBER);
    }

    private void assertKeptUntilTheirStop(Sessions sessions) {
        RadiusLine[] online = sessions.lines.toArray(RadiusLine[]::new);
        sessions.pool.assertUsedOnlyBy(online);

        for (RadiusLine line : online) {
            // A node that has just started may acknowledge the report before its commit.
            await().atMost(READY).untilAsserted(() -> {
                line.interim();
                assertThat(lab.leasesOf(line.get(USER))).containsExactly(lab.lease(line.address()));
                assertThat(lab.lease(line.address()).getLastRenewed())
                        .as("the renewal, by a lease clock that has passed the outage")
                        .isGreaterThanOrEqualTo(outageEndSeconds);
            });
        }
        sessions.pool.assertUsedOnlyBy(online);

        sessions.lines.forEach(RadiusLine::stop);
        sessions.pool.assertUsedOnlyBy();
    }
}
