package io.nexus.statemachine.allocator.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.UnitRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ReuseQueueTest {
    @Test
    void limitedSearch_testsAUnitInUseOnlyOnce_untilItsUseEnds() {
        ReuseQueue queue = new ReuseQueue();
        LongStream.range(0, 100).forEach(unit -> queue.add(unit, unit * 300));
        List<Long> tested = new ArrayList<>();
        LongPredicate isInUse = unit -> tested.add(unit) && unit > 0 && unit < 90;
        assertThat(queue.firstAmong(2, isInUse, unit -> unit > 0)).isEqualTo(90);

        tested.clear();
        assertThat(queue.firstAmong(2, isInUse, unit -> unit > 0)).isEqualTo(90);
        assertThat(tested).containsExactly(0L, 90L);
        assertThat(queue.firstAmong(2, isInUse, unit -> unit > 90)).isEqualTo(UnitBitmap.NONE);

        queue.stopSkipping(new UnitRange(1, 89));
        assertThat(queue.firstAmong(2, unit -> false, unit -> unit > 0)).isEqualTo(1);
    }
}
