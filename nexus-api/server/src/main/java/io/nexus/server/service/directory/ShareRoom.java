package io.nexus.server.service.directory;

import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.Rows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The room in one <em>share</em> of a pool or group. The <em>old share</em> is the range that another allocator hands out, and
 * Nexus' share is the rest.
 *
 * @param free the addresses that the share's allocator can give to a new subscriber
 */
public record ShareRoom(long size, long free) {

    /**
     * Returns the room in each old share, by pool instance. Withheld addresses count as free, because the old allocator does not know of
     * their waits. Blocks on disk.
     */
    public static Map<Integer, ShareRoom> scanOld(NodeStore store, PoolDirectory directory) {
        Map<Integer, ShareRoom> rooms = new HashMap<>();
        for (PoolEntry pool : directory.all()) {
            AddressRange range = pool.spec().options().sharedRange();
            if (range != null) {
                AddressPlan plan = AddressPlan.of(pool.spec());
                List<UnitRange> shared = plan.units(range);
                long size = units(shared) - commonUnits(shared, plan.withheld());
                LongPredicate isShared = unit -> !plan.isWithheld(unit)
                        && shared.stream().anyMatch(part -> part.first() <= unit && unit <= part.last());
                rooms.put(pool.instance(), count(store, pool, size, isShared));
            }
        }
        return rooms;
    }

    /** Returns the room in Nexus' share of the capacity, or null if none of its pools has a shared range. */
    public static @Nullable ShareRoom of(Capacity capacity) {
        if (capacity.pools().stream().allMatch(pool -> pool.spec().options().sharedRange() == null)) {
            return null;
        }
        long size = capacity.pools().stream()
                .map(pool -> AddressPlan.of(pool.spec()))
                .mapToLong(plan -> plan.unitCount() - units(plan.offLimits()))
                .sum();
        return new ShareRoom(size, capacity.counts().of(UnitStatus.State.FREE));
    }

    /** An empty share, as in a shadow trial, is not full. */
    public boolean isFull() {
        return size > 0 && free == 0;
    }

    /** Returns true if less than a tenth of the share, rounded down, is free. */
    public boolean isNearlyFull() {
        return free < size / 10;
    }

    private static ShareRoom count(NodeStore store, PoolEntry pool, long size, LongPredicate isInShare) {
        Rows rows = store.segment(pool.segment());
        long[] used = {0};
        if (size > 0) {
            rows.scan(
                    RowKeys.allocationsOf(pool.instance()),
                    (key, value) -> used[0] += isInShare.test(RowKeys.unit(key)) && isLease(value) ? 1 : 0);
            rows.scan(RowKeys.reservationsOf(pool.instance()), (key, value) -> {
                byte[] row = rows.get(RowKeys.allocation(pool.instance(), RowKeys.unit(key)));
                used[0] += isInShare.test(RowKeys.unit(key)) && !isLease(row) ? 1 : 0;
            });
        }
        return new ShareRoom(size, Math.max(0, size - used[0]));
    }

    private static long commonUnits(List<UnitRange> some, List<UnitRange> others) {
        long common = 0;
        for (UnitRange one : some) {
            for (UnitRange other : others) {
                common += Math.max(0, Math.min(one.last(), other.last()) - Math.max(one.first(), other.first()) + 1);
            }
        }
        return common;
    }

    private static boolean isLease(byte @Nullable [] row) {
        return row != null && UnitRow.isAllocation(row);
    }

    private static long units(List<UnitRange> ranges) {
        return ranges.stream().mapToLong(UnitRange::count).sum();
    }
}
