package io.nexus.statemachine.allocator.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.rows.SyncRow;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which BNGs a segment asks for their tables, and for which it keeps a row. */
final class TableScheduleTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final List<TestBng> bngs =
            IntStream.range(0, 10).mapToObj(i -> pool.bng("bng-" + i)).toList();

    @Test
    void segment_asksFourBngsAtATime() {
        List<Outcome.Synchronized> first = bngs.stream().map(TestBng::call).toList();

        assertThat(first.subList(0, 4)).allMatch(Outcome.Synchronized::wantsTable);
        assertThat(first.subList(4, 10))
                .allMatch(each -> !each.wantsTable() && each.details().waitsForTurn());

        bngs.get(0).list(first.get(0).token());

        assertThat(bngs.get(7).call().wantsTable()).isTrue();
        assertThat(bngs.get(8).call().wantsTable()).isFalse();
    }

    @Test
    void bngsThatSendNoTable_loseTheirTurn_andAreStillAsked() {
        for (int round = 0; round < 3; round++) {
            pool.segment.pass(2);
            bngs.forEach(TestBng::call);
        }

        assertThat(bngs).allMatch(bng -> bng.call().wantsTable());
    }

    /** Each BNG's second page is refused, for example, so it begins another table every second. */
    @Test
    void bngsThatNeverCompleteATable_keepTheirTurnsForThirtySeconds() {
        for (int second = 0; second < 30; second++) {
            bngs.subList(0, 4).forEach(this::beginTable);
            assertThat(bngs.get(9).call().wantsTable()).isFalse();
            pool.segment.pass(1);
        }
        bngs.subList(0, 4).forEach(this::beginTable);

        assertThat(bngs.get(9).call().wantsTable()).isTrue();
    }

    @Test
    void tablesOfOneTenant_leaveAPlaceForAnother() {
        bngs.forEach(this::beginTable);

        assertThat(pool.bng("other-1").ofTenant(5).call().wantsTable()).isTrue();
        assertThat(pool.bng("other-2").ofTenant(5).call().wantsTable()).isFalse();
    }

    private void beginTable(TestBng bng) {
        bng.call(new SyncCommand.Page(
                bng.call().token(),
                pool.segment.newId(),
                0,
                false,
                0,
                List.of(),
                List.of(),
                List.of(),
                SyncCommand.Outside.NONE));
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_4, FeatureLevel.LEVEL_5})
    void silentBngWithoutAClaim_losesItsRow(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        pool.bng("idle").list();
        pool.bng("busy").list();
        pool.bng("busy").allocate("ann");

        pool.run(90);

        assertThat(pool.segment.rows.get(new SyncRow.Key("busy", 0).ofRow())).isNotNull();
        assertThat(pool.segment.rows.get(new SyncRow.Key("idle", 0).ofRow()) == null)
                .isEqualTo(level == FeatureLevel.LEVEL_5);
    }
}
