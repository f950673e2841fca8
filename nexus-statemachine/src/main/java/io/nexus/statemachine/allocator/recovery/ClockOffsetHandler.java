package io.nexus.statemachine.allocator.recovery;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.ClockSteps;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.rows.Doubt;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import java.time.Duration;

/** Marks the history of every pool as misdated while the log's time differs from the wall time. Lives for one batch. */
public record ClockOffsetHandler(SegmentState state, BatchTransaction transaction) {
    /** A wall clock that is further behind the log is not set, so it shows nothing about earlier entries. */
    private static final long UNSET_MILLIS = Duration.ofDays(5 * 365).toMillis();

    public Outcome apply(ExpiryCommand.SetClockOffset command) {
        long now = transaction.clockMillis();
        ClockSteps steps = state.guard.clockSteps();
        for (PoolState pool : state.pools.values()) {
            if (command.offsetMillis() == 0) {
                transaction.notes().endDoubt(pool, Doubt.Kind.MISDATED, now);
            } else if (!pool.isSealed()) {
                transaction.notes().doubt(pool, Doubt.Kind.MISDATED, Math.max(0, beganMillis(command)), Doubt.OPEN);
            }
        }
        steps.setOffset(command.offsetMillis(), now, transaction.rules().creditsAllClockSteps());
        return Outcome.Accepted.CHANGED;
    }

    /** Marks the skipped period alone. The leases got its time back when the batch began. */
    public Outcome apply(ExpiryCommand.SkipTime command) {
        for (PoolState pool : state.pools.values()) {
            if (!pool.isSealed() && command.fromMillis() < transaction.clockMillis()) {
                transaction.notes().doubt(pool, Doubt.Kind.MISDATED, command.fromMillis(), transaction.clockMillis());
            }
        }
        return Outcome.Accepted.CHANGED;
    }

    public void onPoolOpened(PoolState pool) {
        long offset = state.guard.clockSteps().offsetMillis();
        if (offset != 0) {
            long began = transaction.clockMillis() - leadMillis(offset);
            transaction.notes().doubt(pool, Doubt.Kind.MISDATED, Math.max(0, began), Doubt.OPEN);
        }
    }

    /** Returns when the offset may have begun, by the earlier of the two clocks. */
    private long beganMillis(ExpiryCommand.SetClockOffset command) {
        long lead = leadMillis(command.offsetMillis());
        long began = transaction.clockMillis() - lead - command.ageMillis();
        ExpiryGuardRow guard = state.guard.row();
        // A start with a fast clock looks like an outage that ends in the future.
        return lead > 0 && guard != null && guard.outageBeganMillis() > 0 && guard.outageEndedMillis() > began
                ? Math.min(began, guard.outageBeganMillis())
                : began;
    }

    private static long leadMillis(long offsetMillis) {
        return offsetMillis < 0 && offsetMillis > -UNSET_MILLIS ? -offsetMillis : 0;
    }
}
