package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;
import io.nexus.statemachine.model.Invariant;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/**
 * A snapshot of the whole store that exposes one segment's rows. It holds the store's guard until closed, and has its
 * own guard so that it can be closed during a read.
 */
final class RocksSnapshot implements SegmentStore.StoreSnapshot {
    private final RocksColumns columns;
    private final IndexRule rule;
    private final Snapshot snapshot;
    private final ReadOptions options;
    private final ReadOptions bySubscriber;
    private final RocksView view;
    private final @Nullable StoredPosition stored;
    private final NativeHandleGuard guard = new NativeHandleGuard("the snapshot", this::free);

    RocksSnapshot(RocksColumns columns, IndexRule rule, int segment) {
        columns.enter();
        this.columns = columns;
        this.rule = rule;
        this.snapshot = columns.db().getSnapshot();
        this.options = new ReadOptions().setSnapshot(snapshot);
        this.bySubscriber = new ReadOptions().setPrefixSameAsStart(true).setSnapshot(snapshot);
        this.view = new RocksView(columns, rule, options, bySubscriber, null);
        try {
            // Read the position through the snapshot, so that it matches the rows despite concurrent writes.
            this.stored = view.position(segment);
        } catch (RuntimeException e) {
            free();
            throw e;
        }
    }

    /** Returns false if the segment had no position when the snapshot was taken, and so has no rows to read. */
    boolean present() {
        return stored != null;
    }

    /** Returns a subscriber's rows in the segments whose key prefix passes the filter. */
    List<RocksView.Holding> holdings(long hash, IntPredicate prefixFilter) {
        guard.enter();
        try {
            List<RocksView.Holding> found =
                    view.holdings(hash, prefix -> prefixFilter.test(prefix) && isCurrent(prefix));
            Invariant.check(found != null, "the subscriber index refers to missing rows for hash %x", hash);
            return Objects.requireNonNull(found);
        } finally {
            guard.leave();
        }
    }

    private boolean isCurrent(int prefix) {
        StoredPosition position = view.position(prefix >>> 16);
        return position != null && position.generation() == (prefix & 0xffff);
    }

    private StoredPosition stored() {
        return Objects.requireNonNull(stored);
    }

    private int prefix() {
        return DiskKeys.prefix(stored().position().stream(), stored().generation());
    }

    @Override
    public Position position() {
        return stored().position();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        guard.enter();
        try {
            return view.get(prefix(), key);
        } finally {
            guard.leave();
        }
    }

    @Override
    public void scan(byte[] prefix, RowVisitor visitor) {
        guard.enter();
        try {
            view.scan(prefix(), prefix, visitor);
        } finally {
            guard.leave();
        }
    }

    @Override
    public void scan(byte[] prefix, byte[] from, RowTaker visitor) {
        guard.enter();
        try {
            view.scan(prefix(), prefix, from, () -> true, visitor);
        } finally {
            guard.leave();
        }
    }

    @Override
    public void scanRange(byte[] from, byte[] to, RowVisitor visitor) {
        guard.enter();
        try {
            view.scanRange(prefix(), from, to, visitor);
        } finally {
            guard.leave();
        }
    }

    @Override
    public Recount recount(IntConsumer throttle, RowVisitor visitor) {
        Counter counter = new Counter(new RowTotals(rule, null), throttle, visitor);
        scanRange(new byte[0], new byte[0], counter);
        return counter.totals.recounted(position(), counter.rows, counter.bytes);
    }

    @Override
    public void scanIndex(IntConsumer throttle, SegmentStore.IndexVisitor visitor) {
        guard.enter();
        try {
            view.scanIndex(prefix(), throttle, visitor);
        } finally {
            guard.leave();
        }
    }

    @Override
    public boolean isIndexed(long subscriberHash, byte[] key) {
        guard.enter();
        try {
            return view.isIndexed(prefix(), subscriberHash, key);
        } finally {
            guard.leave();
        }
    }

    private static final class Counter implements RowVisitor {
        private final RowTotals totals;
        private final IntConsumer throttle;
        private final RowVisitor visitor;
        private long rows;
        private long bytes;

        private Counter(RowTotals totals, IntConsumer throttle, RowVisitor visitor) {
            this.totals = totals;
            this.throttle = throttle;
            this.visitor = visitor;
        }

        @Override
        public void row(byte[] key, byte[] value) {
            totals.add(key, value);
            rows++;
            bytes += key.length + value.length;
            throttle.accept(key.length + value.length);
            visitor.row(key, value);
        }
    }

    @Override
    public void holdings(long subscriberHash, RowVisitor visitor) {
        int segmentPrefix = prefix();
        for (RocksView.Holding holding : holdings(subscriberHash, prefix -> prefix == segmentPrefix)) {
            visitor.row(holding.key(), holding.value());
        }
    }

    @Override
    public void close() {
        guard.close();
    }

    private void free() {
        options.close();
        bySubscriber.close();
        columns.db().releaseSnapshot(snapshot);
        columns.leave();
    }
}
