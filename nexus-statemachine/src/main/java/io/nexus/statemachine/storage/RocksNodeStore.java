package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;
import io.nexus.statemachine.model.Invariant;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements a node's store in one RocksDB. Each call writes atomically through a write-ahead log, which
 * {@link WalSyncer} syncs in the background. A process crash loses no write. A power failure preserves a prefix of the
 * writes and loses at most those since the last sync.
 */
public final class RocksNodeStore implements NodeStore {
    private static final Logger LOG = LoggerFactory.getLogger(RocksNodeStore.class);
    private static final int LAST_SEGMENT = 0xfffe;
    static final int ANY_SEGMENT = -1;
    private static final int SWEEP_BATCH_BYTES = 64 << 10;
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final RocksColumns columns;
    private final IndexRule rule;
    private final RocksView view;
    private final NodeRows cached;
    private final HeapIndexLoader indexLoader;
    private final CrowdIndex crowds;
    private final Map<Integer, RocksSegmentStore> segments = new ConcurrentHashMap<>();
    private final SharedFlush sharedFlush = new SharedFlush(this::flushNow);
    /** Counts started and finished generation swaps, so that a multi-segment read can detect an overlapping swap. */
    private final AtomicLong swapsStarted = new AtomicLong();

    private final AtomicLong swapsFinished = new AtomicLong();

    private volatile CommitListener listener = (after, updates) -> {};

    private RocksNodeStore(RocksColumns columns, IndexRule rule) {
        this.columns = columns;
        this.rule = rule;
        this.crowds = new CrowdIndex(rule);
        this.indexLoader = new HeapIndexLoader(columns.heapIndex(), this::readIndex);
        this.view = new RocksView(columns, rule, columns.latest, columns.latestBySubscriber, columns.heapIndex());
        this.cached = new RocksCachedRows(
                this, new RocksView(columns, rule, columns.cached, columns.cachedBySubscriber, columns.heapIndex()));
    }

    /**
     * Opens the store, or creates an empty one.
     *
     * @param directory a directory used only by this store; it is created if missing
     * @throws StorageFailureException if the store is locked by another process, is corrupt or has an unknown format
     */
    public static RocksNodeStore open(Path directory, IndexRule rule, StoreOptions options) {
        return open(
                directory,
                rule,
                options,
                failure -> LOG.atError().setCause(failure).log("The store failed"));
    }

