package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.advice.FollowsAdvice;
import io.nexus.cli.advice.OperatorShell;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The current code continues from the state in which {@link IncidentWorkload} left a release. */
class ReleasedIncidentsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_3)
    @FollowsAdvice("CollisionAlerts: pool dismiss-collisions")
    void incidents_outlastTheUpgrade(Fixtures release, @TempDir Path work) throws Exception {
        Archive.unpack(release.incidentArchive(), work);
        IncidentFiles files = new IncidentFiles(work);
        try (EmbeddedNode node = EmbeddedNode.single(files.data())) {
            Caller caller = node.caller();
            caller.require("nexus upgrade finalize");
            assertRestartEndsOnlyTheLeasesOfItsBng(caller);
            assertCollisionCanBeDismissed(caller);
            if (release.hasInterruptedSplit()) {
                assertImportCompletesTheSplit(caller, files);
            }
            assertClockStepHasEndedNoLease(caller);
            if (release.hasLevel5()) {
                assertPoolStillWaitsForLostLeases(caller);
            }
            caller.require("nexus verify");
        }
    }

    private static void assertRestartEndsOnlyTheLeasesOfItsBng(Caller caller) throws Exception {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(caller.require("GET /api/v1/allocations?pool_id=restarted"))
                        .contains("user4@")
                        .doesNotContain("user1@", "user2@", "user3@"));
        assertThat(caller.require("GET /api/v1/explain?ip=100.66.0.2")).contains("RESTART");
    }

    private static void assertCollisionCanBeDismissed(Caller caller) throws Exception {
        assertThat(caller.require("GET /api/v1/alerts")).contains("ADDRESS_COLLISION", "allocation of ann", "bob held");
        OperatorShell nexus =
                new OperatorShell(caller.ports().grpc(), caller.ports().http());

        assertThat(nexus.follow(nexus.alert("ADDRESS_COLLISION", "100.65.0.0"), "pool dismiss-collisions"))
                .contains("dismissed 1 ");

        await().atMost(TIMEOUT).until(() -> nexus.alert("ADDRESS_COLLISION", "100.65.0.0"), String::isEmpty);
        assertThat(caller.require("GET /lookup?subscriber_id=bob")).contains("100.65.0.0");
        assertThat(caller.require("nexus allocate newcomer --pool collided")).doesNotContain("100.65.0.0");
    }

    private static void assertImportCompletesTheSplit(Caller caller, IncidentFiles files) throws Exception {
        assertThat(caller.require("GET /api/v1/allocations")).doesNotContain("10.1.0.");

        files.importFile(caller, files.ranges());

        assertThat(caller.require("GET /lookup?subscriber_id=kim")).contains("10.1.0.2", "pool-10-1-0-0-1");
        assertThat(caller.require("GET /lookup?subscriber_id=lee")).contains("10.1.0.9", "pool-10-1-0-0-2");
        assertThat(caller.require("GET /api/v1/pools/pool-10-1-0-0-2/reservations"))
                .contains("lee", "file_allocation");
        assertThat(caller.require("GET /api/v1/groups/imported")).contains("pool-10-1-0-0-1", "pool-10-1-0-0-2");
        assertThat(caller.require("GET /api/v1/pools")).doesNotContain("nexus-import-split", "import.closed");
    }

    private static void assertPoolStillWaitsForLostLeases(Caller caller) throws Exception {
        assertThat(caller.send("POST /allocate {\"subscriber_id\":\"new\",\"pool_id\":\"outlasting\"}")
                        .body())
                .contains("SEGMENT_RECOVERING");
    }

    /** The lease had one day left when the log's time stepped by ten days. */
    private static void assertClockStepHasEndedNoLease(Caller caller) throws Exception {
        assertThat(caller.require("POST /renew {\"subscriber_id\":\"sam\",\"pool_id\":\"stepped\"}"))
                .contains("100.64.0.0");
    }
}
