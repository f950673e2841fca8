package io.nexus.statemachine.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.nexus.crdt.BaseSeed;
import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A recovery adopts a lost lease (an orphan) whose deadline has passed, because its silent BNG may still use the address. */
final class OverdueOrphanTest {
    private static final int POOL = 1;
    private static final long SEED_WITH_AN_OVERDUE_ORPHAN = 62;

    @Test
    void orphan_isAdopted_althoughALaterLeaseEndedAfterItsDeadline() {
        CommandScript lost = segmentWithAPool();
        RadiusSession jane = new RadiusSession(lost, POOL, "jane", "s1");
        jane.logIn();
        byte[] key = RowKeys.allocation(POOL, jane.unit);
        CommandScript recovered = segmentWithAPool();
        RadiusSession john = new RadiusSession(recovered, POOL, "john", "s2");
        john.logIn();
        assertThat(john.unit).isEqualTo(jane.unit);
        recovered.advanceClock(200_000);
        john.stop();

        recovered.accept(new Command.AdoptOrphans(
                0, List.of(new Orphan(POOL, jane.unit, lost.rows().get(key))), false));
        recovered.advanceClock(1_000);
        recovered.applyDue();

        assertThat(AllocationRow.decode(recovered.rows().get(key)).holder()).isEqualTo(jane.holder);
    }

    @Test
    void sessionsWithRestoresAndRecoveries_neverStopTheEngine() {
        LongStream.concat(
                        LongStream.of(SEED_WITH_AN_OVERDUE_ORPHAN),
                        LongStream.range(BaseSeed.get(), BaseSeed.get() + 200))
                .forEach(seed -> assertThatCode(new PrefixWorkload(newSegment(), seed)::run)
                        .as("seed %d", seed)
                        .doesNotThrowAnyException());
    }

    private static CommandScript newSegment() {
        return new CommandScript(new Replica(SegmentWorkload.SEGMENT));
    }

    private static CommandScript segmentWithAPool() {
        CommandScript script = newSegment();
        script.accept(
                new Command.OpenPool(new PoolEntry(PoolSpecs.pool("p", "10.0.0.0/26"), POOL, SegmentWorkload.SEGMENT)));
        return script;
    }
}
