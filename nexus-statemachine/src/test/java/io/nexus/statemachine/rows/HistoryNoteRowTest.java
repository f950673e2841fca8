package io.nexus.statemachine.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryNoteRowTest {

    @Test
    void tooManyPeriods_stayCovered_andTheWidestGapsStayFree() {
        List<Doubt> doubts = new ArrayList<>(List.of(new Doubt(Doubt.Kind.LOST_WRITES, 20_000, Doubt.OPEN)));
        for (long i = 1; i <= 100; i++) {
            doubts.add(new Doubt(Doubt.Kind.MISDATED, i * i, i * i + 1));
        }

        List<Doubt> stored =
                HistoryNoteRow.doubtsIn(HistoryNoteRow.covering(doubts).encode());

        assertThat(stored).hasSize(HistoryNoteRow.DOUBTS_MAX).noneMatch(doubt -> doubt.overlaps(9_802, 10_000));
        doubts.addAll(stored);
        assertThat(Doubt.merge(doubts)).containsExactlyInAnyOrderElementsOf(stored);
    }
}
