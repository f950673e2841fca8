package io.nexus.server.service.pool;

import io.nexus.crdt.Position;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Claim;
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
 * Tracks when the last lease ends in the part that a shrinking pool gives up. Only the allocation rows hold that time,
 * so the tracker scans the local replica periodically. One thread scans; any thread may read the results.
 */
public final class ShrinkLeaseTracker {
    /** The removed part has no allocations, has a lease without a deadline, or has not been scanned yet. */
    public static final long UNKNOWN = 0;
    /** The removed part has a permanent allocation. */
    public static final long NEVER = -1;

    /** The pause after a scan is at least this multiple of the scan's duration. */
    private static final int PAUSE_FACTOR = 50;

    private final Map<Integer, ScanResult> pools = new ConcurrentHashMap<>();

    private record ScanResult(long lastEndMillis, long nextScanNanos) {}

    /**
     * Returns when the last lease ends unless it is renewed, in Unix milliseconds, or {@link #UNKNOWN} or
     * {@link #NEVER}.
     */
    public long lastEndMillis(int instance) {
        ScanResult result = pools.get(instance);
        return result == null ? UNKNOWN : result.lastEndMillis;
    }

    /** Forgets all pools except these. */
    void retainOnly(Collection<Integer> instances) {
        pools.keySet().retainAll(instances);
    }

    /** Scans the removed part, unless the pause after the previous scan has not passed. Blocks on disk. */
    void scanIfDue(NodeStore store, PoolEntry pool, long pauseNanos) {
        long startNanos = System.nanoTime();
        ScanResult previous = pools.get(pool.instance());
        if (previous == null || startNanos - previous.nextScanNanos >= 0) {
            long last = scan(store.segment(pool.segment()), pool);
            long now = System.nanoTime();
            pools.put(
                    pool.instance(),
                    new ScanResult(last, now + Math.max(pauseNanos, PAUSE_FACTOR * (now - startNanos))));
        }
    }

    private static long scan(SegmentStore rows, PoolEntry pool) {
        Position position = rows.position();
        long clockMillis = position == null ? 0 : position.clockMillis();
        long last = UNKNOWN;
        for (UnitRange removed : AddressPlan.of(pool.spec()).unitsNotStaying()) {
            last = later(last, scan(rows, pool.instance(), removed.first(), removed.last() + 1, clockMillis));
            if (last == NEVER) {
                break;
            }
        }
        return last == Claim.SYNCHRONIZED ? UNKNOWN : last;
    }

    /** Scans the units from {@code first}, inclusive, to {@code end}, exclusive. */
    private static long scan(SegmentStore rows, int instance, long first, long end, long clockMillis) {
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
