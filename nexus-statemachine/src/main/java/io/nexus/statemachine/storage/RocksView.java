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
 * Reads either the latest data or one snapshot, depending on its read options. A prefix selects segment and generation,
 * see {@link DiskKeys#prefix}. Thread-safe if the visitors are. The caller holds the guard.
 */
final class RocksView {
    /** The row limit per subscriber for non-blocking reads, far above what a BNG allocates to one subscriber. */
    private static final int MAX_CACHED_READ_ROWS = 64;

    private final RocksColumns columns;
    private final IndexRule rule;
    private final ReadOptions options;
    private final ReadOptions bySubscriber;
    private final @Nullable HeapIndex heapIndex;
    private final int rowsMax;

    /**
     * @param heapIndex null when reading a snapshot
     */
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

    /** Visits the rows whose keys begin with {@code start}. */
    void scan(int prefix, byte[] start, RowVisitor visitor) {
        scan(prefix, start, () -> true, visitor);
    }

    /**
     * Visits the rows whose keys begin with {@code start}, unless the generation has been replaced.
     *
     * @param valid evaluated once, after the iterator has fixed its view
     * @return false, with nothing visited, if the generation was replaced
     */
    boolean scan(int prefix, byte[] start, BooleanSupplier valid, RowVisitor visitor) {
        return scan(prefix, start, start, valid, all(visitor));
    }

    /** Scans from the greater of {@code from} and {@code start} until the visitor returns false. */
    boolean scan(int prefix, byte[] start, byte[] from, BooleanSupplier valid, RowTaker visitor) {
        byte[] first = DiskKeys.row(prefix, Arrays.compareUnsigned(from, start) < 0 ? start : from);
        return scan(first, DiskKeys.upperBound(DiskKeys.row(prefix, start)), valid, visitor);
    }

    /** Visits the rows in the range [{@code from}, {@code to}). An empty {@code to} means no upper bound. */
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

    private boolean scan(byte[] first, byte[] upperBound, BooleanSupplier valid, RowTaker visitor) {
        try (Slice end = new Slice(upperBound);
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
     * Returns a subscriber's rows in the generations that pass the filter, or null if a concurrent write made index and
     * rows disagree.
     */
    @Nullable
    List<Holding> holdings(long hash, IntPredicate prefixFilter) {
        List<byte[]> rowKeys = heapIndex == null ? null : heapIndex.find(hash);
        if (rowKeys != null) {
            return holdings(rowKeys, hash, prefixFilter);
        }
        try (RocksIterator index = subscriberIndex()) {
            return holdings(index, hash, prefixFilter);
        }
    }

    /** Resolves index entries that were read earlier; returns null if they disagree with the rows. */
    @Nullable
    List<Holding> holdings(List<byte[]> rowKeys, long hash, IntPredicate prefixFilter) {
        if (rowKeys.size() > rowsMax) {
            throw new NotCachedException();
        }
        List<Holding> found = new ArrayList<>(rowKeys.size());
        for (byte[] rowKey : rowKeys) {
            int prefix = ByteBuffer.wrap(rowKey).getInt();
            if (prefixFilter.test(prefix)) {
                byte[] key = Arrays.copyOfRange(rowKey, DiskKeys.PREFIX_BYTES, rowKey.length);
                byte[] value = columns.get(columns.rows(), options, rowKey);
                if (value == null || !isIndexedUnder(key, value, hash)) {
                    return null;
                }
                found.add(new Holding(prefix >>> 16, key, value));
            }
        }
        return found;
    }

    /** Opens an index iterator that any number of {@link #holdings} calls can share. The caller must close it. */
    RocksIterator subscriberIndex() {
        return columns.db().newIterator(columns.subscribers(), bySubscriber);
    }

    /** Looks up through an open iterator, whose entries may be older than the rows. */
    @Nullable
    List<Holding> holdings(RocksIterator index, long hash, IntPredicate prefixFilter) {
        return holdings(index, hash, new byte[0], prefixFilter);
    }

    /** Reads only the entries whose on-disk row keys begin with these bytes. */
    @Nullable
    List<Holding> holdings(RocksIterator index, long hash, byte[] rowKeyPrefix, IntPredicate prefixFilter) {
        List<byte[]> rowKeys = new ArrayList<>(2);
        byte[] start = DiskKeys.subscriber(hash, rowKeyPrefix);
        index.seek(start);
        while (index.isValid() && rowKeys.size() <= rowsMax) {
            byte[] entry = index.key();
            if (!Arrays.equals(entry, 0, start.length, start, 0, start.length)) {
                break;
            }
            rowKeys.add(Arrays.copyOfRange(entry, DiskKeys.HASH_BYTES, entry.length));
            index.next();
        }
        check(index);
        return holdings(rowKeys, hash, prefixFilter);
    }

    /** Visits index entries from a hash on, in unsigned order, until the visitor returns false. */
    void scanIndex(long from, Predicate<HeapIndex.Entry> visitor) {
        try (ReadOptions totalOrder = new ReadOptions(options).setTotalOrderSeek(true);
                RocksIterator index = columns.db().newIterator(columns.subscribers(), totalOrder)) {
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

    /** Returns distinct hashes from all generations. */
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

    /** Scans the whole subscriber index and visits the entries of one generation. */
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

    /** Adds an entry to the heap index if it is missing there but still exists on disk. */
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

    private boolean isIndexedUnder(byte[] key, byte[] value, long hash) {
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
