package io.nexus.crdt;

/**
 * What the rings of a node may hold beyond their own bounds, all together, while somebody copies what their steps follow.
 * Thread-safe.
 */
public final class SpareBytes {
    private final long bytesMax;
    private long borrowedBytes;

    public SpareBytes(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** One ring needs {@code now} bytes instead of {@code before}; false if there are not so many: then nothing changes. */
    synchronized boolean tryResize(long before, long now) {
        long wanted = borrowedBytes - before + now;
        if (now > before && wanted > bytesMax) {
            return false;
        }
        borrowedBytes = wanted;
        return true;
    }
}
