package io.nexus.statemachine.storage;

import io.nexus.crdt.records.Conflict;
import io.nexus.crdt.records.RecordBatch;
import io.nexus.crdt.records.RecordSnapshot;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.StateCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a node's records in a separate RocksDB, with the key layout of {@link RecordKeys}. A durable commit syncs the
 * write-ahead log before it returns, because no other log contains the node's own writes. {@link WalSyncer} syncs the
 * other commits in the background. A power failure preserves a prefix of the commits that includes all durable ones.
 */
public final class RocksRecordStore implements RecordDisk {
    /** The number of conflicts to retain. The oldest are deleted first. */
    public static final int CONFLICTS_MAX = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(RocksRecordStore.class);
    private static final byte[] FORMAT = "nexus-records 1".getBytes(StandardCharsets.UTF_8);
    private static final int CLEAN_FLAG = 1;
    private static final int COMPLETE_FLAG = 2;

    private final RecordDatabase database;
    private volatile RecordState state;
    private long nextConflictNumber;

    private RocksRecordStore(RecordDatabase database) {
        this.database = database;
        this.state = RecordState.EMPTY;
    }

    /**
     * Opens the store, or creates an empty one.
     *
     * @param directory a directory used only by this store; it is created if missing
     * @throws StorageFailureException if the store is locked by another process, is corrupt or has an unknown format
     */
    public static RocksRecordStore open(Path directory, StoreOptions options) {
        return open(
                directory, options, failure -> LOG.atError().setCause(failure).log("The record store failed"));
    }

