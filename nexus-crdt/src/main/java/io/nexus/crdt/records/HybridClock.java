package io.nexus.crdt.records;

/**
 * A node's hybrid logical clock: its stamps are greater than all it gave and all it saw, and near the physical time that
 * it is told. Stamps too far in the future are not accepted, or one wrong clock would win every conflict for ever. When
 * the counter of a millisecond is used up, the next millisecond begins early.
 */
public final class HybridClock {
    private final long offsetMaxMillis;
    private long last;
    /** Milliseconds; {@link Long#MAX_VALUE}: nothing was forgotten. */
    private long stateLostUntilMillis = Long.MAX_VALUE;

    /**
     * @param offsetMaxMillis how far clocks of two nodes may be apart
     * @param last the greatest stamp given or seen before; 0: none
     */
    public HybridClock(long offsetMaxMillis, long last) {
        this.offsetMaxMillis = offsetMaxMillis;
        this.last = last;
    }

    /** The greatest stamp given or seen. */
    public long last() {
        return last;
    }

    /** A new stamp. */
    public long next(long nowMillis) {
        if (forgetful()) {
            observe(Hlc.ofMillis(Math.min(stateLostUntilMillis, nowMillis) + offsetMaxMillis + 1));
            stateLostUntilMillis = Long.MAX_VALUE;
        }
        last = Math.max(last + 1, Hlc.ofMillis(nowMillis));
        return last;
    }

    public boolean accepts(long stamp, long nowMillis) {
        return dueInMillis(stamp, nowMillis) <= 0;
    }

    /** So long until it is accepted; 0 or less: it is now. */
    long dueInMillis(long stamp, long nowMillis) {
        return Hlc.millis(stamp) - nowMillis - offsetMaxMillis;
    }

    /** What this node saw precedes what it writes from now on. */
    public void observe(long stamp) {
        last = Math.max(last, stamp);
    }

    /** The clock of another node, which may be wrong: counts as far as a stamp of it would be accepted. */
    public void observe(long clock, long nowMillis) {
        observe(Math.min(clock, Hlc.ofMillis(nowMillis + offsetMaxMillis)));
    }

    /**
     * This node may have forgotten stamps that it gave or saw: what it could accept until then lies before what it writes
     * from now on. If its clock is earlier at its next write, it was wrong until then, and that moment counts.
     */
    public void forgot(long untilMillis) {
        stateLostUntilMillis = untilMillis;
    }

    /** It has given no stamp since it may have forgotten some. */
    public boolean forgetful() {
        return stateLostUntilMillis != Long.MAX_VALUE;
    }
}
