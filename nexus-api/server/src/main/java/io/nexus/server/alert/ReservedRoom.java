package io.nexus.server.alert;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.service.directory.Capacity;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.OnRequestUnits;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.server.service.directory.ShareRoom;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.Rows;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Finds each {@link Capacity} whose whole room is reserved, on request or declined, so that it refuses new subscribers although its counters show
 * free addresses. It reads a pool's allocation rows only if such addresses, holds and suspect addresses could cover the pool's room.
 * The range of another allocator counts as reserved; see {@link ShareRoom}. Thread-safe; blocks on disk.
 */
public final class ReservedRoom {
    private final NodeStore store;
    private final PoolDirectory pools;
    private final InstantSource clock;
    private final ThrottledScan<Map<Integer, Reserved>> byInstance;
    private final ThrottledScan<Map<Integer, ShareRoom>> shares;
    private final ThrottledScan<Map<Integer, ShareRoom>> oldShares;

    /**
     * The unallocated addresses that no new subscriber can get.
     *
     * @param onRequest those in a range from which the pool never chooses; the other counts leave them out
     * @param byOperator those with a static reservation
     * @param forLines the suspect ones that are kept for their own lines, as after an Accounting-On
     * @param firstEndMillis when the first of the latter becomes available
     * @param declined those that a decline or a conflict has quarantined, which the counters do not tell from soft holds
     */
    record Reserved(long onRequest, long byOperator, long forLines, long firstEndMillis, long declined) {
        static final Reserved NONE = new Reserved(0, 0, 0, Long.MAX_VALUE, 0);

        Reserved plus(Reserved other) {
            return new Reserved(
                    onRequest + other.onRequest,
                    byOperator + other.byOperator,
                    forLines + other.forLines,
                    Math.min(firstEndMillis, other.firstEndMillis),
                    declined + other.declined);
        }
    }

    /** Takes the directory of all pools and the lease clock. */
    public ReservedRoom(NodeStore store, PoolDirectory pools, InstantSource clock, LongSupplier nanos) {
        this.store = store;
        this.pools = pools;
        this.clock = clock;
        this.byInstance = new ThrottledScan<>(this::scan, nanos);
        this.shares = new ThrottledScan<>(() -> ShareRoom.scan(store, pools), nanos);
        this.oldShares = new ThrottledScan<>(() -> ShareRoom.scanOld(store, pools), nanos);
    }

    public void registerGauge(Meters meters, CatalogueDirectory catalogue) {
        meters.family(MetricNames.CAPACITY_RESERVED, samples -> {
            List<Capacity> all = Capacity.all(pools, catalogue.groups());
            Set<String> ids = new TreeSet<>(exhausted(all).keySet());
            scarceShares(all).forEach((id, share) -> {
                if (share.isFull()) {
                    ids.add(id);
                }
            });
            ids.forEach(id -> samples.add(1, "pool", id));
        });
    }

    /** Returns, by id, Nexus' shares that are full or nearly full, although their pool or group has room. */
    Map<String, ShareRoom> scarceShares(List<Capacity> capacities) {
        Map<Integer, ShareRoom> scanned = shares.get();
        Map<String, ShareRoom> scarce = new HashMap<>();
        for (Capacity capacity : capacities) {
            ShareRoom share = ShareRoom.of(capacity, scanned, pools);
            if (share != null && !capacity.isFull() && (share.isFull() || share.isNearlyFull())) {
                scarce.put(capacity.id(), share);
            }
        }
        return scarce;
    }

    /** Returns a recent result of {@link ShareRoom#scanOld}. */
    Map<Integer, ShareRoom> oldShares() {
        return oldShares.get();
    }

    /** Returns the reservations of the capacities that they exhaust, by the id of the pool or group. */
    Map<String, Reserved> exhausted(List<Capacity> capacities) {
        Map<Integer, Reserved> found = byInstance.get();
        Map<String, Reserved> exhausted = new TreeMap<>();
        for (Capacity capacity : capacities) {
            Reserved sum = capacity.pools().stream()
                    .map(pool -> found.getOrDefault(pool.instance(), Reserved.NONE))
                    .reduce(Reserved.NONE, Reserved::plus);
            if (!capacity.isFull()
                    && (double) (sum.onRequest + sum.byOperator + sum.forLines + sum.declined) >= capacity.room()) {
                exhausted.put(capacity.id(), sum);
            }
        }
        return exhausted;
    }

