package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Branches;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.RebuildPlan.Verdict;
import io.nexus.server.admin.recovery.TailPlan.Tail;
import io.nexus.server.admin.recovery.replay.LogSummary;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Incarnation;
import java.util.List;
import org.junit.jupiter.api.Test;

class TailPlanTest {
    private static final Position GENESIS = Position.start(1, 1, 9);
    private static final List<String> REPLICAS = List.of("a", "b", "c", "d", "e");

    /** Entries 0 to 2, all of term 1. */
    private final TestRaftLog common = commands(new TestRaftLog(1), 2);

    private static TestRaftLog commands(TestRaftLog log, int count) {
        for (int i = 0; i < count; i++) {
            log.append(new Command.Tick());
        }
        return log;
    }

    private static Position rows(long term, long index) {
        return new Position(1, 1, 9, index, term, index, 0, Digest.ZERO, 0);
    }

    private static ReplicaReport node(String name, Position rows, LogSummary... logs) {
        int hosted = logs.length == 0 ? 0 : logs[0].incarnation();
        long logEnd = logs.length == 0 ? -1 : logs[0].lastIndex();
        return new ReplicaReport(
                        name, name, true, rows, true, Branches.NONE, hosted, false, logEnd, 0, false, List.of(), null)
                .withLogs(List.of(logs), GENESIS);
    }

    private static RebuildPlan plan(ReplicaReport... copies) {
        return RebuildPlan.of(1, REPLICAS, List.of(copies), "", 1, null);
    }

    private static String text(Tail tail) {
        return tail == null
                ? "none"
                : tail.node().name() + " " + tail.firstIndex() + "-"
                        + tail.log().lastIndex();
    }

    @Test
    void longestLogOfOneTerm_isReplayedOntoTheMostAdvancedRows() {
        RebuildPlan plan = plan(
                node("a", rows(1, 1), commands(common.copy(), 5).summary()),
                node("b", rows(1, 2), commands(common.copy(), 2).summary()));

        assertThat(plan.source().name()).isEqualTo("b");
        assertThat(text(plan.tails().replayed())).isEqualTo("a 3-7");
        assertThat(plan.tails().conflicting()).isEmpty();
        assertThat(plan.tails().losses()).isEmpty();
    }

    @Test
    void laterSurvey_outdatesThePlan_onlyIfItHasLaterEntriesOrNoSource() {
        TestRaftLog log = commands(common.copy(), 3);
        RebuildPlan planned = plan(node("a", rows(1, 1), log.summary()));

        assertThat(plan(node("a", rows(1, 1), log.summary())).outdates(planned)).isFalse();
        assertThat(plan(node("a", rows(1, 5), log.summary())).outdates(planned))
                .as("the source has applied the tail")
                .isFalse();
        assertThat(plan(ReplicaReport.unreachable("a", "a")).outdates(planned)).isTrue();
        List<ReplicaReport> overtaken = List.of(
                node("a", rows(1, 1), log.summary()),
                node("b", rows(1, 6), commands(log.copy(), 1).summary()));
        assertThat(RebuildPlan.of(1, REPLICAS, overtaken, "a", 1, null).outdates(planned))
                .as("another survivor has overtaken the requested source")
                .isTrue();
        assertThat(plan(node("a", rows(1, 1), commands(log.copy(), 1).summary()))
                        .outdates(planned))
                .isTrue();
        assertThat(plan(node("a", rows(1, 6), commands(log.copy(), 1).summary()))
                        .outdates(planned))
                .isTrue();
        assertThat(plan(node(
                                "a",
                                rows(1, 1),
                                commands(common.copy().elect(2), 1).summary()))
                        .outdates(planned))
                .as("a new leader has replaced the tail with a shorter one")
                .isTrue();
    }

    @Test
    void laterTerm_winsOverALongerLog_whoseOwnEntriesConflict() {
        TailPlan tails = plan(
                        node("a", rows(1, 1), commands(common.copy(), 9).summary()),
                        node(
                                "b",
                                rows(1, 1),
                                commands(common.copy().elect(2), 1).summary()))
                .tails();

        assertThat(text(tails.replayed())).isEqualTo("b 2-4");
        assertThat(tails.conflicting()).extracting(TailPlanTest::text).containsExactly("a 3-11");
    }

    /** Figure 8 of the Raft paper: an entry of term 1 is committed after term 2 wrote another at its index. */
    @Test
    void logThatContradictsCommittedRows_isNotUsed_whateverItsTerm() {
        TailPlan tails = plan(
                        node(
                                "a",
                                rows(1, 2),
                                commands(common.copy().elect(2), 4).summary()),
                        node("replica", rows(1, 3)))
                .tails();

        assertThat(tails).isEqualTo(TailPlan.NONE);
    }

    @Test
    void readReplicaAheadOfEveryLog_needsNoReplay() {
        RebuildPlan plan = plan(node("a", rows(1, 1), common.summary()), node("replica", rows(1, 6)));

        assertThat(plan.source().name()).isEqualTo("replica");
        assertThat(plan.tails()).isEqualTo(TailPlan.NONE);
        assertThat(plan.replayedOn("a").members()).startsWith("replica");
    }

    @Test
    void survivorWithoutRows_startsFromGenesis_onTheNodeThatReplays() {
        RebuildPlan plan = plan(node("a", null, common.summary()), node("other", null));

        assertThat(plan.verdict()).isEqualTo(Verdict.LOST);
        assertThat(text(plan.tails().replayed())).isEqualTo("a 0-2");
        assertThat(plan.replayedOn("other").members()).containsExactly("other", "a");
    }

    @Test
    void logAfterAGap_isReportedAsALoss_unlessAnotherNodeHasTheRows() {
        ReplicaReport installing =
                node("a", rows(1, 1), commands(common.copy(), 6).summaryFrom(5));

        assertThat(plan(installing).losses()).anyMatch(loss -> loss.contains("entries 5 to 8 in the log of a"));
        assertThat(text(plan(installing, node("replica", rows(1, 4))).tails().replayed()))
                .isEqualTo("a 5-8");
    }

    @Test
    void logOfARebuiltGroup_continuesTheRowsThatItStartsFrom() {
        Incarnation second = new Incarnation(1, 2, 77, rows(1, 2), List.of("a"), true);
        LogSummary log = commands(new TestRaftLog(2).append(new Command.BeginIncarnation(second)), 2)
                .summary();

        RebuildPlan plan = plan(node("a", rows(1, 2), log));

        assertThat(text(plan.tails().replayed())).isEqualTo("a 0-3");
        assertThat(plan.number()).isEqualTo(3);
        assertThat(plan(node("a", rows(1, 1), log)).tails().losses()).hasSize(1);
    }

    @Test
    void findingsOfARecoveryThatTheCatalogueForgot_areUsed() {
        PendingOrphanStore.RecoveryId forgotten = new PendingOrphanStore.RecoveryId(1, 3, 77);
        PendingOrphanStore.RecoveryId settled = new PendingOrphanStore.RecoveryId(1, 2, 9);
        Position rows = new Position(1, 2, 9, 5, 1, 5, 0, Digest.ZERO, 0);
        ReplicaReport survivor = new ReplicaReport(
                "a",
                "a",
                true,
                rows,
                true,
                Branches.NONE,
                0,
                false,
                -1,
                0,
                false,
                List.of(settled, forgotten),
                List.of());

        assertThat(plan(survivor).unfinishedRecoveries()).containsExactly(forgotten);
    }
}
