package io.nexus.cluster.metrics;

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
public final class LatencyTimeline {
    private static final int SIGNIFICANT_DIGITS = 2;
    private static final double MICROS_PER_MILLI = 1_000;

    private final LongSupplier nanoClock;
    private final long startNanos;
    private final Slot[] slots = new Slot[Timeline.SLOTS];
    private volatile long slot;
    private volatile @Nullable Recorder recorder;
    private @Nullable Histogram recycled;

    /**
     * The responses of one ten-second slot.
     *
     * @param p50Millis the median latency; 0 if there were no responses
     * @param p99Millis the 99th percentile; 0 if there were no responses
     */
    public record Slot(double perSecond, double p50Millis, double p99Millis) {
        static final Slot EMPTY = new Slot(0, 0, 0);
    }

    /**
     * Starts the first slot.
     *
     * @param nanoClock a monotonic clock such as {@link System#nanoTime}
     */
    LatencyTimeline(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /** Records the latency of one response, successful or not. */
    public void record(long latencyNanos) {
        advance();
        recorder().recordValue(Math.max(0, latencyNanos) / 1_000);
    }

    /** Returns the completed slots, oldest first. */
    public synchronized List<Slot> slots() {
        advance();
        int count = (int) Math.min(slots.length, slot);
        List<Slot> completed = new ArrayList<>(count);
        for (long number = slot - count; number < slot; number++) {
            completed.add(slots[indexOf(number)]);
        }
        return completed;
    }

    private void advance() {
        long currentSlot = (nanoClock.getAsLong() - startNanos) / Timeline.SLOT_NANOS;
        if (currentSlot > slot) {
            closeSlotsBefore(currentSlot);
        }
    }

    private synchronized void closeSlotsBefore(long currentSlot) {
        if (currentSlot <= slot) {
            return; // another thread has already closed the slot
        }
        slots[indexOf(slot)] = summary();
        for (long skipped = Math.max(slot + 1, currentSlot - slots.length); skipped < currentSlot; skipped++) {
            slots[indexOf(skipped)] = Slot.EMPTY;
        }
        slot = currentSlot;
    }

    private Slot summary() {
        Recorder source = recorder;
        if (source == null) {
            return Slot.EMPTY;
        }
        Histogram times = source.getIntervalHistogram(recycled);
        recycled = times;
        long count = times.getTotalCount();
        return count == 0
                ? Slot.EMPTY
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
            existing = new Recorder(SIGNIFICANT_DIGITS);
            recorder = existing;
        }
        return existing;
    }

    private int indexOf(long number) {
        return (int) (number % slots.length);
    }
}