    /**
     * Opens the store as {@link #open(Path, IndexRule, StoreOptions)} does.
     *
     * @param onSyncFailure called once, on a background thread, if the write-ahead log cannot be synced; all later
     *     writes fail
     */
    public static RocksNodeStore open(
            Path directory, IndexRule rule, StoreOptions options, Consumer<StorageFailureException> onSyncFailure) {
        RocksNodeStore store = new RocksNodeStore(RocksColumns.open(directory, options, onSyncFailure), rule);
        try {
            store.load();
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
        return store;
    }

    @Override
    public RocksSegmentStore segment(int segment) {
        Invariant.check(segment >= 0 && segment <= LAST_SEGMENT, "segment %s is out of range", segment);
        return segments.computeIfAbsent(segment, number -> new RocksSegmentStore(number, this, null));
    }

    @Override
    public void flush() {
        columns.enter();
        try {
            sharedFlush.run();
        } finally {
            columns.leave();
        }
    }

    /** Reads all table files, and throws {@link StorageFailureException} if one is corrupt. */
    public void verifyChecksums() {
        columns.enter();
        try {
            columns.db().verifyChecksum();
        } catch (RocksDBException e) {
            throw RocksColumns.cannotRead(e);
        } finally {
            columns.leave();
        }
    }

    private void flushNow() {
        Map<RocksSegmentStore, StoredPosition> before = new HashMap<>();
        for (RocksSegmentStore segment : segments.values()) {
            StoredPosition stored = segment.stored();
            if (stored != null) {
                before.put(segment, stored);
            }
        }
        columns.flush();
        before.forEach(RocksSegmentStore::flushed);
    }

    @Override
    public void holdings(long subscriberHash, HoldingVisitor visitor) {
        for (RocksView.Holding holding : holdings(subscriberHash, ANY_SEGMENT)) {
            visitor.row(holding.segment(), holding.key(), holding.value());
        }
    }

    @Override
    public boolean holdings(long subscriberHash, long[] lineKeys, HoldingVisitor visitor) {
        return crowds.holdings(this, subscriberHash, lineKeys, visitor);
    }

    CrowdIndex crowds() {
        return crowds;
    }

    @Override
    public List<Long> subscriberHashes(long from, int max) {
        columns.enter();
        try {
            return view.subscriberHashes(from, max);
        } finally {
            columns.leave();
        }
    }

    /**
     * Reads the index and then the rows. Both may change in between, and a subscriber that changes address must never
     * appear to have none. If they disagree or a generation was swapped, the read is repeated on a snapshot.
     */
    List<RocksView.Holding> holdings(long hash, int segment) {
        List<RocksView.Holding> found = currentHoldings(view, hash, segment);
        if (found != null) {
            return found;
        }
        columns.enter();
        try (RocksSnapshot snapshot = new RocksSnapshot(columns, rule, 0)) {
            return snapshot.holdings(hash, prefix -> segment == ANY_SEGMENT || segment == prefix >>> 16);
        } finally {
            columns.leave();
        }
    }

    /** Returns null if a concurrent write may have made the result inconsistent. */
    @Nullable
    List<RocksView.Holding> currentHoldings(RocksView readView, long hash, int segment) {
        columns.enter();
        try {
            long done = swapsFinished.get();
            if (done != swapsStarted.get()) {
                return null;
            }
            List<RocksView.Holding> found = readView.holdings(hash, prefix -> isCurrent(prefix, segment));
            return done == swapsStarted.get() ? found : null;
        } finally {
            columns.leave();
        }
    }

    private boolean isCurrent(int prefix, int requestedSegment) {
        int segment = prefix >>> 16;
        return (requestedSegment == ANY_SEGMENT || requestedSegment == segment)
                && segment(segment).generation() == (prefix & 0xffff);
    }

    @Override
    public long rareMark() {
        return columns.rareRows().mark();
    }

    @Override
    public NodeRows cached() {
        return cached;
    }

    @Override
    public void listen(CommitListener commits) {
        listener = commits;
    }

    void committed(Position after, List<RowUpdate> updates) {
        crowds.committed(after.stream(), updates);
        listener.onCommit(after, updates);
    }

    @Override
    public StoreFigures figures() {
        columns.enter();
        try {
            return columns.figures();
        } finally {
            columns.leave();
        }
    }

    @Override
    public double subscribersInMemory() {
        return (double) columns.heapIndex().residentParts() / HeapIndex.PARTS;
    }

    @Override
    public void close() {
        if (!columns.close(CLOSE_TIMEOUT_NANOS)) {
            LOG.atError().log("The store still has readers and will close when they finish");
        }
    }

    /* --------------- for the segments --------------- */

    RocksColumns columns() {
        return columns;
    }

    IndexRule rule() {
        return rule;
    }

    RocksView view() {
        return view;
    }

    /** Makes a written and flushed generation current, and returns the key prefix of the old one. */
    int swap(RocksSegmentStore segment, StoredPosition installed) {
        swapsStarted.incrementAndGet();
        try {
            return segment.installed(installed);
        } finally {
            crowds.clear();
            swapsFinished.incrementAndGet();
        }
    }

    /** Deletes a generation that is not its segment's current one. The caller holds the guard. */
    void sweep(int prefix) {
        RowBatch batch = new RowBatch(columns, prefix, new RowTotals(rule, null));
        view.scan(prefix, new byte[0], (key, value) -> {
            batch.unindexRow(key, value, rule);
            if (batch.bytes() >= SWEEP_BATCH_BYTES) {
                batch.write();
            }
        });
        batch.deleteAll();
        batch.write();
        indexLoader.start(); // the new generation's entries may not have fitted in memory before
    }

    /* --------------- opening --------------- */

    private void load() {
        columns.enter();
        try {
            try (RocksIterator positions = columns.db().newIterator(columns.positions(), columns.latest)) {
                for (positions.seekToFirst(); positions.isValid(); positions.next()) {
                    int segment = DiskKeys.segment(positions.key());
                    StoredPosition stored = StoredPosition.decode(positions.value());
                    segments.put(segment, new RocksSegmentStore(segment, this, stored));
                }
                RocksView.check(positions);
            }
            sweepLeftovers();
            indexLoader.start();
        } finally {
            columns.leave();
        }
        LOG.atInfo()
                .addKeyValue("segments", segments.size())
                .addKeyValue("bytes", figures().diskBytes())
                .log("Opened the store");
    }

    /** Reads the on-disk index entries in an inclusive hash range. Returns false if the store is closed. */
    private boolean readIndex(long from, long to, Consumer<HeapIndex.Entry> entries) {
        if (!columns.tryEnter()) {
            return false;
        }
        try {
            view.scanIndex(from, entry -> {
                boolean isWithin = Long.compareUnsigned(entry.hash(), to) <= 0;
                if (isWithin) {
                    entries.accept(entry);
                }
                return isWithin;
            });
        } finally {
            columns.leave();
        }
        return true;
    }

    /** Counts the rare rows of all generations and deletes the unfinished or replaced generations left by a crash. */
    private void sweepLeftovers() {
        Integer prefix = firstPrefix(0);
        while (prefix != null) {
            view.scan(
                    prefix,
                    new byte[] {rule.rareKind()},
                    (key, value) -> columns.rareRows().add(1));
            if (segment(prefix >>> 16).generation() != (prefix & 0xffff)) {
                LOG.atInfo().addKeyValue("segment", prefix >>> 16).log("Deleting the rows of an unfinished install");
                sweep(prefix);
            }
            prefix = firstPrefix(prefix + 1);
        }
    }

    /** Returns the smallest prefix at or after {@code from} that has rows, or null if there is none. */
    private @Nullable Integer firstPrefix(int from) {
        try (RocksIterator rows = columns.db().newIterator(columns.rows(), columns.latest)) {
            rows.seek(DiskKeys.row(from, new byte[0]));
            RocksView.check(rows);
            return rows.isValid() ? ByteBuffer.wrap(rows.key()).getInt() : null;
        }
    }
}
