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

    /** Changes a ring's share from {@code oldShare} to {@code newShare}; returns false, unchanged, if over budget. */
    synchronized boolean tryResize(long oldShare, long newShare) {
        long newTotal = borrowedBytes - oldShare + newShare;
        if (newShare > oldShare && newTotal > bytesMax) {
            return false;
        }
        borrowedBytes = newTotal;
        return true;
    }
}
