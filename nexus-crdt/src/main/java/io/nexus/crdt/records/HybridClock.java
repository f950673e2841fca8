package io.nexus.crdt.records;

/**
 * A node's hybrid logical clock. Unless it is backdated, each timestamp
 * exceeds all that were issued or observed before and stays close to the
 * supplied physical time. Timestamps too far in the future are rejected, or one wrong clock would win every conflict.
 * When a millisecond's counter overflows, the next millisecond begins early.
 */
public final class HybridClock {
    private final long maxSkewMillis;
    private long last;
    /** No tombstone that this node has dropped, lost or skipped has a greater timestamp. */
    private long backdatingLimit;

    /** The time until which timestamps may have been lost, or {@link Long#MAX_VALUE} if none were lost. */
    private long stateLostUntilMillis = Long.MAX_VALUE;

    /**
     * @param maxSkewMillis the maximum clock skew between two nodes
     * @param last the greatest timestamp issued or observed so far, or 0
     */
    public HybridClock(long maxSkewMillis, long last) {
        this.maxSkewMillis = maxSkewMillis;
        this.last = last;
        this.backdatingLimit = last;
    }

    /** Returns the greatest timestamp issued or observed so far. */
    public long last() {
        return last;
    }

    /** Issues a timestamp that is greater than all earlier ones. */
    public long next(long nowMillis) {
        if (forgetful()) {
            observe(Hlc.ofMillis(Math.min(stateLostUntilMillis, nowMillis) + maxSkewMillis + 1));
            limitBackdating(last);
            stateLostUntilMillis = Long.MAX_VALUE;
        }
        last = Math.max(last + 1, Hlc.ofMillis(nowMillis));
        return last;
    }

    /** Issues the wanted timestamp, or the earliest later one that follows all tombstones that this node no longer has. */
    long backdate(long wanted, long nowMillis) {
        long next = next(nowMillis);
        return Math.min(next, Math.max(wanted, backdatingLimit + 1));
    }

    /** Keeps {@link #backdate} from going back to this timestamp. */
    void limitBackdating(long timestamp) {
        backdatingLimit = Math.max(backdatingLimit, timestamp);
    }

    public boolean accepts(long timestamp, long nowMillis) {
        return dueInMillis(timestamp, nowMillis) <= 0;
    }

    /** Returns the time until the timestamp becomes acceptable; 0 or less if it already is. */
    long dueInMillis(long timestamp, long nowMillis) {
        return Hlc.millis(timestamp) - nowMillis - maxSkewMillis;
    }

    /** Ensures that all later timestamps are greater than this one. */
    public void observe(long timestamp) {
        last = Math.max(last, timestamp);
    }

    /** Observes another node's clock, which may be wrong, capped at the maximum skew. */
    public void observe(long clock, long nowMillis) {
        observe(Math.min(clock, Hlc.ofMillis(nowMillis + maxSkewMillis)));
    }

    /**
     * Records that timestamps issued or observed until the given time may have been lost. The next timestamp exceeds
     * all that were acceptable then. If the physical time is earlier at the next write, the clock was wrong before, and
     * the time of that write applies instead.
     */
    public void forgot(long untilMillis) {
        stateLostUntilMillis = untilMillis;
    }

    /** Returns true if no timestamp has been issued since {@link #forgot}. */
    public boolean forgetful() {
        return stateLostUntilMillis != Long.MAX_VALUE;
    }
}
