package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a step of the log's time from shortening leases. An entry states its step with {@link ExpiryCommand.SkipTime}.
 * While the log's time differs from the wall time, a long gap between two entries counts as a step too.
 *
 * <p>For example, the log is a day behind and a lease has ten minutes left. The operator confirms the wall time, and the
 * next entry is a day later. The lease still has ten minutes left.
 *
 * <p>A step also extends offers, claims, and the quarantine after a decline or a collision. A lease whose deadline falls within the step
 * or the grace period after it lasts at least until the end of that period, because the step may have been a real outage. For holds, the
 * usual quarantine, the age of history, the silence of a RADIUS BNG and the age of a suspect address, the step counts as elapsed time. It
 * does not shorten a withholding, and is no silence of a BNG that synchronizes. A BNG that exceeds {@code leases.silent_bng_max} only
 * because of the step still gets time to call or to send accounting.
 *
 * <p>A segment remembers 32 steps and merges older ones, so a lease that has not been renewed since those may end late, but never early.
 *
 * <p>An instance lives as long as the engine and is single-threaded, except for {@link #leadMillis}.
 *
 * <p>The step is part of the entry with the new timestamp, because a request or a change of leader could come between two entries. A
 * start of all nodes counts as such a step, because only the wall clock says how long they were off. Short gaps count too, since a clock
 * that is a minute fast takes a minute from every lease. The price is one write for each lease that reaches its old deadline without a
 * renewal.
 */
public final class ClockSteps {
    /** The correction of an offset up to this may leave no longer a gap than an idle segment has. */
    private static final long SMALL_OFFSET_MILLIS = ExpiryGuard.IDLE_MILLIS_MAX + 10_000;

    /** A step may begin this long before the previous entry. That entry has stated any longer part, which must not count twice. */
    private static final long UNSTATED_MILLIS_MAX = 1_000;

    private byte @Nullable [] stored;
    private volatile ClockRow row = ClockRow.NONE;
    private boolean isChanged;

    void load(byte @Nullable [] value) {
        stored = value == null ? null : value.clone();
        row = ClockRow.decode(value);
        isChanged = false;
    }

    public long offsetMillis() {
        return row.offsetMillis();
    }

    long leadMillis() {
        return row.leadMillis();
    }

    /** Starts a batch. Returns true if its timestamp is a step. */
    boolean advance(long previousMillis, long nowMillis, List<Envelope> commands, boolean creditsAllSteps) {
        boolean isLongGap = offsetMillis() != 0 && nowMillis - previousMillis > ExpiryGuard.IDLE_MILLIS_MAX;
        long from = isLongGap ? previousMillis : nowMillis;
        for (Envelope envelope : commands) {
            if (envelope.command() instanceof ExpiryCommand.SkipTime skip) {
                from = Math.min(from, Math.max(previousMillis - UNSTATED_MILLIS_MAX, skip.fromMillis()));
            }
        }
        long began = Math.max(previousMillis, from);
        if (began < nowMillis) {
            set((creditsAllSteps ? row.withRoomForStep() : row).withStep(began, nowMillis - from));
        }
        return began < nowMillis;
    }

    /** Below feature level 4, entries state no steps, so the end of a small offset counts as one. */
    public void setOffset(long offsetMillis, long nowMillis, boolean creditsAllSteps) {
        if (!creditsAllSteps && offsetMillis == 0 && offsetMillis() > 0 && offsetMillis() <= SMALL_OFFSET_MILLIS) {
            set(row.withStep(Math.max(0, nowMillis - 1), offsetMillis()));
        }
        set(new ClockRow(offsetMillis, row.steps()));
    }

    private void set(ClockRow next) {
        isChanged |= !next.equals(row);
        row = next;
    }

    /** Returns the deadline of an overdue lease plus the steps since its last renewal. */
    long deadlineMillis(AllocationRow lease) {
        return lease.expiresAtMillis() + skippedSince(lease.renewedAtMillis());
    }

    /** Returns the total length of the steps since this time, in milliseconds. */
    public long skippedSince(long millis) {
        long skipped = 0;
        for (ClockRow.Step step : row.steps()) {
            skipped += millis <= step.fromMillis() ? step.millis() : 0;
        }
        return skipped;
    }

    /**
     * Returns the renewal time for a lease that has just got back the time of all steps, of which there must be one. The log has
     * skipped this time, so it marks the lease as postponed. It lies near the end of the last step, because a BNG takes the
     * difference between the deadline and the renewal time for its lease time.
     */
    public long postponementMillis(long nowMillis) {
        return Math.min(
                nowMillis, postponementMillis(row.steps().get(row.steps().size() - 1)));
    }

    private static long postponementMillis(ClockRow.Step step) {
        return step.fromMillis() + Math.max(1, step.millis() - UNSTATED_MILLIS_MAX - 1);
    }

    /**
     * Returns the time by which to order a lease against a session from lost writes. Postponing a lease's expiry overwrites the time
     * of its last renewal. The start of its attachment orders it just as well, because Nexus cannot have granted a conflicting lease
     * between those two times.
     */
    public long lastKnownUseMillis(AllocationRow lease) {
        boolean isPostponed = any(row.steps(), step -> lease.renewedAtMillis() == postponementMillis(step));
        return isPostponed ? lease.attachedAtMillis() : lease.renewedAtMillis();
    }

    /** True if the log's time has made a step since this time, or across it. */
    public boolean hasSteppedSince(long millis) {
        return any(row.steps(), step -> millis < step.fromMillis() + step.millis());
    }

    void write(List<RowUpdate> updates) {
        if (isChanged) {
            byte[] value = row.encode();
            if (!Arrays.equals(stored, value)) {
                updates.add(new RowUpdate(RowKeys.clock(), stored, value));
            }
            stored = value;
            isChanged = false;
        }
    }
}
