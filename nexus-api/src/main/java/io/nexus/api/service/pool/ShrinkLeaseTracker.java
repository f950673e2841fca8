package io.nexus.api.service.pool;

import io.nexus.crdt.Position;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Until when somebody has an address that a pool gives up, as far as this node knows: read off its rows from time to time,
 * because only they say so. One thread reads rows, any may ask.
 */
public final class ShrinkLeaseTracker {
    /** Nobody has anything there, or it was not looked at yet. */
    public static final long UNKNOWN = 0;
    /** Somebody has an address there without an end. */
    public static final long NEVER = -1;

    /** Reading takes at most this part of the time. */
    private static final int SHARE = 50;

    private final Map<Integer, Known> pools = new ConcurrentHashMap<>();

    private record Known(long lastEndMillis, long againNanos) {}

    /** When the last lease ends unless it is renewed, in milliseconds; or {@link #UNKNOWN} or {@link #NEVER}. */
    public long lastEndMillis(int instance) {
        Known known = pools.get(instance);
        return known == null ? UNKNOWN : known.lastEndMillis;
    }

    /** Forgets all other pools. */
    void keep(Collection<Integer> instances) {
        pools.keySet().retainAll(instances);
    }

    /** Reads the rows of what the pool gives up, unless that was done a moment ago. Blocks on disk. */
    void look(NodeStore store, PoolEntry pool, long pauseNanos) {
        long began = System.nanoTime();
        Known known = pools.get(pool.instance());
        if (known == null || began - known.againNanos >= 0) {
            long last = read(store.segment(pool.segment()), pool);
            long now = System.nanoTime();
            pools.put(pool.instance(), new Known(last, now + Math.max(pauseNanos, SHARE * (now - began))));
        }
    }

    private static long read(SegmentStore rows, PoolEntry pool) {
        Position position = rows.position();
        long clockMillis = position == null ? 0 : position.clockMillis();
        long last = UNKNOWN;
        for (UnitRange leaving : AddressPlan.of(pool.spec()).unitsNotStaying()) {
            last = later(last, read(rows, pool.instance(), leaving.first(), leaving.last() + 1, clockMillis));
            if (last == NEVER) {
                break;
            }
        }
        return last;
    }

    /** Of units from the first on and before the end. */
    private static long read(SegmentStore rows, int instance, long first, long end, long clockMillis) {
        long[] last = {UNKNOWN};
        if (first < end) {
            rows.scan(RowKeys.allocationsOf(instance), RowKeys.allocation(instance, first), (key, value) -> {
                if (RowKeys.unit(key) >= end) {
                    return false;
                }
                if (UnitRow.isAllocation(value)) {
                    long expires = AllocationRow.decode(value).expiresAtMillis();
                    last[0] = expires == 0 ? NEVER : later(last[0], Math.max(expires, clockMillis));
                }
                return last[0] != NEVER;
            });
        }
        return last[0];
    }

    private static long later(long a, long b) {
        return b == NEVER ? NEVER : Math.max(a, b);
    }
}
