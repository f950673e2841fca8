package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stores one segment in the node's database. Row keys include a generation number, so that a complete new set of rows
 * can be written beside the current one and replace it atomically. One thread writes and any thread may read.
 */
final class RocksSegmentStore implements SegmentStore {
    private final int segment;
    private final RocksNodeStore node;
    private final RocksColumns columns;
    private final IndexRule rule;
    private final RocksView view;
    private final AtomicBoolean installing = new AtomicBoolean();
    /** Held for each row write, so that rows and index do not change during an index repair. */
    private final Object writeLock = new Object();

    /** Null before the first write. Updated only after the corresponding write. */
    private volatile @Nullable StoredPosition stored;

    private volatile @Nullable Position flushed;

    RocksSegmentStore(int segment, RocksNodeStore node, @Nullable StoredPosition stored) {
        this.segment = segment;
        this.node = node;
        this.columns = node.columns();
        this.rule = node.rule();
        this.view = node.view();
        this.stored = stored;
        this.flushed = stored == null ? null : stored.position();
    }

    @Override
    public int segment() {
        return segment;
    }

    @Override
    public @Nullable Position position() {
        StoredPosition current = stored;
        return current == null ? null : current.position();
    }

    @Override
    public @Nullable Position flushedPosition() {
        return flushed;
    }

    /** Returns the stored position and generation, or null before the first write. */
    @Nullable
    StoredPosition stored() {
        return stored;
    }

    /** Records a completed flush. The argument is the value that {@link #stored} had before the flush began. */
    synchronized void flushed(StoredPosition durable) {
        if (durable.generation() == generation()) { // otherwise an install replaced and flushed the rows
            flushed = durable.position();
        }
    }

    /** Returns the current generation. Before the first write it returns 0, which no row uses. */
    int generation() {
        StoredPosition current = stored;
        return current == null ? 0 : current.generation();
    }

    private int prefix() {
        return DiskKeys.prefix(segment, generation());
    }

    /* --------------- reads --------------- */

    @Override
    public byte @Nullable [] get(byte[] key) {
        return get(view, key);
    }

    byte @Nullable [] get(RocksView readView, byte[] key) {
        columns.enter();
        try {
            while (true) {
                int prefix = prefix();
                byte[] value = readView.get(prefix, key);
                // A miss may mean that this generation was replaced and deleted meanwhile.
                if (value != null || prefix == prefix()) {
                    return value;
                }
            }
        } finally {
            columns.leave();
        }
    }

    @Override
    public void scan(byte[] prefix, RowVisitor visitor) {
        columns.enter();
        try {
            boolean scanned = false;
            while (!scanned) {
                int current = prefix();
                scanned = view.scan(current, prefix, () -> current == prefix(), visitor);
            }
        } finally {
            columns.leave();
        }
    }

    @Override
    public void scan(byte[] prefix, byte[] from, RowTaker visitor) {
        columns.enter();
        try {
            boolean scanned = false;
            while (!scanned) {
                int current = prefix();
                scanned = view.scan(current, prefix, from, () -> current == prefix(), visitor);
            }
        } finally {
            columns.leave();
        }
    }

    @Override
    public void holdings(long subscriberHash, RowVisitor visitor) {
        for (RocksView.Holding holding : node.holdings(subscriberHash, segment)) {
            visitor.row(holding.key(), holding.value());
        }
    }

    @Override
    public Holders holders() {
        return new RocksHolders(columns, view, this::prefix, this::holdings);
    }

    @Override
    public @Nullable StoreSnapshot snapshot() {
        RocksSnapshot snapshot = new RocksSnapshot(columns, rule, segment);
        if (!snapshot.present()) {
            snapshot.close();
            return null;
        }
        return snapshot;
    }

    /* --------------- writes --------------- */

    @Override
    public Position commit(Position after, List<RowUpdate> updates) {
        Position current = position();
        PositionValidator.checkCommit(segment, current, after, updates);
        return write(new RowTotals(rule, current), updates, totals -> totals.applyTo(after));
    }

