package io.nexus.api.service.directory;

import io.nexus.api.service.directory.PoolDirectory.PoolUsage;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.Rows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The room in Nexus' <em>share</em> of a pool or group: the addresses outside the range that another allocator hands out.
 *
 * @param free the addresses that are neither allocated nor reserved
 */
public record ShareRoom(long size, long free) {
    /** Returns the room of each pool that has a shared range, by instance. Blocks on disk. */
    public static Map<Integer, ShareRoom> scan(NodeStore store, PoolDirectory directory) {
        Map<Integer, ShareRoom> rooms = new HashMap<>();
        for (PoolEntry pool : directory.all()) {
            if (pool.spec().options().sharedRange() != null) {
                rooms.put(pool.instance(), count(pool, store.segment(pool.segment())));
            }
        }
        return rooms;
    }

    /** Sums up the pools of a capacity, given the result of {@link #scan}. Returns null if none has a shared range. */
    public static @Nullable ShareRoom of(Capacity capacity, Map<Integer, ShareRoom> scanned, PoolDirectory directory) {
        boolean isShared = false;
        long size = 0;
        long free = 0;
        for (PoolEntry pool : capacity.pools()) {
            ShareRoom share = scanned.get(pool.instance());
            PoolUsage usage = directory.usage(pool.instance());
            if (share != null) {
                isShared = true;
                size += share.size;
                free += share.free;
            } else if (usage != null) {
                size += usage.size();
                free += Math.max(0, usage.size() - usage.allocated() + usage.toVacate());
            }
        }
        return isShared ? new ShareRoom(size, free) : null;
    }

    /** An empty share, as in a shadow trial, is not full. */
    public boolean isFull() {
        return size > 0 && free == 0;
    }

    /** Returns true if less than a tenth of the share, rounded down, is free. */
    public boolean isNearlyFull() {
        return free < size / 10;
    }

    private static ShareRoom count(PoolEntry pool, Rows rows) {
        AddressPlan plan = AddressPlan.of(pool.spec());
        long size = plan.unitCount() - units(plan.offLimits());
        long[] used = {0};
        if (size > 0) {
            rows.scan(
                    RowKeys.allocationsOf(pool.instance()),
                    (key, value) -> used[0] += isInShare(plan, key) && isLease(value) ? 1 : 0);
            rows.scan(RowKeys.reservationsOf(pool.instance()), (key, value) -> {
                byte[] row = rows.get(RowKeys.allocation(pool.instance(), RowKeys.unit(key)));
                used[0] += isInShare(plan, key) && !isLease(row) ? 1 : 0;
            });
        }
        return new ShareRoom(size, Math.max(0, size - used[0]));
    }

    /** The segment may already have the rows of a larger revision of the pool. */
    private static boolean isInShare(AddressPlan plan, byte[] key) {
        long unit = RowKeys.unit(key);
        return unit < plan.unitCount() && !plan.isOffLimits(unit);
    }

    private static boolean isLease(byte @Nullable [] row) {
        return row != null && UnitRow.isAllocation(row);
    }

    private static long units(List<UnitRange> ranges) {
        return ranges.stream().mapToLong(UnitRange::count).sum();
    }
}
