package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one segment. Voting and read replicas use the same format.
 *
 * <p>One writer at a time (the Raft updater or the feed) calls commit, advance and install; any thread may read. All
 * calls may block on disk. After a {@link StorageFailureException} the node must stop; nothing is retried. Arrays passed to the
 * store must not be modified afterwards.
 */
public interface SegmentStore extends Rows {
    int segment();

    /** Returns the current position, including unflushed writes; null before the first write. */
    @Nullable
    Position position();

    /**
     * Returns the position of the last flush, which survives any crash, or null before the first flush. It is never
     * ahead of {@link #position()}.
     */
    @Nullable
    Position flushedPosition();

    /**
     * Writes the rows and the position in one atomic batch, without waiting for a sync. {@code after} must either be on
     * the branch of {@link #position()}, with the next seq and a larger log index, or be the first change set of a
     * newer incarnation. The first write of a stream has seq 1, or seq 0 and no rows. The store computes the digest and
     * live count itself and ignores those in {@code after}.
     *
     * @return the stored position, including its digest and live count
     */
    Position commit(Position after, List<RowUpdate> updates);

    /**
     * Commits another node's change set like {@link #commit}, reading the previous row values itself. The change set
     * may be the first of a newer incarnation.
     *
     * @return the stored position, equal to {@code step.after()}
     * @throws DigestMismatchException if digest or live count would differ from the change set's; nothing is written
     */
    Position commitStep(Step step);

    /**
     * Like {@link #commitStep(Step)}, and then passes the changed rows with their previous values to the listener. A store
     * that reads those values anyway overrides this.
     */
    default Position commitStep(Step step, CommitListener listener) {
        List<RowUpdate> updates = step.changes().stream()
                .map(change -> new RowUpdate(change.key(), get(change.key()), change.value()))
                .toList();
        Position after = commitStep(step);
        listener.onCommit(after, updates);
        return after;
    }

    /**
     * Advances only the position's term, index and clock, for a log entry that changed no row. None of them may
     * decrease.
     */
    void advance(long term, long index, long clockMillis);

    /**
     * Atomically applies corrections that bring the rows to another node's position. Digest and live count are verified
     * starting from the recount, not from the stored position.
     *
     * @param found a recount of this store's current rows
     * @param position the resulting position: equal or ahead on the same branch, or on a newer incarnation
     * @throws DigestMismatchException if the corrected rows would not match the position; nothing is written
     * @throws IllegalArgumentException if the position is behind, or the store was written after the recount
     */
    void correct(Recount found, Position position, List<RowChange> changes);

    /** Rebuilds these subscriber index entries from the current rows. May run concurrently with the writer. */
    void mendIndex(List<IndexEntry> suspects);

    /** Returns a consistent snapshot of all rows and their position, or null before the first write. */
    @Nullable
    StoreSnapshot snapshot();

    /**
     * Starts replacing the whole segment with rows from another source. Readers see the old rows until the install
     * finishes. Only one install may run at a time.
     */
    Install install();

    /**
     * A point-in-time view of the rows. An open snapshot keeps compaction from reclaiming space and the store from
     * closing, so the caller should close it within minutes.
     */
    interface StoreSnapshot extends Rows, AutoCloseable {
        Position position();

        /**
         * Visits the rows in a key range, in unsigned key order.
         *
         * @param to the exclusive upper bound, or empty for no upper bound
         */
        void scanRange(byte[] from, byte[] to, RowVisitor visitor);

        /** Reads every row. {@code throttle} receives each row's size and may block to limit the rate. */
        default Recount recount(IntConsumer throttle) {
            return recount(throttle, (key, value) -> {});
        }

        /** Recounts, and also passes each row to the visitor in key order. */
        Recount recount(IntConsumer throttle, RowVisitor visitor);

        /**
         * Visits this segment's subscriber index entries by hash and then key. The scan reads the entries of all
         * segments, and {@code throttle} receives the size of each.
         */
        void scanIndex(IntConsumer throttle, IndexVisitor visitor);

        /** Returns true if the subscriber index maps this hash to this row. */
        boolean isIndexed(long subscriberHash, byte[] key);

        @Override
        void close();
    }

    /**
     * An entry of the subscriber index.
     *
     * @param key the key of the indexed row; must not be modified
     */
    @SuppressWarnings("ArrayRecordComponent")
    record IndexEntry(long subscriberHash, byte[] key) {}

    /** Receives subscriber index entries. It must not modify the key. */
    @FunctionalInterface
    interface IndexVisitor {
        void entry(long subscriberHash, byte[] key);
    }

    /** A new generation of the segment's rows, written beside the current one. */
    interface Install extends AutoCloseable {
        /** Adds a row. Keys must arrive in ascending order. */
        void put(byte[] key, byte[] value);

        /**
         * Makes the new rows current and flushes them, so that they survive a crash once the call returns. If the store
         * is already at the same seq with a larger log index, it keeps that index.
         *
         * @throws DigestMismatchException if the position's digest or live count does not match the rows
         * @throws IllegalArgumentException if the position has a lower seq and a lower log index than the store's position on
         *     the same branch, or belongs to another segment
         */
        void finish(Position position);

        /** Discards the written rows unless {@link #finish} succeeded. */
        @Override
        void close();
    }
}
