package io.nexus.statemachine.storage;

import java.util.List;

/**
 * Everything a node stores: one database for all segments, so that one flush serves every group and one seek finds
 * all allocations of a subscriber. Thread-safe; calls may block on disk.
 */
public interface NodeStore extends NodeRows, AutoCloseable {
    /** The segment's store; the same object for each call. */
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

    /** Returns a non-blocking view whose reads throw {@link NotCached} if they would need the disk. */
    NodeRows cached();

    /** Sets the commit listener, replacing any previous one. */
    void listen(CommitListener commits);

    /** For the metrics; may take a millisecond. */
    StoreFigures figures();

    /** Share of the subscriber index, 0 to 1, that is in memory. */
    default double subscribersInMemory() {
        return 1;
    }

    /** Waits for readers, then closes. Idempotent. */
    @Override
    void close();
}
