package io.nexus.crdt;

/**
 * The first seed of every randomized test. It is 1 unless {@code -Dnexus.baseSeed=N} is set, so two runs test the same inputs.
 * Unlike {@code -Dseed=N}, which repeats one failure, it does not change the number of rounds.
 */
public final class BaseSeed {
    private BaseSeed() {}

    public static long get() {
        return Long.parseLong(System.getProperty("nexus.baseSeed", "1"));
    }
}
