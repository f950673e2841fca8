package io.nexus.statemachine.storage;

import io.nexus.crdt.records.Origin;
import io.nexus.crdt.records.RecordSnapshot;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.StateCodec;
import io.nexus.crdt.records.VersionVector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;

/** A snapshot of the record store. Holds the store's guard until closed. Not thread-safe. */
final class RocksRecordSnapshot implements RecordSnapshot {
    private final RecordDatabase database;
    private final RocksDB db;
    private final Snapshot snapshot;
    private final ReadOptions options;
    private final List<RocksIterator> iterators = new ArrayList<>();
    private final RecordState state;
    private boolean closed;

    RocksRecordSnapshot(RecordDatabase database) {
        this.database = database;
        this.db = database.enter();
        this.snapshot = db.getSnapshot();
        this.options = new ReadOptions().setSnapshot(snapshot);
        try {
            byte[] stored = get(RecordKeys.STATE);
            this.state = stored == null ? RecordState.EMPTY : StateCodec.decode(stored);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    public RecordState state() {
        return state;
    }

    @Override
    public Cursor all() {
        RocksIterator rows = iterator();
        rows.seek(new byte[] {RecordKeys.RECORD});
        return bytesMax -> RocksRecordStore.page(rows, bytesMax);
    }

    @Override
    public Cursor beyond(VersionVector known) {
        return new MissingRevisionsCursor(known);
    }

    private RocksIterator iterator() {
        RocksIterator rows = db.newIterator(options);
        iterators.add(rows);
        return rows;
    }

    private byte @Nullable [] get(byte[] key) {
        try {
            return db.get(options, key);
        } catch (RocksDBException e) {
            throw new StorageFailureException("cannot read from the record store", e);
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            iterators.forEach(RocksIterator::close);
            options.close();
            db.releaseSnapshot(snapshot);
            database.leave();
        }
    }

    /** Iterates origin by origin, starting after the last write that the peer knows. */
    private final class MissingRevisionsCursor implements Cursor {
        private final VersionVector known;
        private final Iterator<Map.Entry<Origin, Long>> origins;
        private final RocksIterator dots = iterator();
        private byte[] start = new byte[0];

        MissingRevisionsCursor(VersionVector known) {
            this.known = known;
            // Include writes ahead of the vector: they may have replaced writes that it covers.
            VersionVector local = state.vector().join(state.ahead());
            this.origins = local.beyond(known).seqs().entrySet().iterator();
        }

        @Override
        public List<Revision> next(int bytesMax) {
            List<Revision> page = new ArrayList<>();
            long bytes = 0;
            while (page.isEmpty() || bytes < bytesMax) {
                boolean inside = start.length > 0 && dots.isValid() && RecordKeys.sameOrigin(dots.key(), start);
                if (!inside) {
                    if (!origins.hasNext()) {
                        break;
                    }
                    Origin origin = origins.next().getKey();
                    start = RecordKeys.dot(origin, known.seq(origin) + 1);
                    dots.seek(start);
                    continue;
                }
                bytes += add(page, dots.value());
                dots.next();
            }
            RocksView.check(dots);
            return page;
        }

        private long add(List<Revision> page, byte[] key) {
            byte[] value = get(RecordKeys.text(RecordKeys.RECORD, new String(key, StandardCharsets.UTF_8)));
            if (value == null) {
                throw new StorageFailureException("the write index refers to a missing record");
            }
            page.add(RevisionCodec.decode(value));
            return value.length;
        }
    }
}