    @Override
    public Position commitStep(Step step) {
        return commitStep(step, (after, updates) -> {});
    }

    @Override
    public Position commitStep(Step step, CommitListener listener) {
        columns.enter();
        try {
            List<RowUpdate> updates = PositionValidator.updates(step.changes(), this::valuesOf);
            PositionValidator.checkCommit(segment, position(), step.after(), updates);
            Position after = write(new RowTotals(rule, position()), updates, totals -> totals.verify(step.after()));
            listener.onCommit(after, updates);
            return after;
        } finally {
            columns.leave();
        }
    }

    @Override
    public void correct(Recount found, Position position, List<RowChange> changes) {
        Position validated = PositionValidator.checkCorrection(segment, position(), found, position);
        columns.enter();
        try {
            List<RowUpdate> updates = PositionValidator.updates(changes, this::valuesOf);
            write(RowTotals.of(rule, found), updates, totals -> totals.verify(validated));
        } finally {
            columns.leave();
        }
    }

    private List<byte @Nullable []> valuesOf(List<byte[]> keys) {
        if (keys.isEmpty()) {
            return List.of(); // RocksDB asserts that the key list is not empty
        }
        List<byte[]> diskKeys = new ArrayList<>(keys.size());
        for (byte[] key : keys) {
            diskKeys.add(DiskKeys.row(prefix(), key));
        }
        return columns.getRows(diskKeys);
    }

    private Position write(RowTotals totals, List<RowUpdate> updates, Function<RowTotals, Position> positionOf) {
        StoredPosition before = stored;
        int generation = before == null ? StoredPosition.generationAfter(0) : before.generation();
        columns.enter();
        try {
            RowBatch batch = new RowBatch(columns, DiskKeys.prefix(segment, generation), totals);
            for (RowUpdate update : updates) {
                batch.change(update.key(), update.before(), update.after());
            }
            StoredPosition next = new StoredPosition(generation, positionOf.apply(totals));
            batch.position(next);
            synchronized (writeLock) {
                batch.write();
            }
            stored = next;
            node.committed(next.position(), updates);
            return next.position();
        } finally {
            columns.leave();
        }
    }

    @Override
    public void advance(long term, long index, long clockMillis) {
        Position next = PositionValidator.advanced(segment, position(), term, index, clockMillis);
        columns.enter();
        try {
            RowBatch batch = new RowBatch(columns, prefix(), new RowTotals(rule, next));
            StoredPosition advanced = new StoredPosition(generation(), next);
            batch.position(advanced);
            batch.write();
            stored = advanced;
        } finally {
            columns.leave();
        }
    }

    @Override
    public synchronized void mendIndex(List<IndexEntry> suspects) { // the monitor blocks generation swaps
        columns.enter();
        try {
            synchronized (writeLock) {
                int prefix = prefix();
                RowBatch batch = new RowBatch(columns, prefix, new RowTotals(rule, null));
                for (IndexEntry suspect : suspects) {
                    batch.repairIndexEntry(suspect, view.get(prefix, suspect.key()), rule);
                }
                batch.write();
            }
        } finally {
            columns.leave();
        }
    }

    /* --------------- replacement --------------- */

    @Override
    public Install install() {
        if (!installing.compareAndSet(false, true)) {
            throw new IllegalStateException("segment " + segment + " already has an install in progress");
        }
        int nextGeneration = StoredPosition.generationAfter(generation());
        return new RocksInstall(this, node, DiskKeys.prefix(segment, nextGeneration));
    }

    /** Switches to the installed generation and returns the old key prefix. Called by {@link RocksNodeStore#swap}. */
    synchronized int installed(StoredPosition newPosition) {
        int old = prefix();
        stored = newPosition;
        flushed = newPosition.position();
        return old;
    }

    void installEnded() {
        installing.set(false);
    }
}
