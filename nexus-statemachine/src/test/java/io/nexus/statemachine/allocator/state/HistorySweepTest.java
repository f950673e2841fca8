package io.nexus.statemachine.allocator.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.ForgetHistory;
import io.nexus.statemachine.engine.MapRows;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HistorySweepTest {
    private static final int OLD = 3 * HistorySweeper.ROWS_PER_SLICE;

    /** Else a segment that ends more a second than a slice in each long pause would grow for ever. */
    @Test
    void muchThatIsTooOld_isFoundWithoutLongPauses() {
        MapRows rows = new MapRows();
        rows.commit(IntStream.range(0, OLD)
                .mapToObj(unit -> new RowUpdate(RowKeys.history(1, unit, 1_000), null, new byte[] {1}))
                .toList());
        HistorySweeper sweep = new HistorySweeper();
        sweep.setRetention(1, 60);
        Set<Long> found = new TreeSet<>();
        for (long now = 100_000; now < 100_000 + HistorySweeper.PAUSE_MILLIS; now += 250) {
            for (Command command : sweep.due(rows, now)) {
                for (long unit : ((ForgetHistory) command).units()) {
                    found.add(unit);
                }
            }
        }
        assertThat(found).hasSize(OLD);
    }
}
