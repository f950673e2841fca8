package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocType;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.radius.session.WatchedSessionRecords;
import io.nexus.server.service.AllocationRequests;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService.View;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A session reports every 20 minutes, and has then received as many octets as it has lasted seconds. */
final class SessionCountersTest {
    private static final long INTERVAL_SECONDS = 1_200;

    private final RadiusNode node = new RadiusNode();
    private final LocalCluster cluster = node.cluster;
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private final RadiusAccounting accounting = new RadiusAccounting(
            cluster.allocations.lineLeases(),
            cluster.lookupService,
            cluster.pools,
            new RadiusSessions(cluster.records, this::now, isWatched::get),
            this::now,
            cluster.radiusCounters,
            node.dropped);
    private long seconds;
    private View started;

    @BeforeEach
    void start() {
        node.createPool("a", "10.0.0.0/24", 3 * INTERVAL_SECONDS);
        report("Start", "s1", 10);
        started = record();
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void routineUpdate_writesNoRecord_butEveryReadHasItsCounters() {
        update();
        update();

        assertThat(record().version()).isEqualTo(started.version());
        assertThat(record().fields())
                .containsEntry("input_octets", 2_400L)
                .containsEntry("last_seen_at", now().getEpochSecond())
                .doesNotContainKey("output_octets");
        assertThat(cluster.records
                        .list(RecordKind.SESSION, "", "", 0, LocalCluster.deadline())
                        .join()
                        .views())
                .containsExactly(record());
    }

    @Test
    void update_repairsARecordThatAnotherSessionOfTheUserHasReplaced() {
        update();
        report("Start", "s2", 11);
        report("Stop", "s2", 11);

        update();

        assertThat(record().fields())
                .containsEntry("session_id", "s1")
                .containsEntry("state", "active")
                .containsEntry("input_octets", 2_400L);
    }

    @Test
    void update_repairsADeletedRecord() {
        cluster.records
                .delete(RecordKind.SESSION, "ann@ISP.example", "", LocalCluster.deadline())
                .join();

        update();

        assertThat(record().fields()).containsEntry("input_octets", 1_200L);
    }

    @Test
    void clientsWrite_isNotHiddenByOlderCounters() {
        update();

        cluster.records
                .put(RecordKind.SESSION, "ann@ISP.example", started.fields(), "", LocalCluster.deadline())
                .join();

        assertThat(record().fields()).isEqualTo(started.fields());
    }

    @Test
    void update_isNotHiddenByAClientsWriteOfTheSameSecond() {
        cluster.passSeconds(INTERVAL_SECONDS);
        seconds += INTERVAL_SECONDS;
        cluster.records
                .put(RecordKind.SESSION, "ann@ISP.example", started.fields(), "", LocalCluster.deadline())
                .join();

        report("Interim-Update", "s1", 10);

        assertThat(record().fields()).containsEntry("input_octets", 1_200L);
    }

    @Test
    void update_isNotHiddenByAVersionFromAClockThatWasAhead() {
        long dayMillis = 86_400_000;
        cluster.clockMillis.addAndGet(dayMillis);
        cluster.records
                .put(RecordKind.SESSION, "other", started.fields(), "", LocalCluster.deadline())
                .join();
        cluster.clockMillis.addAndGet(-dayMillis);
        cluster.records
                .put(RecordKind.SESSION, "ann@ISP.example", started.fields(), "", LocalCluster.deadline())
                .join();

        update();

        assertThat(record().fields()).containsEntry("input_octets", 1_200L);
    }

    @Test
    void counters_outlastTheSessionOfAPermanentLease() {
        report("Stop", "s1", 10);
        cluster.allocations
                .allocate(
                        AllocationRequests.allocate("ann@isp.example", "a")
                                .setIp("10.0.0.12")
                                .setAllocType(AllocType.ALLOC_TYPE_PERMANENT)
                                .build(),
                        LocalCluster.deadline())
                .join();
        cluster.passSeconds(30 * 86_400);
        report("Start", "s2", 12);
        for (int i = 0; i < 3; i++) {
            cluster.passSeconds(INTERVAL_SECONDS);
            seconds += INTERVAL_SECONDS;
            report("Interim-Update", "s2", 12);
            assertThat(record().fields()).containsEntry("input_octets", seconds);
        }
        cluster.passSeconds(60);

        report("Accounting-On", "0", 12);

        assertThat(record().fields()).containsEntry("input_octets", 3_600L);
    }

    @Test
    void firstWatcher_getsTheUnwrittenCounters_andThenEveryUpdateIsWritten() {
        update();
        isWatched.set(true);
        try (WatchedSessionRecords watched =
                new WatchedSessionRecords(cluster.records, cluster.contexts, isWatched::get, () -> true)) {
            for (int round = 0; round < 5; round++) {
                assertThat(record().isJoined()).isTrue();
                watched.runRound();
            }
        }
        assertThat(record().isJoined()).isFalse();
        assertThat(record().fields()).containsEntry("input_octets", 1_200L);

        update();

        assertThat(record().isJoined()).isFalse();
        assertThat(record().fields()).containsEntry("input_octets", 2_400L);
    }

    private Instant now() {
        return Instant.ofEpochMilli(cluster.clockMillis.get());
    }

    private View record() {
        return cluster.records
                .get(RecordKind.SESSION, "ann@ISP.example", LocalCluster.deadline())
                .join();
    }

    private void update() {
        cluster.passSeconds(INTERVAL_SECONDS);
        seconds += INTERVAL_SECONDS;
        report("Interim-Update", "s1", 10);
    }

    private void report(String type, String session, int host) {
        List<String> age = List.of(Long.toString(type.equals("Interim-Update") ? seconds : 0));
        Map<String, List<String>> attributes = Map.of(
                "Acct-Status-Type", List.of(type),
                "Acct-Session-Id", List.of(session),
                "Acct-Session-Time", age,
                "Acct-Input-Octets", age,
                "Calling-Station-Id", List.of("02-00-00-00-00-" + host),
                "Framed-IP-Address", List.of("10.0.0." + host));
        accounting
                .report(new RadiusPacket(attributes, "ann@ISP.example", "bng", 0), "", LocalCluster.deadline())
                .join();
    }
}
