package io.nexus.server.service.directory;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.SessionTiming;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RestorationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.TableFailureRow;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link PoolDirectory} of a running node. It indexes both the catalogue's pools and the pools that each segment
 * has opened, because the two can reach this node in either order.
 *
 * <p>It loads a segment from the store at startup and after a snapshot install, and then applies the segment's change
 * sets. The segments' writer threads update it; any thread may read it.
 */
public final class StorePoolDirectory implements PoolDirectory, FeedListener {
    private static final Logger LOG = LoggerFactory.getLogger(StorePoolDirectory.class);
    private static final List<Byte> POOL_ROW_KINDS = List.of(
            RowKeys.POOL,
            RowKeys.COUNTERS,
            RowKeys.CUTOFFS,
            RowKeys.RESTORATION,
            RowKeys.BNG,
            RowKeys.LEARNING,
            RowKeys.AWAITED_TABLES,
            RowKeys.OPT_IN,
            RowKeys.IDLE_OPT_INS,
            RowKeys.TABLE_FAILURE,
            RowKeys.SYNC,
            RowKeys.RESERVATION,
            RowKeys.BLOCK_SUMMARY);

    private final NodeStore store;
    private final int segments;
    private final Object writeLock = new Object();
    private final Map<Integer, PoolEntry> catalogue = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> countsBySegment = new ConcurrentHashMap<>();
    private final Map<String, PoolEntry> byId = new ConcurrentHashMap<>();
    private final Map<String, PoolEntry> sortedById = new ConcurrentSkipListMap<>();
    private final Map<Integer, OpenedPool> opened = new ConcurrentHashMap<>();
    private final Map<Integer, CountersRow> counters = new ConcurrentHashMap<>();
    private final Map<Integer, BlockSummaryRow> blocks = new ConcurrentHashMap<>();
    /** By pool instance, the allocations that a bulk release of a BNG has ended but the counters still include. */
    private final Map<Integer, Long> pendingReleases = new ConcurrentHashMap<>();
    /** The pools that are being restored from a backup. */
    private final Set<Integer> restoring = ConcurrentHashMap.newKeySet();
    /** The pools that have their allocations back, but whose restore goes on. */
    private final Set<Integer> awaitingHistory = ConcurrentHashMap.newKeySet();

    private final Map<Integer, LearningRow> learning = new ConcurrentHashMap<>();
    private final Map<Integer, AwaitedTablesRow> awaitedTables = new ConcurrentHashMap<>();
    private final OptInDirectory optIns = new OptInDirectory();

    private final UnplacedDirectory unplaced = new UnplacedDirectory();

    /** The restored pools that their segments have not opened yet. */
    private final Set<Integer> awaitingRestore = ConcurrentHashMap.newKeySet();

    private final Map<Integer, PoolEntry> indexed = new ConcurrentHashMap<>();
    private final PoolAddressIndex addressIndex =
            new PoolAddressIndex(pool -> pool.addresses().first());
    private final PoolAddressIndex outsideGateways = new PoolAddressIndex(PoolSpec::outsideGateway);
    private final PoolAddressIndex everOwned =
            new PoolAddressIndex(pool -> pool.everOwned().coveringPrefix());
    private final CatalogueDirectory catalogueDirectory = new CatalogueDirectory();
    private final BngDirectory bngs = new BngDirectory();
    private final ReservationDirectory reservations = new ReservationDirectory();
    private final UnitCountDirectory units = new UnitCountDirectory();
    private final PoolForecaster forecaster = new PoolForecaster();
    private final AllocationRateTracker allocationRates = new AllocationRateTracker(System::nanoTime);
    private volatile CrossingListener crossingListener = (pool, from, to, usage) -> {};
    private volatile InstantSource clock = InstantSource.system();
    private volatile PoolLists lists = new PoolLists();

    /**
     * Creates an empty directory; {@link #start} loads it.
     *
     * @param segments the number of segments, without the meta group
     */
    public StorePoolDirectory(NodeStore store, int segments) {
        this.store = store;
        this.segments = segments;
    }

