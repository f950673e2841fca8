package io.nexus.statemachine.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Changes that go to disk together: rows of one generation with their entries in the subscriber index, and positions.
 * Keeps a {@link RowTotals} of the rows. Single-threaded; the caller holds the gate.
 */
final class RowBatch implements AutoCloseable {
    private static final byte[] NOTHING = {};

    private final RocksColumns columns;
    private final int prefix;
    private final RowTotals tally;
    private final WriteBatch batch = new WriteBatch();
    private final List<HeapIndex.Entry> indexed = new ArrayList<>();
    private final List<HeapIndex.Entry> unindexed = new ArrayList<>();
    private int rareAdded;
    private int rareRemoved;

    /** @param prefix segment and generation, see {@link DiskKeys#prefix} */
    RowBatch(RocksColumns columns, int prefix, RowTotals tally) {
        this.columns = columns;
        this.prefix = prefix;
        this.tally = tally;
    }

    void change(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
        OptionalLong oldHash = before == null ? OptionalLong.empty() : tally.remove(key, before);
        OptionalLong newHash = after == null ? OptionalLong.empty() : tally.add(key, after);
        if (tally.isRare(key)) {
            rareAdded += after == null ? 0 : 1;
            rareRemoved += before == null ? 0 : 1;
        }
        try {
            byte[] rowKey = DiskKeys.row(prefix, key);
            if (after != null) {
                batch.put(columns.rows(), rowKey, after);
            } else {
                batch.delete(columns.rows(), rowKey);
            }
            if (!oldHash.equals(newHash)) {
                if (oldHash.isPresent()) {
                    unindex(oldHash.getAsLong(), rowKey);
                }
                if (newHash.isPresent()) {
                    index(newHash.getAsLong(), rowKey);
                }
            }
        } catch (RocksDBException e) {
            throw new StorageFailure("cannot write", e);
        }
    }

    /** The entry goes, and the one that the row should have is there: whatever was wrong with them. */
    void repairIndexEntry(SegmentStore.IndexEntry suspect, byte @Nullable [] row, IndexRule rule) {
        byte[] key = suspect.key();
        OptionalLong correctHash = row == null ? OptionalLong.empty() : rule.subscriberHash(key, row);
        byte[] rowKey = DiskKeys.row(prefix, key);
        if (correctHash.isEmpty() || correctHash.getAsLong() != suspect.subscriberHash()) {
            unindex(suspect.subscriberHash(), rowKey);
        }
        if (correctHash.isPresent()) {
            index(correctHash.getAsLong(), rowKey);
        }
    }

    /** What is elsewhere of a row that {@link #deleteAll} will take away. */
    void unindexRow(byte[] key, byte[] value, IndexRule rule) {
        OptionalLong hash = rule.subscriberHash(key, value);
        if (hash.isPresent()) {
            unindex(hash.getAsLong(), DiskKeys.row(prefix, key));
        }
        rareRemoved += tally.isRare(key) ? 1 : 0;
    }

    private void unindex(long subscriberHash, byte[] rowKey) {
        try {
            batch.delete(columns.subscribers(), DiskKeys.subscriber(subscriberHash, rowKey));
        } catch (RocksDBException e) {
            throw new StorageFailure("cannot write", e);
        }
        unindexed.add(new HeapIndex.Entry(subscriberHash, rowKey));
    }

    private void index(long subscriberHash, byte[] rowKey) {
        try {
            batch.put(columns.subscribers(), DiskKeys.subscriber(subscriberHash, rowKey), NOTHING);
        } catch (RocksDBException e) {
            throw new StorageFailure("cannot write", e);
        }
        indexed.add(new HeapIndex.Entry(subscriberHash, rowKey));
    }

    /** Takes all rows of the generation away, and leaves their entries in the index. */
    void deleteAll() {
        try {
            batch.deleteRange(columns.rows(), DiskKeys.row(prefix, new byte[0]), DiskKeys.row(prefix + 1, new byte[0]));
        } catch (RocksDBException e) {
            throw new StorageFailure("cannot write", e);
        }
    }

    void position(StoredPosition stored) {
        try {
            batch.put(columns.positions(), DiskKeys.position(stored.position().stream()), stored.encode());
        } catch (RocksDBException e) {
            throw new StorageFailure("cannot write", e);
        }
    }

    long bytes() {
        return batch.getDataSize();
    }

    /** Writes what was collected and is empty again. */
    void write() {
        columns.rareRows().add(rareAdded);
        columns.write(batch);
        columns.rareRows().remove(rareRemoved);
        columns.heapIndex().change(indexed, unindexed);
        rareAdded = 0;
        rareRemoved = 0;
        batch.clear();
        indexed.clear();
        unindexed.clear();
    }

    @Override
    public void close() {
        batch.close();
    }
}
