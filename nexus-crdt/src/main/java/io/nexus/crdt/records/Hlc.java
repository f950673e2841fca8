package io.nexus.crdt.records;

/**
 * Packs a hybrid logical clock timestamp (Kulkarni et al., "Logical Physical Clocks", 2014) into one long: 48 bits of
 * epoch milliseconds followed by a 16-bit counter. Timestamps compare as numbers. Stateless.
 */
public final class Hlc {
    private static final int COUNTER_BITS = 16;

    private Hlc() {}

    /** Returns the smallest timestamp within the given millisecond. */
    public static long ofMillis(long millis) {
        return millis << COUNTER_BITS;
    }

    public static long millis(long timestamp) {
        return timestamp >>> COUNTER_BITS;
    }
}
