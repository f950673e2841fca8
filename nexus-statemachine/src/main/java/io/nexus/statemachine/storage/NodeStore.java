package io.nexus.statemachine.storage;

import java.util.List;

/**
 * A node's store for all of its segments. They share one database, so that one flush serves every Raft group and one
 * seek finds all allocations of a subscriber. Thread-safe; calls may block on disk.
 */
public interface NodeStore extends NodeRows, AutoCloseable {
    /** Returns the segment's store. Repeated calls return the same object. */
    @Override
    SegmentStore segment(int segment);

    /**
     * Makes durable everything written before the call, in all segments at one consistent cut. Concurrent calls share
     * one flush.
     */
    void flush();

    /**
     * Returns distinct subscriber hashes in ascending unsigned order. {@link #holdings} may find nothing for a
     * subscriber without an allocation.
     *
     * @param from the inclusive lower bound
     * @param max the page size; a shorter result is the last page
     */
    List<Long> subscriberHashes(long from, int max);

    /** Returns a non-blocking view whose reads throw {@link NotCachedException} if they would need the disk. */
    NodeRows cached();

    /** Sets the commit listener, replacing any previous one. */
    void listen(CommitListener commits);

    /** Returns statistics for the metrics. The call may take a millisecond. */
    StoreFigures figures();

    /** Returns the fraction of the subscriber index that is in memory, from 0 to 1. */
    default double subscribersInMemory() {
        return 1;
    }

    /** Waits for readers, then closes. Idempotent. */
    @Override
    void close();
}
