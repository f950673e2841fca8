package io.nexus.statemachine.engine;

import io.nexus.crdt.Position;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.storage.Rows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that a Raft group's log drives. It is deterministic: two engines that load equal rows and apply
 * equal batches return equal outcomes and updates. It is single-threaded unless a method says otherwise.
 */
public interface Engine {
    /**
     * Rebuilds the state that is derived from the rows, such as bitmaps and counters. The caller invokes this before
     * the first batch and after it installs a snapshot.
     *
     * @param position the position of the rows in the change feed; null for an empty store
     */
    void load(Rows rows, @Nullable Position position);

    /**
     * Applies one batch. The engine reads the loaded rows and everything committed since, so the caller must commit the
     * updates before the next call. A broken invariant throws an exception; the caller must then stop the Raft group,
     * because the derived state may be inconsistent.
     *
     * @param incarnation the segment's epoch, which disaster recovery raises
     * @param seq the sequence number that the batch's change set gets if the batch changes anything
     */
    Applied apply(Batch batch, int incarnation, long seq);

    /**
     * Returns the maintenance commands that the leader should propose at this time, such as the expiry of leases.
     * Thread-safe and cheap. The result may repeat work that is in flight, because apply checks each command again.
     *
     * @param limit the maximum number of units to expire
     */
    default List<Command> due(long nowMillis, int limit) {
        return List.of();
    }

    /** Like {@link #due(long, int)}, but first brings the segment's limits and its feature level up to date. */
    default List<Command> due(long nowMillis, int limit, ExpiryLimits limits) {
        return due(nowMillis, limit);
    }

    /**
     * True if the segment has pools, and its log has not reached {@link io.nexus.statemachine.model.FeatureLevel#LOWEST_SERVED}.
     * Thread-safe and cheap.
     */
    default boolean hasOutdatedRules() {
        return false;
    }

    /**
     * The deduplication window at this time: the engine remembers every command id that it applied less than this many
     * milliseconds ago. Thread-safe and cheap.
     */
    default long dedupWindowMillis(long nowMillis) {
        return 0;
    }

    /**
     * Returns a snapshot of the in-memory state of the next range of units: that of this pool from {@code unit} on, or
     * else the first range of the next pool. Returns null after the last pool. Any thread may call this between two
     * batches; it takes less than a millisecond.
     */
    default @Nullable MemorySnapshot memorySnapshot(int instance, long unit) {
        return null;
    }
}
