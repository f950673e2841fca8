package io.nexus.server.watch;

import io.nexus.crdt.Cursor;
import io.nexus.crdt.Position;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of one segment's recent change sets for watchers, bounded by size and count. Readers keep their own
 * cursors. Unlike the feed's ring, it holds only watchable rows, and it includes their previous values.
 *
 * <p>One thread appends, and any thread may read. The lock is held only to copy references.
 */
final class ChangeRing {
    static final int MAX_CHANGE_SETS = 16_384;
    private static final int ROW_BYTES = 128; // An initial estimate; most rows are smaller.
    private static final int SLOT_BYTES = 48; // The approximate object overhead of a slot.

    private final int maxChangeSets;
    private volatile long maxBytes;
    private Slot[] slots = {};
    private @Nullable Cursor head;
    private int count;
    private long bytes;
    private int epoch;

    /** Creates an empty ring. The newest change set is always kept, even if it exceeds {@code maxBytes}. */
    ChangeRing(long maxBytes, int maxChangeSets) {
        this.maxBytes = maxBytes;
        this.maxChangeSets = maxChangeSets;
    }

    /** Changes the size limit, which applies from the next change set. */
    void setMaxBytes(long limit) {
        maxBytes = limit;
    }

    /** One change set. The serving thread caches its decoded form here, for all watchers. */
    static final class Slot {
        private static final Slot NONE = new Slot(List.of());

        /**
         * The key, old value and new value of each row. They share one array, because many objects that live for
         * seconds lengthen garbage collection pauses.
         */
        private final byte[] packed;

        @Nullable
        List<WatchChange> decoded;

        private Slot(List<RowUpdate> rows) {
            ByteWriter out = new ByteWriter(rows.size() * ROW_BYTES);
            for (RowUpdate row : rows) {
                out.bytes(row.key());
                value(out, row.before());
                value(out, row.after());
            }
            this.packed = out.toByteArray();
        }

        List<RowUpdate> rows() {
            List<RowUpdate> rows = new ArrayList<>();
            ByteReader in = new ByteReader(packed);
            while (in.remaining() > 0) {
                rows.add(new RowUpdate(in.bytes(), value(in), value(in)));
            }
            return rows;
        }

        private int bytes() {
            return SLOT_BYTES + packed.length;
        }

        private static void value(ByteWriter out, byte @Nullable [] value) {
            out.bool(value != null);
            if (value != null) {
                out.bytes(value);
            }
        }

        private static byte @Nullable [] value(ByteReader in) {
            return in.bool() ? in.bytes() : null;
        }
    }

    /**
     * The extent of the ring at one moment.
     *
     * @param oldest the ring holds the change sets after this seq
     * @param epoch incremented whenever the head jumps instead of advancing by one change set
     */
    record View(@Nullable Cursor head, long oldest, int epoch) {}

    synchronized View view() {
        return new View(head, head == null ? 0 : head.seq() - count, epoch);
    }

    /** Sets the initial head to the store's position. Does nothing if the ring has a head. */
    synchronized void open(Cursor cursor) {
        if (head == null) {
            head = cursor;
        }
    }

    /** Empties the ring, because the store jumped to this position without change sets. */
    synchronized void reset(Cursor cursor) {
        while (count > 0) {
            evictOldest();
        }
        head = cursor;
        epoch++;
    }

    void append(Position after, List<RowUpdate> rows) {
        append(Cursor.at(after), new Slot(rows));
    }

    private synchronized void append(Cursor cursor, Slot slot) {
        if (head == null) {
            head = cursor.atSeq(cursor.seq() - 1);
        } else if (!head.sameBranch(cursor) || head.seq() + 1 != cursor.seq()) {
            reset(cursor.atSeq(cursor.seq() - 1));
        }
        if (slots.length == 0) {
            slots = new Slot[maxChangeSets]; // Allocated lazily: most single-replica segments never exist.
        }
        while (count > 0 && (count == slots.length || bytes + slot.bytes() > maxBytes)) {
            evictOldest();
        }
        slots[index(cursor.seq())] = slot;
        head = cursor;
        count++;
        bytes += slot.bytes();
    }

    /** Returns the change set with this seq, or null if it was evicted or has not arrived. */
    synchronized @Nullable Slot get(long seq) {
        Cursor newest = head;
        return newest == null || seq > newest.seq() || seq <= newest.seq() - count ? null : slots[index(seq)];
    }

    private void evictOldest() {
        Cursor newest = head;
        if (newest == null) {
            return;
        }
        int oldest = index(newest.seq() - count + 1);
        bytes -= slots[oldest].bytes();
        slots[oldest] = Slot.NONE;
        count--;
    }

    private int index(long seq) {
        return (int) (seq % slots.length);
    }
}
