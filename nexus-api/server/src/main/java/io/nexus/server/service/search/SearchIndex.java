package io.nexus.server.service.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.cluster.replication.records.RecordListener;
import io.nexus.cluster.replication.records.Records;
import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
import io.nexus.crdt.records.RecordBatch;
import io.nexus.crdt.records.Revision;
import io.nexus.server.service.record.RecordValues;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.LeaseIdentifiers;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.CommitListener;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link BloomIndex} of the records, and of each segment's allocations and reservations. The indexes exist only in
 * the heap. A background thread builds them after a start and after a snapshot install.
 * {@link RefreshThrottle} paces it. Thread-safe.
 *
 * <p>Writes only add to a filter, and the renewal or end of a lease skips it ({@code LeaseIdentifiers}). A background thread rebuilds
 * full and outdated filters, and all filters after a start or a snapshot install. While the CPU is busy, it pauses during writes and
 * otherwise builds eight filters a second. A search lifts both limits for a minute. A chunk without a filter is always read. The filters
 * take at most a sixth of the heap.
 */
public final class SearchIndex implements CommitListener, FeedListener, RecordListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SearchIndex.class);
    private static final List<Byte> ROW_KINDS = List.of(RowKeys.ALLOCATION, RowKeys.RESERVATION);
    private static final long REFRESH_SECONDS = 1;
    private static final long CLOSE_SECONDS = 5;
    private static final int RECORDS_PER_READ = 64;
    private static final int HEAP_DIVISOR = 6;

    private final NodeStore store;
    private final Records records;
    private final AtomicLong bytesLeft;
    private final BloomIndex recordIndex;
    private final Map<RowTable, BloomIndex> rowIndexes = new ConcurrentHashMap<>();
    private final ScheduledExecutorService refresher =
            Threads.daemons("search-index").scheduler();

    private volatile DoubleSupplier cpuPressure = () -> 0;
    private final RefreshThrottle throttle = new RefreshThrottle(() -> cpuPressure.getAsDouble(), System::nanoTime);

    private record RowTable(int segment, byte kind) {}

    /** Creates an index that may take a sixth of the heap. The caller must pass it every commit and install. */
    public SearchIndex(NodeStore store, Records records) {
        this.store = store;
        this.records = records;
        this.bytesLeft = new AtomicLong(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
        this.recordIndex = new BloomIndex(this::scanRecords, bytesLeft);
        records.listen(this);
    }

    /** Starts the background thread. */
    public void start(int segments) {
        Runnable round = () -> {
            try {
                refresh(segments);
            } catch (RuntimeException e) {
                LOG.atWarn().setCause(e).log("Failed to refresh the search index; the next round will retry");
            }
        };
        ScheduledFuture<?> unused =
                refresher.scheduleWithFixedDelay(round, REFRESH_SECONDS, REFRESH_SECONDS, TimeUnit.SECONDS);
    }

    /** Builds the missing filters. Only one thread may call it. Blocks on disk. */
    public void refresh(int segments) {
        BooleanSupplier shouldStop = throttle.newRound();
        for (int segment = ClusterPlan.META_SEGMENT + 1; segment <= segments; segment++) {
            for (byte kind : ROW_KINDS) {
                rowIndex(segment, kind).refresh(shouldStop);
            }
        }
        recordIndex.refresh(shouldStop);
    }

    /** Sets the source of the CPU pressure, from 0 to 1. Without one, the background thread never pauses. */
    public void pauseUnder(DoubleSupplier pressure) {
        cpuPressure = pressure;
    }

    /** Returns true while background work should yield to requests. */
    public boolean isCpuBusy() {
        return throttle.isCpuBusy();
    }

    /** Does nothing, because {@link #onCommit} has received the same rows with their previous values. */
    @Override
    public void onStep(Step changeSet) {}

    @Override
    public void onCommit(Position position, List<RowUpdate> updates) {
        if (position.stream() == ClusterPlan.META_SEGMENT) {
            return;
        }
        throttle.onWrite();
        for (RowUpdate update : updates) {
            byte kind = RowKeys.kind(update.key());
            byte[] before = update.before();
            byte[] after = update.after();
            if (kind != RowKeys.ALLOCATION && kind != RowKeys.RESERVATION) {
                continue;
            }
            if (after == null) {
                rowIndex(position.stream(), kind).remove(update.key());
            } else if (kind == RowKeys.RESERVATION || before == null || mayAddTerms(before, after)) {
                rowIndex(position.stream(), kind).add(update.key(), () -> Searchable.ofRow(update.key(), after));
            }
        }
    }

    @Override
    public void onInstalled(int segment) {
        ROW_KINDS.forEach(kind -> rowIndex(segment, kind).reset());
    }

    @Override
    public void changed(RecordBatch batch) {
        for (RecordBatch.Change change : batch.changes()) {
            Revision after = change.after();
            if (hasSameTerms(change.before(), after)) {
                continue;
            }
            if (after != null && after.live()) {
                recordIndex.add(after.key().getBytes(UTF_8), () -> Searchable.ofRecord(after));
            } else if (after != null) {
                recordIndex.remove(after.key().getBytes(UTF_8));
            }
        }
    }

    private static boolean mayAddTerms(byte[] before, byte[] after) {
        return LeaseIdentifiers.areSame(before, after)
                ? LeaseIdentifiers.hasSecondParty(after)
                : !LeaseIdentifiers.isHoldOf(before, after);
    }

    /** A search finds only texts, and an Interim-Update usually changes only numbers. */
    private static boolean hasSameTerms(@Nullable Revision before, @Nullable Revision after) {
        byte[] oldValue = before == null ? null : before.value();
        byte[] newValue = after == null ? null : after.value();
        return oldValue != null && newValue != null && RecordValues.haveSameTexts(oldValue, newValue);
    }

    /** Returns the ranges of a pool's allocations and reservations that may match. */
    List<BloomIndex.Range> candidates(PoolEntry pool, List<long[]> alternatives) {
        throttle.onSearch();
        List<BloomIndex.Range> ranges = new ArrayList<>();
        for (byte[] from : List.of(RowKeys.allocationsOf(pool.instance()), RowKeys.reservationsOf(pool.instance()))) {
            // One byte more than the key of the highest unit.
            byte[] to = ByteBuffer.allocate(from.length + Integer.BYTES + 1)
                    .put(from)
                    .putInt((int) RowKeys.UNIT_MAX)
                    .array();
            ranges.addAll(rowIndex(pool.segment(), RowKeys.kind(from)).candidates(from, to, alternatives));
        }
        return ranges;
    }

    /** Returns the ranges of the records with this key prefix that may match. */
    List<BloomIndex.Range> recordCandidates(String prefix, List<long[]> alternatives) {
        throttle.onSearch();
        byte[] from = prefix.getBytes(UTF_8);
        byte[] to =
                ByteBuffer.allocate(from.length + 1).put(from).put((byte) 0xff).array(); // no byte of UTF-8 is 0xff
        return recordIndex.candidates(from, to, alternatives);
    }

    private BloomIndex rowIndex(int segment, byte kind) {
        return rowIndexes.computeIfAbsent(
                new RowTable(segment, kind),
                table -> new BloomIndex(
                        (from, visitor) -> store.segment(segment)
                                .scan(
                                        RowKeys.allOf(kind),
                                        from.length == 0 ? RowKeys.allOf(kind) : from,
                                        (key, value) -> visitor.test(key, Searchable.ofRow(key, value))),
                        bytesLeft));
    }

    private void scanRecords(byte[] from, BiPredicate<byte[], Searchable> visitor) {
        String after = new String(from, UTF_8);
        Revision first = after.isEmpty() ? null : records.get(after);
        List<Revision> page = first == null ? records.list("", after, RECORDS_PER_READ) : List.of(first);
        while (!page.isEmpty()) {
            for (Revision revision : page) {
                if (!visitor.test(revision.key().getBytes(UTF_8), Searchable.ofRecord(revision))) {
                    return;
                }
                after = revision.key();
            }
            page = records.list("", after, RECORDS_PER_READ);
        }
    }

    @Override
    public void close() {
        refresher.shutdownNow();
        Threads.awaitTermination(refresher, CLOSE_SECONDS, "search-index");
    }
}