    /** Receives utilization threshold crossings on the segment's writer thread, so it must not block. */
    public interface CrossingListener {
        /**
         * Reports that a pool's utilization has crossed a threshold, in either direction.
         *
         * @param from the highest crossed threshold before the change, in percent; 0 for none
         * @param to the highest crossed threshold after the change
         */
        void crossed(PoolEntry pool, int from, int to, PoolUsage usage);
    }

    /** Sets the only listener. It does not receive earlier crossings. */
    public void onCrossing(CrossingListener listener) {
        crossingListener = listener;
    }

    /** Replaces the system clock with the lease clock, which the node creates after this directory. */
    public void useClock(InstantSource leaseClock) {
        clock = leaseClock;
    }

    /** Copies of the catalogue, which are made on first use and serve until its next change, because most calls need one. */
    private final class PoolLists {
        final Supplier<List<PoolEntry>> all = Suppliers.memoize(() -> List.copyOf(sortedById.values()));
        final Supplier<Map<String, List<PoolEntry>>> bySpace =
                Suppliers.memoize(() -> Objects.requireNonNull(all.get()).stream()
                        .collect(Collectors.groupingBy(pool -> pool.spec().space(), Collectors.toUnmodifiableList())));
    }

    private record OpenedPool(PoolEntry pool, boolean sealed, long size) {}

    /** Loads all segments from the store. Call it before the first change set. Blocks on disk. */
    public void start() {
        for (int segment = META_SEGMENT; segment <= segments; segment++) {
            onInstalled(segment);
        }
    }

    /** Returns the index of the catalogue's pool groups and ISPs. */
    public CatalogueDirectory catalogueDirectory() {
        return catalogueDirectory;
    }

    /* --------------- reading --------------- */

    @Override
    public @Nullable PoolEntry byId(String poolId) {
        return byId.get(poolId);
    }

    @Override
    public @Nullable PoolEntry byInstance(int instance) {
        OpenedPool openedPool = opened.get(instance);
        return openedPool != null ? openedPool.pool : catalogue.get(instance);
    }

    @Override
    public @Nullable PoolEntry containing(String space, Prefix prefix) {
        return addressIndex.newest(space, prefix, pool -> true);
    }

    @Override
    public @Nullable PoolEntry openIn(int segment, String space, Prefix prefix) {
        return addressIndex.newest(space, prefix, pool -> {
            OpenedPool openedPool = opened.get(pool.instance());
            return pool.segment() == segment && (openedPool == null || !openedPool.sealed);
        });
    }

    @Override
    public List<PoolEntry> everOverlapping(String space, Prefix prefix) {
        return everOwned
                .overlapping(space, prefix)
                .map(PoolEntry::instance)
                .sorted()
                .distinct()
                .map(opened::get)
                .filter(Objects::nonNull)
                .map(OpenedPool::pool)
                .filter(pool -> pool.spec().everOwned().overlaps(prefix))
                .toList();
    }

    @Override
    public List<PoolEntry> all() {
        return Objects.requireNonNull(lists.all.get());
    }

    @Override
    public List<PoolEntry> inSpace(String space) {
        return Objects.requireNonNull(lists.bySpace.get()).getOrDefault(space, List.of());
    }

    @Override
    public List<PoolEntry> withOutsideGatewayIn(String space, AddressRange range) {
        return outsideGateways.inRange(space, range);
    }

    @Override
    public boolean isClusterEmpty() {
        return sortedById.isEmpty();
    }

    @Override
    public boolean hasPool(int segment, Predicate<PoolEntry> filter) {
        Predicate<PoolEntry> matches = pool -> pool.segment() == segment && filter.test(pool);
        // Either entry of a pool can be the newer one.
        return catalogue.values().stream().anyMatch(matches)
                || indexed.values().stream().anyMatch(matches);
    }

    /** Returns the number of the catalogue's pools in each segment. */
    public Map<Integer, Integer> countsBySegment() {
        return Map.copyOf(countsBySegment);
    }

