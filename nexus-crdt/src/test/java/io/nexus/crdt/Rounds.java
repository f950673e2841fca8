package io.nexus.crdt;

/** Scales the number of rounds of an expensive randomized test. With {@code -Dnexus.rounds.percent=25}, 200 become 50. */
public final class Rounds {
    private Rounds() {}

    /** Rounds up, so that a test always runs at least once. */
    public static int scaled(int full) {
        int percent = Integer.parseInt(System.getProperty("nexus.rounds.percent", "100"));
        return Math.max(1, (full * percent + 99) / 100);
    }
}
