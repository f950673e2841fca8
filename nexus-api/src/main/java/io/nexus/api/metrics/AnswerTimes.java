package io.nexus.api.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Records the rate and latency of this node's allocate responses, in the same time slots as a {@link Timeline}. It has
 * no thread, and allocates its histogram only on the first response. Updates are wait-free, except for the first one of
 * a slot. Thread-safe.
 */
public final class AnswerTimes {
    private static final int DIGITS = 2;
    private static final double MICROS_PER_MILLI = 1_000;

    private final LongSupplier nanoClock;
    private final long startNanos;
    private final Slot[] slots = new Slot[Timeline.SLOTS];
    private volatile long slot;
    private volatile @Nullable Recorder recorder;
    private @Nullable Histogram spare;

    /**
     * The responses of one ten-second slot.
     *
     * @param p50Millis the median latency; 0 if there were no responses
     * @param p99Millis the 99th percentile; 0 if there were no responses
     */
    public record Slot(double perSecond, double p50Millis, double p99Millis) {
        static final Slot QUIET = new Slot(0, 0, 0);
    }

    /**
     * Starts the first slot.
     *
     * @param nanoClock a monotonic clock such as {@link System#nanoTime}
     */
    AnswerTimes(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /** Records the latency of one response, successful or not. */
    public void answered(long nanos) {
        moveOn();
        recorder().recordValue(Math.max(0, nanos) / 1_000);
    }

    /** Returns the completed slots, oldest first. */
    public synchronized List<Slot> slots() {
        moveOn();
        int count = (int) Math.min(slots.length, slot);
        List<Slot> told = new ArrayList<>(count);
        for (long number = slot - count; number < slot; number++) {
            told.add(slots[place(number)]);
        }
        return told;
    }

    private void moveOn() {
        long now = (nanoClock.getAsLong() - startNanos) / Timeline.SLOT_NANOS;
        if (now > slot) {
            end(now);
        }
    }

    private synchronized void end(long now) {
        if (now <= slot) {
            return; // another thread has already closed the slot
        }
        slots[place(slot)] = summary();
        for (long quiet = Math.max(slot + 1, now - slots.length); quiet < now; quiet++) {
            slots[place(quiet)] = Slot.QUIET;
        }
        slot = now;
    }

    private Slot summary() {
        Recorder source = recorder;
        if (source == null) {
            return Slot.QUIET;
        }
        Histogram times = source.getIntervalHistogram(spare);
        spare = times;
        long count = times.getTotalCount();
        return count == 0
                ? Slot.QUIET
                : new Slot(
                        count / (double) Timeline.SLOT_SECONDS,
                        times.getValueAtPercentile(50) / MICROS_PER_MILLI,
                        times.getValueAtPercentile(99) / MICROS_PER_MILLI);
    }

    private Recorder recorder() {
        Recorder existing = recorder;
        return existing != null ? existing : createRecorder();
    }

    private synchronized Recorder createRecorder() {
        Recorder existing = recorder;
        if (existing == null) {
            existing = new Recorder(DIGITS);
            recorder = existing;
        }
        return existing;
    }

    private int place(long number) {
        return (int) (number % slots.length);
    }
}
