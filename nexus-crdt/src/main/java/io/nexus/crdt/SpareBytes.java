package io.nexus.crdt;

/**
 * A memory budget that a node's {@link FeedRing}s share to exceed their own bounds during full transfers. Thread-safe.
 */
public final class SpareBytes {
    private final long bytesMax;
    private long borrowedBytes;

    public SpareBytes(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Changes a ring's share from {@code before} to {@code now}; returns false, unchanged, if over budget. */
    synchronized boolean tryResize(long before, long now) {
        long wanted = borrowedBytes - before + now;
        if (now > before && wanted > bytesMax) {
            return false;
        }
        borrowedBytes = wanted;
        return true;
    }
}
