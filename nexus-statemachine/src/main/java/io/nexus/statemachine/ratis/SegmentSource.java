package io.nexus.statemachine.ratis;

import io.nexus.statemachine.storage.SegmentStore;

/**
 * Supplies a whole segment to a voting replica that needs log entries which have been purged. Any node at or past the
 * required index can serve as the source.
 */
public interface SegmentSource {
    /**
     * Returns true if another node appears to be about as up to date as this store. Without such a node the replica
     * keeps its corrupt rows, since they are better than none. Does not block.
     */
    default boolean isThere(int segment, SegmentStore store) {
        return true;
    }

    /**
     * Pulls the segment into {@code store} through {@link SegmentStore#install} and blocks until done. Calls for one
     * segment run one at a time on a dedicated thread. When the group closes, the thread is interrupted and must
     * abandon the install promptly. If this method throws, the caller backs off and retries.
     *
     * @param forceFullTransfer true if the local rows are corrupt and must be transferred even from a source at the same position
     */
    void pull(int segment, int minIncarnation, long minLogIndex, boolean forceFullTransfer, SegmentStore store)
            throws Exception;
}
