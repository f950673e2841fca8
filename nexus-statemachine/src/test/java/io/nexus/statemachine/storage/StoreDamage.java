package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Does to a store on disk what a failing disk or a stray write does: rows change and nothing else knows. */
public final class StoreDamage {
    private StoreDamage() {}

    /** The subscriber index loses the row, or gets an entry that leads to it, on disk and in the heap. */
    public static void alterIndex(RocksNodeStore store, int segment, long hash, byte[] key, boolean there) {
        RocksColumns columns = store.columns();
        columns.enter();
        try (WriteBatch batch = new WriteBatch()) {
            int prefix = DiskKeys.prefix(segment, store.segment(segment).generation());
            byte[] rowKey = DiskKeys.row(prefix, key);
            byte[] entry = DiskKeys.subscriber(hash, rowKey);
            List<HeapIndex.Entry> changed = List.of(new HeapIndex.Entry(hash, rowKey));
            columns.heapIndex().change(there ? changed : List.of(), there ? List.of() : changed);
            if (there) {
                batch.put(columns.subscribers(), entry, new byte[0]);
            } else {
                batch.delete(columns.subscribers(), entry);
            }
            columns.write(batch);
        } catch (RocksDBException e) {
            throw new StorageFailureException("cannot damage", e);
        } finally {
            columns.leave();
        }
    }

    /** Rows that contradict each other and still add up to their position: as a fault of the program would leave them. */
    public static void corrupt(RocksNodeStore store, int segment, byte[] key, byte @Nullable [] value) {
        alter(store, segment, key, value);
        RocksColumns columns = store.columns();
        columns.enter();
        try (SegmentStore.StoreSnapshot snapshot = store.segment(segment).snapshot();
                WriteBatch batch = new WriteBatch()) {
            Recount found = snapshot.recount(bytes -> {});
            Position now = RowTotals.of(store.rule(), found).applyTo(found.position());
            batch.put(
                    columns.positions(),
                    DiskKeys.position(segment),
                    new StoredPosition(store.segment(segment).generation(), now).encode());
            columns.write(batch);
            store.flush();
        } catch (RocksDBException e) {
            throw new StorageFailureException("cannot damage", e);
        } finally {
            columns.leave();
        }
    }

    /** @param value null: the row is gone */
    public static void alter(RocksNodeStore store, int segment, byte[] key, byte @Nullable [] value) {
        RocksColumns columns = store.columns();
        columns.enter();
        try (WriteBatch batch = new WriteBatch()) {
            int prefix = DiskKeys.prefix(segment, store.segment(segment).generation());
            byte[] row = DiskKeys.row(prefix, key);
            if (value == null) {
                batch.delete(columns.rows(), row);
            } else {
                batch.put(columns.rows(), row, value);
            }
            columns.write(batch);
        } catch (RocksDBException e) {
            throw new StorageFailureException("cannot damage", e);
        } finally {
            columns.leave();
        }
    }
}
