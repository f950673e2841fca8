package io.nexus.statemachine.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.WriteBatch;

/**
 * An atomic write of one generation's rows, their subscriber index entries and positions. It keeps {@link RowTotals} up
 * to date. Not thread-safe; the caller holds the guard.
 */
final class RowBatch {
    private static final byte[] EMPTY_VALUE = {};

    private final RocksColumns columns;
    private final int prefix;
    private final RowTotals totals;
    private final WriteBatchEncoder batch = new WriteBatchEncoder();
    private final List<HeapIndex.Entry> indexed = new ArrayList<>();
    private final List<HeapIndex.Entry> unindexed = new ArrayList<>();
    private int rareAdded;
    private int rareRemoved;

    /** @param prefix segment and generation, see {@link DiskKeys#prefix} */
    RowBatch(RocksColumns columns, int prefix, RowTotals totals) {
        this.columns = columns;
        this.prefix = prefix;
        this.totals = totals;
    }

    void change(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
        OptionalLong oldHash = before == null ? OptionalLong.empty() : totals.remove(key, before);
        OptionalLong newHash = after == null ? OptionalLong.empty() : totals.add(key, after);
        if (totals.isRare(key)) {
            rareAdded += after == null ? 0 : 1;
            rareRemoved += before == null ? 0 : 1;
        }
        byte[] rowKey = DiskKeys.row(prefix, key);
        if (after != null) {
            batch.put(columns.rowsId, rowKey, after);
        } else {
            batch.delete(columns.rowsId, rowKey);
        }
        if (!oldHash.equals(newHash)) {
            if (oldHash.isPresent()) {
                unindex(oldHash.getAsLong(), rowKey);
            }
            if (newHash.isPresent()) {
                index(newHash.getAsLong(), rowKey);
            }
        }
    }

    /** Deletes the suspect entry if it is wrong, and writes the entry that the row should have. */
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

    /** Removes the index entry and rare-row count of a row that {@link #deleteAll} will delete. */
    void unindexRow(byte[] key, byte[] value, IndexRule rule) {
        OptionalLong hash = rule.subscriberHash(key, value);
        if (hash.isPresent()) {
            unindex(hash.getAsLong(), DiskKeys.row(prefix, key));
        }
        rareRemoved += totals.isRare(key) ? 1 : 0;
    }

    private void unindex(long subscriberHash, byte[] rowKey) {
        batch.delete(columns.subscribersId, DiskKeys.subscriber(subscriberHash, rowKey));
        unindexed.add(new HeapIndex.Entry(subscriberHash, rowKey));
    }

    private void index(long subscriberHash, byte[] rowKey) {
        batch.put(columns.subscribersId, DiskKeys.subscriber(subscriberHash, rowKey), EMPTY_VALUE);
        indexed.add(new HeapIndex.Entry(subscriberHash, rowKey));
    }

    /** Deletes all rows of the generation. The caller must remove their index entries with {@link #unindexRow}. */
    void deleteAll() {
        batch.deleteRange(columns.rowsId, DiskKeys.row(prefix, new byte[0]), DiskKeys.row(prefix + 1, new byte[0]));
    }

    void position(StoredPosition stored) {
        batch.put(columns.positionsId, DiskKeys.position(stored.position().stream()), stored.encode());
    }

    long bytes() {
        return batch.size();
    }

    /** Writes the batch and clears it for reuse. */
    void write() {
        columns.rareRows().add(rareAdded);
        try (WriteBatch encoded = batch.toWriteBatch()) {
            columns.write(encoded);
        }
        columns.rareRows().remove(rareRemoved);
        columns.heapIndex().change(indexed, unindexed);
        rareAdded = 0;
        rareRemoved = 0;
        batch.clear();
        indexed.clear();
        unindexed.clear();
    }
}
