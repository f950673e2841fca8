package io.nexus.statemachine.storage;

import io.nexus.statemachine.storage.Rows.RowTaker;
import io.nexus.statemachine.storage.Rows.RowVisitor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Reads through given options: of the present, or of one snapshot. Rows are named by segment and generation, see
 * {@link DiskKeys#prefix}. Thread-safe as far as the visitors are; the caller holds the gate.
 */
final class RocksView {
    /** So many rows of a subscriber are read for who must not wait: many times more than a gateway gives one. */
    private static final int MAX_CACHED_READ_ROWS = 64;

    private final RocksColumns columns;
    private final IndexRule rule;
    private final ReadOptions options;
    private final ReadOptions bySubscriber;
    private final @Nullable HeapIndex heapIndex;
    private final int rowsMax;

    /** @param heapIndex null if the options are not those of the present */
    RocksView(
            RocksColumns columns,
            IndexRule rule,
            ReadOptions options,
            ReadOptions bySubscriber,
            @Nullable HeapIndex heapIndex) {
        this.columns = columns;
        this.rule = rule;
        this.options = options;
        this.bySubscriber = bySubscriber;
        this.heapIndex = heapIndex;
        this.rowsMax = options.readTier() == ReadTier.BLOCK_CACHE_TIER ? MAX_CACHED_READ_ROWS : Integer.MAX_VALUE;
    }

    byte @Nullable [] get(int prefix, byte[] key) {
        return columns.get(columns.rows(), options, DiskKeys.row(prefix, key));
    }

    @Nullable
    StoredPosition position(int segment) {
        byte[] bytes = columns.get(columns.positions(), options, DiskKeys.position(segment));
        return bytes == null ? null : StoredPosition.decode(bytes);
    }

    /** Visits the rows with keys from start on that share its first bytes. */
    void scan(int prefix, byte[] start, RowVisitor visitor) {
        scan(prefix, start, () -> true, visitor);
    }

    /**
     * Visits them, unless the generation turns out to be replaced already.
     *
     * @param valid asked once when the view of this scan is fixed
     * @return false, with nothing visited, if it was not valid
     */
    boolean scan(int prefix, byte[] start, BooleanSupplier valid, RowVisitor visitor) {
        return scan(prefix, start, start, valid, all(visitor));
    }

    /**
     * The same from a key on, until the visitor has had enough.
     *
     * @param from with or behind start
     */
    boolean scan(int prefix, byte[] start, byte[] from, BooleanSupplier valid, RowTaker visitor) {
        byte[] first = DiskKeys.row(prefix, Arrays.compareUnsigned(from, start) < 0 ? start : from);
        return scan(first, DiskKeys.upperBound(DiskKeys.row(prefix, start)), valid, visitor);
    }

    /** Visits the rows from one key up to another; to the last one if {@code to} is empty. */
    void scanRange(int prefix, byte[] from, byte[] to, RowVisitor visitor) {
        byte[] end = to.length == 0 ? DiskKeys.upperBound(DiskKeys.row(prefix, to)) : DiskKeys.row(prefix, to);
        scan(DiskKeys.row(prefix, from), end, () -> true, all(visitor));
    }

    private static RowTaker all(RowVisitor visitor) {
        return (key, value) -> {
            visitor.row(key, value);
            return true;
        };
    }

    private boolean scan(byte[] first, byte[] last, BooleanSupplier valid, RowTaker visitor) {
        try (Slice end = new Slice(last);
                ReadOptions bounded = new ReadOptions(options).setIterateUpperBound(end);
                RocksIterator rows = columns.db().newIterator(columns.rows(), bounded)) {
            if (!valid.getAsBoolean()) {
                return false;
            }
            rows.seek(first);
            boolean more = true;
            while (more && rows.isValid()) {
                byte[] key = rows.key();
                more = visitor.take(Arrays.copyOfRange(key, DiskKeys.PREFIX_BYTES, key.length), rows.value());
                rows.next();
            }
            check(rows);
        }
        return true;
    }

    /**
     * The allocations of a subscriber in the generations that are wanted.
     *
     * @return null if index and rows do not agree, because they were not read at one moment
     */
    @Nullable
    List<Holding> holdings(long hash, IntPredicate wanted) {
        List<byte[]> rowKeys = heapIndex == null ? null : heapIndex.find(hash);
        if (rowKeys != null) {
            return holdings(rowKeys, hash, wanted);
        }
        try (RocksIterator index = subscriberIndex()) {
            return holdings(index, hash, wanted);
        }
    }

    /** The same by entries of the index as they were a moment ago. */
    @Nullable
    List<Holding> holdings(List<byte[]> rowKeys, long hash, IntPredicate wanted) {
        if (rowKeys.size() > rowsMax) {
            throw new NotCached();
        }
        List<Holding> found = new ArrayList<>(rowKeys.size());
        for (byte[] rowKey : rowKeys) {
            int prefix = ByteBuffer.wrap(rowKey).getInt();
            if (wanted.test(prefix)) {
                byte[] key = Arrays.copyOfRange(rowKey, DiskKeys.PREFIX_BYTES, rowKey.length);
                byte[] value = columns.get(columns.rows(), options, rowKey);
                if (value == null || !holds(key, value, hash)) {
                    return null;
                }
                found.add(new Holding(prefix >>> 16, key, value));
            }
        }
        return found;
    }

    /** For any number of {@link #holdings}; the caller closes it. */
    RocksIterator subscriberIndex() {
        return columns.db().newIterator(columns.subscribers(), bySubscriber);
    }

    /** The same by an index that is open already: its entries are as old as it is, the rows are of now. */
    @Nullable
    List<Holding> holdings(RocksIterator index, long hash, IntPredicate wanted) {
        List<byte[]> rowKeys = new ArrayList<>(2);
        byte[] start = ByteBuffer.allocate(DiskKeys.HASH_BYTES).putLong(hash).array();
        index.seek(start);
        while (index.isValid()) {
            byte[] entry = index.key();
            if (!Arrays.equals(entry, 0, DiskKeys.HASH_BYTES, start, 0, DiskKeys.HASH_BYTES)) {
                break;
            }
            rowKeys.add(Arrays.copyOfRange(entry, DiskKeys.HASH_BYTES, entry.length));
            index.next();
        }
        check(index);
        return holdings(rowKeys, hash, wanted);
    }

    /** The entries of the index from a hash on, compared without sign, until the taker has had enough. */
    void scanIndex(long from, Predicate<HeapIndex.Entry> visitor) {
        try (ReadOptions whole = new ReadOptions(options).setTotalOrderSeek(true);
                RocksIterator index = columns.db().newIterator(columns.subscribers(), whole)) {
            index.seek(ByteBuffer.allocate(DiskKeys.HASH_BYTES).putLong(from).array());
            boolean more = true;
            while (more && index.isValid()) {
                byte[] entry = index.key();
                long hash = ByteBuffer.wrap(entry).getLong();
                more = visitor.test(
                        new HeapIndex.Entry(hash, Arrays.copyOfRange(entry, DiskKeys.HASH_BYTES, entry.length)));
                index.next();
            }
            check(index);
        }
    }

    /** Whatever generation they lead into. */
    List<Long> subscriberHashes(long from, int max) {
        List<Long> found = new ArrayList<>();
        if (max > 0) {
            scanIndex(from, entry -> {
                if (found.isEmpty() || found.get(found.size() - 1) != entry.hash()) {
                    found.add(entry.hash());
                }
                return found.size() < max;
            });
        }
        return found;
    }

    /** The entries of the subscriber index that lead into one generation, of all that there are. */
    void scanIndex(int prefix, IntConsumer throttle, SegmentStore.IndexVisitor visitor) {
        scanIndex(0, entry -> {
            byte[] rowKey = entry.rowKey();
            throttle.accept(DiskKeys.HASH_BYTES + rowKey.length);
            if (ByteBuffer.wrap(rowKey).getInt() == prefix) {
                repairHeapIndex(entry);
                visitor.entry(entry.hash(), Arrays.copyOfRange(rowKey, DiskKeys.PREFIX_BYTES, rowKey.length));
            }
            return true;
        });
    }

    /** An entry that is still there must be known in the heap too. */
    private void repairHeapIndex(HeapIndex.Entry entry) {
        byte[] onDisk = DiskKeys.subscriber(entry.hash(), entry.rowKey());
        if (columns.heapIndex().lacks(entry) && columns.get(columns.subscribers(), columns.latest, onDisk) != null) {
            columns.heapIndex().change(List.of(entry), List.of());
        }
    }

    boolean isIndexed(int prefix, long hash, byte[] key) {
        return columns.get(columns.subscribers(), options, DiskKeys.subscriber(hash, DiskKeys.row(prefix, key)))
                != null;
    }

    private boolean holds(byte[] key, byte[] value, long hash) {
        var actual = rule.subscriberHash(key, value);
        return actual.isPresent() && actual.getAsLong() == hash;
    }

    static void check(RocksIterator iterator) {
        try {
            iterator.status();
        } catch (RocksDBException e) {
            throw RocksColumns.cannotRead(e);
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    record Holding(int segment, byte[] key, byte[] value) {}
}
