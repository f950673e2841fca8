package io.nexus.server.rules.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.TablePage;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.rules.claims.ClaimFixture;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how the sync service sends a call to several segments, and combines their answers into one response. */
final class SyncSegmentsTest {
    private final ClaimFixture node = new ClaimFixture();
    private final SyncCaller bng = new SyncCaller(node.cluster, "bng-1", "first");

    @BeforeEach
    void start() {
        node.create(ClaimFixture.Layout.GROUP_ELSEWHERE);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void table_isWantedIfAnyOneSegmentWantsIt() {
        assertThat(segments()).hasSize(2);
        for (int segment : segments()) {
            assertThat(bng.list().getTableWanted()).isFalse();
            node.pass(1);
            node.cluster
                    .router
                    .submit(segment, 77, new SyncCommand.RequestTable("bng-1", 0), LocalCluster.deadlineNanos())
                    .join();

            assertThat(bng.call().getTableWanted()).as("segment %d", segment).isTrue();
        }
    }

    @Test
    void segmentWithoutALeader_doesNotFailTheCall() {
        node.cluster.router.leaderless(node.entry().segment(), true);

        assertThat(bng.call().getTableWanted()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"OVERLOADED, OVERLOADED", "OUTCOME_UNKNOWN, OUTCOME_UNKNOWN", "NO_LEADER, OK"})
    void pageThatOneSegmentMisses_hasToBeRetried_unlessThatSegmentHasNoLeader(Reason failure, String expected) {
        TablePage.Builder page = bng.newTable().setLast(true);
        AtomicBoolean isFirstSegment = new AtomicBoolean(true);
        node.cluster.router.fail(
                command -> command instanceof SyncCommand.Call && isFirstSegment.getAndSet(false), failure);

        assertThat(ClaimFixture.result(() -> bng.send(page))).isEqualTo(expected);
    }

    /** A subscriber gets one lease in a pool, so Nexus has to ask about each further address that a table lists for it. */
    @Test
    void questionsOfAllSegments_areJoinedUpToTheLimit() {
        Map<Integer, List<Allocation>> bySegment = new HashMap<>();
        for (int pool = 0; bySegment.size() < 2; pool++) {
            String id = "wide" + pool;
            node.http.pool(id, "10.%d.0.0/16".formatted(100 + pool));
            bySegment.put(node.cluster.directory.byId(id).segment(), sessionsOfAnn(id, 100 + pool));
        }
        List<Allocation> sessions =
                bySegment.values().stream().flatMap(List::stream).toList();

        assertThat(bng.list(sessions.toArray(Allocation[]::new)).getAskedList())
                .hasSize(SyncCommand.ASKED_MAX)
                .doesNotHaveDuplicates()
                .isSubsetOf(sessions.stream().map(Allocation::getIp).toList());
    }

    @Test
    void requestForATable_saysWhetherAnySegmentKnowsTheBng() {
        assertThat(requestTable()).isFalse();
        node.cluster.router.leaderless(node.entry().segment(), true);
        bng.call();
        node.cluster.router.leaderless(node.entry().segment(), false);

        assertThat(requestTable()).isTrue();
    }

    /** All BNGs call at the same instant, so that they share log entries. A pause is at least a tenth of the interval. */
    @ParameterizedTest
    @CsvSource({"0, 10000", "4000, 6000", "9000, 1000", "9001, 10999"})
    void nextCall_isAtAMultipleOfTheInterval(long sinceMultiple, long expected) {
        long interval = SyncCommand.CALL_INTERVAL_MILLIS;
        node.cluster.clockMillis.updateAndGet(now -> (now / interval + 1) * interval + sinceMultiple);

        assertThat(bng.call().getNextCallMs()).isEqualTo(expected);
    }

    @Test
    void callWithoutAProcessId_isRefused() {
        assertThatThrownBy(new SyncCaller(node.cluster, "bng-1", "")::call).hasMessageContaining("process_id");
    }

    private boolean requestTable() {
        return node.cluster.sync.requestTable("bng-1", LocalCluster.deadline()).join();
    }

    private static List<Allocation> sessionsOfAnn(String pool, int secondOctet) {
        return IntStream.range(0, 300)
                .mapToObj(i -> Allocation.newBuilder()
                        .setSubscriberId("ann")
                        .setPoolId(pool)
                        .setIp("10.%d.%d.%d".formatted(secondOctet, i / 200, 10 + i % 200))
                        .setGeneration(1)
                        .build())
                .toList();
    }

    private List<Integer> segments() {
        return node.cluster.directory.all().stream()
                .map(pool -> pool.segment())
                .distinct()
                .toList();
    }
}