    private void count(@Nullable PoolEntry pool, int change) {
        if (pool != null) {
            countsBySegment.merge(pool.segment(), change, Integer::sum);
        }
    }

    @Override
    public boolean isUnused(int segment) {
        return PoolDirectory.super.isUnused(segment)
                && catalogueDirectory.groups().stream().noneMatch(group -> group.home() == segment);
    }

    @Override
    public @Nullable PoolUsage usage(int instance) {
        OpenedPool openedPool = opened.get(instance);
        if (openedPool == null) {
            return null;
        }
        CountersRow row = counters.get(instance);
        return row == null
                ? new PoolUsage(0, openedPool.size, openedPool.sealed)
                : new PoolUsage(
                        Math.max(0, row.allocated() - pendingReleases.getOrDefault(instance, 0L)),
                        row.size(),
                        openedPool.sealed,
                        row.resting() - row.suspect(),
                        row.suspect(),
                        row.crossed(),
                        row.leaving(),
                        blocks.getOrDefault(instance, BlockSummaryRow.NONE),
                        row.waiting());
    }

    @Override
    public UnitCounts unitCounts(PoolEntry pool, @Nullable UnitRange part) {
        PoolUnitCounter counter = units.of(pool.segment(), pool.instance());
        UnitCounts counts = counter == null ? null : counter.counts(part, nowMillis());
        return counts == null ? PoolDirectory.super.unitCounts(pool, part) : counts;
    }

    @Override
    public long nowMillis() {
        return clock.millis();
    }

    @Override
    public boolean isRestoring(@Nullable PoolEntry pool) {
        return pool == null
                ? !restoring.isEmpty() || !awaitingRestore.isEmpty()
                : restoring.contains(pool.instance()) || awaitingRestore.contains(pool.instance());
    }

    /** An abandoned restore counts only until its pools have resumed. */
    @Override
    public boolean isRestoringCatalogue() {
        return isRestoring(null)
                || awaitingHistory.stream()
                        .map(learning::get)
                        .anyMatch(row -> row != null && row.phase().compareTo(LearningRow.Phase.LEARNING) <= 0);
    }

    @Override
    public @Nullable LearningRow learning(int instance) {
        return learning.get(instance);
    }

    @Override
    public AwaitedTablesRow awaitedTables(int instance) {
        return awaitedTables.getOrDefault(instance, AwaitedTablesRow.NONE);
    }

    @Override
    public List<OptInRow> ownOptIns(int instance) {
        return optIns.own(instance);
    }

    @Override
    public Collection<IdleOptInsRow> idleOptIns(int segment) {
        return optIns.idle(segment);
    }

    @Override
    public List<TableFailureRow> tableFailures() {
        return optIns.failures();
    }

    @Override
    public List<SyncCommand.Lister> listersOf(PoolSpec pool) {
        return unplaced.listersOf(pool);
    }

    @Override
    public PoolForecast forecast(int instance) {
        PoolEntry pool = byInstance(instance);
        if (pool == null || usage(instance) == null) {
            return PoolForecast.UNKNOWN;
        }
        // The capacity leaves out the reserved addresses, because a new subscriber cannot get them.
        UnitCounts counts = unitCounts(pool);
        long withheld = counts.of(UnitStatus.State.WITHHELD);
        long capacity = counts.of(UnitStatus.State.LEASED) + withheld + counts.room();
        return forecaster.forecast(instance, capacity, withheld, System.nanoTime());
    }

    private long withheld(int instance) {
        PoolEntry pool = byInstance(instance);
        PoolUnitCounter counter = pool == null ? null : units.of(pool.segment(), instance);
        return counter == null ? 0 : counter.withheld(nowMillis());
    }

    private void observe(int instance, CountersRow row) {
        forecaster.observe(instance, row.allocated() - row.leaving(), withheld(instance), System.nanoTime());
    }

    @Override
    public List<BngRow> bngsIn(int instance) {
        return bngs.ofPool(instance);
    }

