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
 * calls may block on disk. After a {@link StorageFailure} the node must stop; nothing is retried. Arrays passed to the
 * store must not be modified afterwards.
 */
public interface SegmentStore extends Rows {
    int segment();

    /** Returns the current position, including unflushed writes; null before the first write. */
    @Nullable
    Position position();

    /** The least position that any crash leaves: that of the last flush, null before it. Never beyond position(). */
    @Nullable
    Position flushedPosition();

    /**
     * Writes the rows and the position in one atomic batch, without waiting for a sync. {@code after} must be on the
     * branch of position() with seq larger by one and a larger log index, or be the first step of a newer incarnation.
     * The first write of a stream has seq 1, or seq 0 and no rows. Digest and live count of {@code after} are computed by the store: those given are ignored.
     *
     * @return the position stored, with its digest and live count
     */
    Position commit(Position after, List<RowUpdate> updates);

    /**
     * Commits another node's change set like {@link #commit}, reading the previous row values itself. The change set
     * may be the first of a newer incarnation.
     *
     * @return the stored position, equal to {@code step.after()}
     * @throws DigestMismatch if digest or live count would differ from the change set's; nothing is written
     */
    Position commitStep(Step step);

    /** Moves only term, index and clock of the position: for log entries that changed no row. Never goes back. */
    void advance(long term, long index, long clockMillis);

    /**
     * Atomically applies corrections that bring the rows to another node's position. Digest and live count are verified
     * starting from the recount, not from the stored position.
     *
     * @param found a recount of this store's current rows
     * @param position the resulting position: equal or ahead on the same branch, or on a newer incarnation
     * @throws DigestMismatch if the corrected rows would not match the position; nothing is written
     * @throws IllegalArgumentException if the position is behind, or the store was written after the recount
     */
    void correct(Recount found, Position position, List<RowChange> changes);

    /** Rebuilds these subscriber index entries from the current rows. May run concurrently with the writer. */
    void mendIndex(List<IndexEntry> suspects);

    /** A consistent view of all rows with the position they belong to; null before the first write. */
    @Nullable
    StoreSnapshot snapshot();

    /**
     * Starts to replace the whole segment by rows from elsewhere; readers keep the old rows until it is finished. One
     * at a time.
     */
    Install install();

    /** Rows of one moment, in key order. Holds back compaction and the closing of the store: close it within minutes. */
    interface StoreSnapshot extends Rows, AutoCloseable {
        Position position();

        /**
         * The rows with keys in a range, in unsigned key order.
         *
         * @param to exclusive; empty: to the last row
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

        /** True if the subscriber index leads from this hash to this row. */
        boolean isIndexed(long subscriberHash, byte[] key);

        @Override
        void close();
    }

    /**
     * An entry of the subscriber index.
     *
     * @param key of the row that it leads to; not to be modified
     */
    @SuppressWarnings("ArrayRecordComponent")
    record IndexEntry(long subscriberHash, byte[] key) {}

    /** Must not modify the key. */
    @FunctionalInterface
    interface IndexVisitor {
        void entry(long subscriberHash, byte[] key);
    }

    /** A new generation of the segment's rows, written beside the current one. */
    interface Install extends AutoCloseable {
        /** Ascending keys. */
        void put(byte[] key, byte[] value);

        /**
         * Makes the new rows the segment's rows and flushes: on return they survive a crash. At the seq that the store
         * has, it keeps the log index that it has, if that is larger.
         *
         * @throws DigestMismatch if digest and live count of the position are not those of the rows
         * @throws IllegalArgumentException if the position is behind the one that the store has on the same branch, or
         *     of another segment
         */
        void finish(Position position);

        /** Abandons what was written unless finish returned. */
        @Override
        void close();
    }
}