    private Map<Integer, Reserved> scan() {
        Map<Integer, Long> reservations = new HashMap<>();
        for (int segment :
                pools.all().stream().mapToInt(PoolEntry::segment).distinct().toArray()) {
            store.segment(segment)
                    .scan(
                            RowKeys.allOf(RowKeys.RESERVATION),
                            (key, value) -> reservations.merge(RowKeys.instance(key), 1L, Long::sum));
        }
        Map<Integer, Reserved> found = new HashMap<>();
        for (Capacity alone : Capacity.all(pools, List.of())) {
            PoolEntry pool = alone.pools().get(0);
            PoolUsage usage = pools.usage(pool.instance());
            long suspect = usage == null ? 0 : usage.suspect();
            long held = usage == null || alone.blocked() > 0 ? 0 : usage.onHold();
            long onRequest = pool.spec().options().onRequest().isEmpty() ? 0 : new OnRequestUnits(pool.spec()).count();
            if (!alone.isFull()
                    && (double) (reservations.getOrDefault(pool.instance(), 0L) + onRequest + suspect + held)
                            >= alone.room()) {
                found.put(pool.instance(), count(pool, alone.blocked() > 0, suspect + held > 0));
            }
        }
        return found;
    }

    /** @param areHoldsBlocked the pool's room already excludes its held addresses, which must not count twice */
    private Reserved count(PoolEntry pool, boolean areHoldsBlocked, boolean hasFormerRows) {
        Rows rows = store.segment(pool.segment());
        AddressPlan plan = AddressPlan.of(pool.spec());
        OnRequestUnits onRequest = new OnRequestUnits(pool.spec());
        long[] byOperator = {0};
        rows.scan(RowKeys.reservationsOf(pool.instance()), (key, value) -> {
            long unit = RowKeys.unit(key);
            byte[] row = rows.get(RowKeys.allocation(pool.instance(), unit));
            boolean isRoom = row == null || isRoom(row, areHoldsBlocked);
            byOperator[0] += isRoom && !waits(rows, key) && !plan.isWithheld(unit) && !onRequest.contains(unit) ? 1 : 0;
        });
        LongSummaryStatistics ends = new LongSummaryStatistics();
        long[] declined = {0};
        if (hasFormerRows) {
            long now = clock.millis();
            rows.scan(RowKeys.allocationsOf(pool.instance()), (key, value) -> {
                long unit = RowKeys.unit(key);
                if (!UnitRow.isAllocation(value)
                        && UnitRow.decode(value) instanceof FormerRow former
                        && (former.suspicion() != null
                                ? former.reusableAtMillis() > now
                                : !areHoldsBlocked && former.kind().isStrictQuarantine() && former.freeAtMillis() > now)
                        && !plan.isWithheld(unit)
                        && !onRequest.contains(unit)
                        && !waits(rows, key)
                        && rows.get(RowKeys.reservation(pool.instance(), unit)) == null) {
                    if (former.suspicion() == null) {
                        declined[0]++;
                    } else {
                        ends.accept(former.reusableAtMillis());
                    }
                }
            });
        }
        long[] freeOnRequest = {onRequest.count()};
        if (freeOnRequest[0] > 0) {
            rows.scan(
                    RowKeys.allocationsOf(pool.instance()),
                    (key, value) -> freeOnRequest[0] -= onRequest.contains(RowKeys.unit(key))
                                    && (!isRoom(value, areHoldsBlocked) || waits(rows, key))
                            ? 1
                            : 0);
        }
        return new Reserved(freeOnRequest[0], byOperator[0], ends.getCount(), ends.getMin(), declined[0]);
    }

    /** The pool's room already excludes a unit that waits for session tables, so it must not count twice. */
    private static boolean waits(Rows rows, byte[] unitKey) {
        return rows.get(RowKeys.reuseWait(RowKeys.instance(unitKey), RowKeys.unit(unitKey))) != null;
    }

    /** Returns whether {@link Capacity#room} counts the unit that has this row. */
    private static boolean isRoom(byte[] row, boolean areHoldsBlocked) {
        return !UnitRow.isAllocation(row)
                && UnitRow.decode(row) instanceof FormerRow former
                && (former.suspicion() != null || !areHoldsBlocked);
    }
}