    @Override
    public long shownIntervalSeconds(int instance, Bng bng) {
        return bngs.intervals().seconds(instance, bng);
    }

    @Override
    public List<PoolUnit> reservedFor(Claimant claimant) {
        return reservations.reservedFor(claimant);
    }

    @Override
    public List<PoolUnit> staticsOf(String subscriber) {
        return reservations.staticsOf(subscriber);
    }

    @Override
    public @Nullable ReservationRow staticAt(PoolUnit unit) {
        return reservations.staticAt(unit);
    }

    @Override
    public @Nullable BngRow bngIn(int instance, Bng bng) {
        return bngs.get(instance, bng);
    }

    @Override
    public Set<BngLink> bngLinks() {
        return bngs.links();
    }

    @Override
    public Map<Integer, BngRow> poolsOf(Bng bng) {
        return bngs.ofBng(bng);
    }

    @Override
    public Map<Integer, BngRow> relayRowsOf(Bng bng) {
        return bngs.relayRowsOf(bng);
    }

    @Override
    public AllocationRateTracker allocationRates() {
        return allocationRates;
    }

    /* --------------- writing --------------- */

    @Override
    public void onStep(Step changeSet) {
        if (changeSet.stream() == META_SEGMENT) {
            catalogueDirectory.apply(changeSet.changes());
        } else {
            units.apply(changeSet.stream(), changeSet.changes()); // first, because the forecast reads the counts
        }
        for (RowChange change : changeSet.changes()) {
            byte kind = RowKeys.kind(change.key());
            if (kind == RowKeys.COUNTERS
                    || kind == RowKeys.CUTOFFS
                    || kind == RowKeys.RESTORATION
                    || kind == RowKeys.LEARNING
                    || kind == RowKeys.AWAITED_TABLES
                    || kind == RowKeys.OPT_IN
                    || kind == RowKeys.IDLE_OPT_INS
                    || kind == RowKeys.TABLE_FAILURE
                    || kind == RowKeys.SYNC
                    || kind == RowKeys.BNG
                    || kind == RowKeys.RESERVATION
                    || kind == RowKeys.BLOCK_SUMMARY) {
                apply(changeSet.stream(), change.key(), change.value()); // the common case, which needs no lock
            } else if (kind == RowKeys.POOL || kind == RowKeys.ENTRY) {
                synchronized (writeLock) {
                    apply(changeSet.stream(), change.key(), change.value());
                }
                if (kind == RowKeys.POOL) {
                    allocationRates.onPoolOpened(RowKeys.instance(change.key()));
                }
            }
        }
        allocationRates.countEnds(changeSet);
        if (changeSet.changes().stream()
                .anyMatch(change -> RowKeys.kind(change.key()) == RowKeys.BNG && bngs.isCopied(change.key()))) {
            changeSet.changes().stream()
                    .filter(StorePoolDirectory::isLearnt)
                    .forEach(change -> restartForecast(RowKeys.instance(change.key())));
        }
    }

    /** Returns whether the row is the lease of a running session that Nexus has just met in an Interim-Update. */
    private static boolean isLearnt(RowChange change) {
        byte[] value = change.value();
        if (RowKeys.kind(change.key()) != RowKeys.ALLOCATION
                || value == null
                || !UnitRow.isAllocation(value) // first, because a suspect row embeds a whole lease
                || !(UnitRow.decode(value) instanceof AllocationRow lease)
                || lease.usage().sessions().size() != 1) {
            return false;
        }
        SessionTiming timing = lease.usage().sessions().get(0).timing();
        return timing.hasUpdated() && timing.loginAtMillis() == 0 && timing.intervalMillis() == 0;
    }

    /** Subtracting the learnt leases would not suffice: until all are known, each Start counts but not each Stop. */
    private void restartForecast(int instance) {
        forecaster.forget(instance);
        CountersRow row = counters.get(instance);
        if (row != null) {
            observe(instance, row);
        }
    }