    /**
     * Opens the store as {@link #open(Path, StoreOptions)} does.
     *
     * @param onSyncFailure called once, on a background thread, if the write-ahead log cannot be synced; all later
     *     writes fail
     */
    public static RocksRecordStore open(
            Path directory, StoreOptions options, Consumer<StorageFailureException> onSyncFailure) {
        RocksRecordStore store = new RocksRecordStore(RecordDatabase.open(directory, options, onSyncFailure));
        try {
            store.load();
            return store;
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** Reads all table files, and throws {@link StorageFailureException} if one is corrupt. */
    public void verifyChecksums() {
        RocksDB db = database.enter();
        try {
            db.verifyChecksum();
        } catch (RocksDBException e) {
            throw new StorageFailureException("cannot read from the record store", e);
        } finally {
            database.leave();
        }
    }

    private void load() {
        byte[] format = database.get(RecordKeys.FORMAT);
        if (format == null) {
            database.write(batch -> batch.put(RecordKeys.FORMAT, FORMAT), true);
        } else if (!Arrays.equals(format, FORMAT)) {
            throw new StorageFailureException(
                    "the record store's format is '" + new String(format, StandardCharsets.UTF_8)
                            + "', but this version supports '" + new String(FORMAT, StandardCharsets.UTF_8) + "'");
        }
        byte[] stored = database.get(RecordKeys.STATE);
        state = stored == null ? RecordState.EMPTY : StateCodec.decode(stored);
        List<byte[]> last = new ArrayList<>();
        database.scanReverse(RecordKeys.CONFLICT, (key, value) -> {
            last.add(key);
            return false;
        });
        nextConflictNumber = last.isEmpty() ? 0 : RecordKeys.conflictNumber(last.get(0)) + 1;
    }

    /* --------------- run state --------------- */

    @Override
    public RecordLife life() {
        byte[] bytes = database.get(RecordKeys.LIFE);
        if (bytes == null) {
            return new RecordLife(0, false, false);
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        long incarnation = in.getLong();
        byte flags = in.get();
        return new RecordLife(incarnation, (flags & CLEAN_FLAG) != 0, (flags & COMPLETE_FLAG) != 0);
    }

    @Override
    public void keep(RecordLife life) {
        byte[] bytes = ByteBuffer.allocate(9)
                .putLong(life.incarnation())
                .put((byte) ((life.clean() ? CLEAN_FLAG : 0) | (life.whole() ? COMPLETE_FLAG : 0)))
                .array();
        database.write(batch -> batch.put(RecordKeys.LIFE, bytes), true);
    }

    /* --------------- records --------------- */

    @Override
    public RecordState state() {
        return state;
    }

    @Override
    public @Nullable Revision get(String key) {
        byte[] bytes = database.get(RecordKeys.text(RecordKeys.RECORD, key));
        return bytes == null ? null : RevisionCodec.decode(bytes);
    }

    @Override
    public List<Revision> range(String after, @Nullable String before, int max) {
        List<Revision> found = new ArrayList<>();
        byte[] start = RecordKeys.text(RecordKeys.RECORD, after);
        database.scan(start, (key, value) -> {
            boolean inside = before == null || KEY_ORDER.compare(RecordKeys.text(key), before) < 0;
            if (inside && !Arrays.equals(key, start)) {
                found.add(RevisionCodec.decode(value));
            }
            return inside && found.size() < max;
        });
        return found;
    }

    @Override
    public List<Revision> tombstones(String after, int max) {
        List<Revision> found = new ArrayList<>();
        byte[] start = RecordKeys.text(RecordKeys.TOMBSTONE, after);
        database.scan(start, (key, value) -> {
            Revision tombstone = Arrays.equals(key, start) ? null : get(RecordKeys.text(key));
            if (tombstone != null && !tombstone.live()) {
                found.add(tombstone);
            }
            return found.size() < max;
        });
        return found;
    }

    @Override
    public List<Conflict> conflicts(int max) {
        List<Conflict> found = new ArrayList<>();
        database.scanReverse(RecordKeys.CONFLICT, (key, value) -> {
            found.add(StateCodec.decodeConflict(value));
            return found.size() < max;
        });
        return found;
    }

    @Override
    public void commit(RecordBatch batch, boolean durable) {
        long end = nextConflictNumber + batch.conflicts().size();
        database.write(
                rows -> {
                    for (RecordBatch.Change change : batch.changes()) {
                        put(rows, change);
                    }
                    long number = nextConflictNumber;
                    for (Conflict conflict : batch.conflicts()) {
                        rows.put(RecordKeys.conflict(number), StateCodec.encode(conflict));
                        if (number >= CONFLICTS_MAX) {
                            rows.delete(RecordKeys.conflict(number - CONFLICTS_MAX));
                        }
                        number++;
                    }
                    rows.put(RecordKeys.STATE, StateCodec.encode(batch.after()));
                },
                durable);
        nextConflictNumber = end;
        state = batch.after();
    }

    private static void put(WriteBatch rows, RecordBatch.Change change) throws RocksDBException {
        Revision before = change.before();
        Revision after = change.after();
        if (before != null && (after == null || !after.dot().equals(before.dot()))) {
            rows.delete(RecordKeys.dot(before.dot()));
        }
        if (before != null && !before.live() && (after == null || after.live())) {
            rows.delete(RecordKeys.text(RecordKeys.TOMBSTONE, change.key()));
        }
        byte[] key = RecordKeys.text(RecordKeys.RECORD, change.key());
        if (after == null) {
            rows.delete(key);
            return;
        }
        rows.put(key, RevisionCodec.encode(after));
        rows.put(RecordKeys.dot(after.dot()), change.key().getBytes(StandardCharsets.UTF_8));
        if (!after.live()) {
            rows.put(RecordKeys.text(RecordKeys.TOMBSTONE, change.key()), new byte[0]);
        }
    }

    @Override
    public RecordSnapshot snapshot() {
        return new RocksRecordSnapshot(database);
    }

    @Override
    public void close() {
        database.close();
    }

    static List<Revision> page(RocksIterator rows, int bytesMax) {
        List<Revision> page = new ArrayList<>();
        long bytes = 0;
        while (rows.isValid() && rows.key()[0] == RecordKeys.RECORD && (page.isEmpty() || bytes < bytesMax)) {
            byte[] value = rows.value();
            bytes += value.length;
            page.add(RevisionCodec.decode(value));
            rows.next();
        }
        RocksView.check(rows);
        return page;
    }
}
