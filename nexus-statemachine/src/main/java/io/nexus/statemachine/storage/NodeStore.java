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
     * Different subscriber hashes for {@link #holdings}, in ascending unsigned order. To what the hash of a subscriber without
     * an allocation leads may be nothing.
     *
     * @param from the least that may be among them
     * @param max at most so many; fewer: there are no more
     */
    List<Long> subscriberHashes(long from, int max);

    /** The same rows for who must not wait for a disk: reads throw {@link NotCached} where that would be needed. */
    NodeRows cached();

    /** Who hears of every commit from now on, in the place of whoever did before. */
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