    /** Replaces the segment's entries with those in the store. Blocks on disk. */
    @Override
    public void onInstalled(int segment) {
        SegmentStore rows = store.segment(segment);
        if (segment != META_SEGMENT) {
            units.load(segment, rows); // outside the lock, so that it does not delay the other segments
        }
        synchronized (writeLock) {
            if (segment == META_SEGMENT) {
                catalogueDirectory.reload(rows);
                readCatalogue(rows);
                return;
            }
            forget(segment);
            for (byte kind : POOL_ROW_KINDS) {
                rows.scan(RowKeys.allOf(kind), (key, value) -> apply(segment, key, value));
            }
        }
    }

    /** Reloads the catalogue. A concurrent reader sees every pool that exists both before and after. */
    private void readCatalogue(SegmentStore rows) {
        Set<Integer> deleted = new HashSet<>(catalogue.keySet());
        rows.scan(RowKeys.allOf(RowKeys.ENTRY), (key, value) -> {
            apply(META_SEGMENT, key, value);
            deleted.remove(RowKeys.instance(key));
        });
        deleted.forEach(instance -> applyEntry(instance, null));
    }

    private void forget(int segment) {
        List<PoolEntry> pools = opened.values().stream()
                .map(OpenedPool::pool)
                .filter(pool -> pool.segment() == segment)
                .toList();
        for (PoolEntry pool : pools) {
            opened.remove(pool.instance());
            everOwned.remove(pool);
            counters.remove(pool.instance());
            blocks.remove(pool.instance());
            pendingReleases.remove(pool.instance());
            allocationRates.forget(pool.instance());
            restoring.remove(pool.instance());
            awaitingHistory.remove(pool.instance());
            learning.remove(pool.instance());
            awaitedTables.remove(pool.instance());
            optIns.forgetPool(pool.instance());
            bngs.forget(pool.instance());
        }
        unplaced.forget(segment);
        optIns.forgetSegment(segment);
        reservations.forget(pools.stream().map(PoolEntry::instance).collect(Collectors.toSet()));
        pools.forEach(pool -> reindex(pool.instance()));
    }

    /**
     * Applies one row; a null value deletes it. An unreadable row is corrupt or comes from a newer version. It is
     * logged and skipped, because it need not stop the node.
     */
    private void apply(int segment, byte[] key, byte @Nullable [] value) {
        try {
            int instance = RowKeys.instance(key);
            switch (RowKeys.kind(key)) {
                case RowKeys.ENTRY -> applyEntry(instance, value);
                case RowKeys.POOL -> applyPool(instance, value);
                case RowKeys.COUNTERS -> applyCounters(instance, value);
                case RowKeys.CUTOFFS -> applyCutoffs(instance, value);
                case RowKeys.RESTORATION -> applyRestoration(instance, value);
                case RowKeys.LEARNING ->
                    learning.compute(instance, (same, before) -> value == null ? null : LearningRow.decode(value));
                case RowKeys.AWAITED_TABLES ->
                    awaitedTables.compute(
                            instance, (same, before) -> value == null ? null : AwaitedTablesRow.decode(value));
                case RowKeys.OPT_IN, RowKeys.IDLE_OPT_INS, RowKeys.TABLE_FAILURE -> optIns.apply(segment, key, value);
                case RowKeys.SYNC -> unplaced.apply(segment, key, value);
                case RowKeys.RESERVATION -> reservations.apply(key, value);
                case RowKeys.BNG -> bngs.apply(key, value);
                case RowKeys.BLOCK_SUMMARY ->
                    blocks.compute(instance, (same, before) -> value == null ? null : BlockSummaryRow.decode(value));
                default -> throw new IllegalArgumentException("The key does not belong to a pool row.");
            }
        } catch (RuntimeException e) {
            LOG.atError().addKeyValue("stream", segment).setCause(e).log("Cannot decode a pool row");
        }
    }

