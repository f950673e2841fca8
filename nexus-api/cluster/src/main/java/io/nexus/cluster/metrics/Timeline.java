package io.nexus.cluster.metrics;

import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Counts events in each of the last 90 ten-second slots. It has no thread: each update or read advances the slots.
 * Thread-safe; every call briefly takes a lock.
 */
public final class Timeline {
    public static final int SLOTS = 90;
    public static final int SLOT_SECONDS = 10;
    static final long SLOT_NANOS = SLOT_SECONDS * 1_000_000_000L;

    private final LongSupplier nanoClock;
    private final long startNanos;
    /** A ring buffer with the completed slots and the current one. */
    private final long[] counts = new long[SLOTS + 1];

    private long slot;

    /**
     * Starts the first slot.
     *
     * @param nanoClock a monotonic clock such as {@link System#nanoTime}
     */
    public Timeline(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /**
     * Adds to the current slot.
     *
     * @param count the number of events; negative to correct an earlier count
     */
    public synchronized void add(long count) {
        advance();
        counts[indexOf(slot)] += count;
    }

    /** Returns the events per second of up to {@value #SLOTS} completed slots, oldest first. */
    public synchronized double[] perSecond() {
        advance();
        double[] rates = new double[(int) Math.min(SLOTS, slot)];
        for (int i = 0; i < rates.length; i++) {
            rates[i] = Math.max(0, counts[indexOf(slot - rates.length + i)]) / (double) SLOT_SECONDS;
        }
        return rates;
    }

    private void advance() {
        long currentSlot = Math.max(slot, (nanoClock.getAsLong() - startNanos) / SLOT_NANOS);
        if (currentSlot - slot > SLOTS) {
            Arrays.fill(counts, 0);
            slot = currentSlot;
        }
        while (slot < currentSlot) {
            slot++;
            counts[indexOf(slot)] = 0;
        }
    }

    private int indexOf(long number) {
        return (int) (number % counts.length);
    }
}