    private void applyEntry(int instance, byte @Nullable [] value) {
        if (value == null) {
            PoolEntry before = catalogue.remove(instance);
            count(before, -1);
            if (before != null) {
                outsideGateways.remove(before);
                byId.remove(before.spec().id(), before);
                sortedById.remove(before.spec().id(), before);
            }
        } else {
            PoolEntry pool = PoolEntryCodec.decode(ByteBuffer.wrap(value));
            PoolEntry before = catalogue.put(instance, pool);
            if (before != null) {
                outsideGateways.remove(before);
            }
            outsideGateways.put(pool);
            count(before, -1);
            count(pool, 1);
            byId.put(pool.spec().id(), pool);
            sortedById.put(pool.spec().id(), pool);
        }
        lists = new PoolLists();
        reindex(instance);
    }

    private void applyPool(int instance, byte @Nullable [] value) {
        if (value == null) {
            OpenedPool before = opened.remove(instance);
            if (before != null) {
                everOwned.remove(before.pool);
            }
        } else {
            PoolRow row = PoolRow.decode(value);
            OpenedPool before = opened.get(instance);
            long size = before != null && before.pool.equals(row.entry())
                    ? before.size
                    : AddressPlan.of(row.entry().spec()).allocatable();
            if (before == null && row.entry().returning() && !row.sealed()) {
                restoring.add(instance); // until the restoration row that follows reports the stage
            }
            opened.put(instance, new OpenedPool(row.entry(), row.sealed(), size));
            everOwned.replace(before == null ? null : before.pool, row.entry());
            boolean rangeChanged = before != null
                    && !before.pool
                            .spec()
                            .stayingAddresses()
                            .equals(row.entry().spec().stayingAddresses());
            if (row.sealed() || rangeChanged) {
                forecaster.forget(instance);
            }
        }
        reindex(instance);
    }

    private void applyCounters(int instance, byte @Nullable [] value) {
        if (value == null) {
            counters.remove(instance);
            forecaster.forget(instance);
            allocationRates.forget(instance);
            return;
        }
        CountersRow row = CountersRow.decode(value);
        CountersRow before = counters.put(instance, row);
        if (restoring.contains(instance)) { // restored allocations are not new ones
            forecaster.forget(instance);
            allocationRates.setBaseline(instance, row.allocated());
        } else {
            observe(instance, row);
            allocationRates.onAllocatedCount(instance, row.allocated());
        }
        OpenedPool openedPool = opened.get(instance);
        PoolUsage usage = usage(instance);
        if (before != null && before.crossed() != row.crossed() && openedPool != null && usage != null) {
            crossingListener.crossed(openedPool.pool, before.crossed(), row.crossed(), usage);
        }
    }

    private void applyCutoffs(int instance, byte @Nullable [] value) {
        if (value == null) {
            pendingReleases.remove(instance);
        } else {
            pendingReleases.put(instance, CutoffsRow.decode(value).left());
        }
    }

    private void applyRestoration(int instance, byte @Nullable [] value) {
        Restoration.Stage stage = value == null
                ? null
                : RestorationRow.decode(value).restoration().stage();
        if (stage == Restoration.Stage.SERVING) {
            awaitingHistory.add(instance);
        } else {
            awaitingHistory.remove(instance);
        }
        if (stage == Restoration.Stage.FILLING) {
            restoring.add(instance);
        } else {
            restoring.remove(instance);
        }
    }

    /**
     * Updates the address index for one pool. The index holds the pools that are open in their segments, and the
     * catalogue's pools, which a segment may open at any moment.
     */
    private void reindex(int instance) {
        OpenedPool openedPool = opened.get(instance);
        PoolEntry entry = catalogue.get(instance);
        if (openedPool == null && entry != null && entry.returning()) {
            awaitingRestore.add(instance);
        } else {
            awaitingRestore.remove(instance);
        }
        PoolEntry current = openedPool != null && !openedPool.sealed ? openedPool.pool : entry;
        PoolEntry before = current == null ? indexed.remove(instance) : indexed.put(instance, current);
        if (Objects.equals(before, current)) {
            return;
        }
        if (before != null) {
            addressIndex.remove(before);
        }
        if (current != null) {
            addressIndex.put(current);
        }
    }
}
