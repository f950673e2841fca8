package io.nexus.server.watch;

import io.nexus.server.watch.keyspace.CatalogueSubtrees;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.SegmentStore;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values that match a filter from one snapshot of a segment, page by page. Pool definitions come from the
 * segment's own rows, so they belong to the same snapshot.
 */
final class SegmentScan implements Scan {
    /** The limits on the rows examined for one page and, below, on the values in it. */
    private static final int MAX_ROWS_PER_PAGE = 4_096;

    static final int MAX_VALUES_PER_PAGE = 256;

    private final SegmentStore store;
    private final WatchFilter filter;
    private final Deque<Range> ranges = new ArrayDeque<>();
    private final Map<Integer, PoolEntry> pools = new HashMap<>();
    private final Deque<Watched> found = new ArrayDeque<>();
    private volatile @Nullable StoreSnapshot snapshot;
    private volatile boolean closed;

    SegmentScan(SegmentStore store, WatchFilter filter) {
        this.store = store;
        this.filter = filter;
    }

    /** The rows whose key starts with {@code prefix}, from the key {@code from} on. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Range(byte[] prefix, byte[] from) {}

    @Override
    public @Nullable Page next() {
        StoreSnapshot rows = snapshot;
        if (rows == null) {
            rows = store.snapshot();
            if (rows == null) {
                return null;
            }
            snapshot = rows;
            if (closed) {
                rows.close();
                return null;
            }
            plan(rows);
        }
        int examined = 0;
        while (found.size() < MAX_VALUES_PER_PAGE && examined < MAX_ROWS_PER_PAGE && !ranges.isEmpty()) {
            examined += read(rows, ranges.removeFirst(), MAX_ROWS_PER_PAGE - examined);
        }
        List<Watched> page = new ArrayList<>();
        while (page.size() < MAX_VALUES_PER_PAGE && !found.isEmpty()) {
            page.add(found.removeFirst());
        }
        return new Page(page, rows.position().seq(), found.isEmpty() && ranges.isEmpty());
    }

    /**
     * Plans the key ranges for the filter. No row is read twice, and a selector for one subscriber or address reads
     * only its own rows.
     */
    private void plan(StoreSnapshot rows) {
        rows.scan(RowKeys.allOf(RowKeys.POOL), (key, value) -> {
            PoolEntry pool = PoolRow.decode(value).entry();
            pools.put(pool.instance(), pool);
        });
        List<Selector> selectors = filter.selectors();
        if (selectors.stream().anyMatch(Selector::pools)) {
            ranges.add(all(RowKeys.allOf(RowKeys.ENTRY)));
            ranges.add(all(RowKeys.allOf(RowKeys.COUNTERS)));
        }
        if (selectors.stream().anyMatch(selector -> selector.subtree() != null)) {
            CatalogueSubtrees.KINDS.forEach(kind -> ranges.add(all(CatalogueKeys.prefix(kind))));
        }
        pools.values().stream()
                .filter(pool -> selectors.stream().anyMatch(selector -> selector.namesBlocksOf(pool)))
                .forEach(pool -> ranges.add(all(RowKeys.blocksOf(pool.instance()))));
        if (filter.scope().isUnlimited() && selectors.stream().anyMatch(SegmentScan::matchesAllAllocations)) {
            ranges.add(all(RowKeys.allOf(RowKeys.ALLOCATION)));
            return;
        }
        TreeSet<byte[]> prefixes = new TreeSet<>(Arrays::compareUnsigned);
        for (Selector selector : selectors) {
            if (selector.allocations() && selector.subscriber() != null) {
                addSubscriberKeys(rows, selector.subscriber(), prefixes);
            } else if (selector.allocations()) {
                pools.values().stream()
                        .filter(filter.scope()::allowsPool)
                        .forEach(pool -> addPoolKeys(selector, pool, prefixes));
            }
        }
        prefixes.stream()
                .filter(prefix -> !isCovered(prefix, prefixes))
                .map(SegmentScan::all)
                .forEach(ranges::add);
    }

    private static boolean matchesAllAllocations(Selector selector) {
        return selector.allocations()
                && selector.pool() == null
                && selector.subscriber() == null
                && selector.space() == null
                && selector.address() == null;
    }

    private static void addSubscriberKeys(StoreSnapshot rows, String subscriber, Set<byte[]> prefixes) {
        rows.holdings(SubscriberHash.of(subscriber), (key, value) -> {
            if (RowKeys.isAllocation(key) && UnitRow.isAllocation(value)) {
                prefixes.add(key.clone());
            }
        });
    }

    private static void addPoolKeys(Selector selector, PoolEntry pool, Set<byte[]> prefixes) {
        boolean excluded =
                (selector.pool() != null && !selector.pool().equals(pool.spec().id()))
                        || (selector.space() != null
                                && !selector.space().equals(pool.spec().space()));
        if (excluded) {
            return;
        }
        Prefix address = selector.address();
        if (address == null) {
            prefixes.add(RowKeys.allocationsOf(pool.instance()));
            return;
        }
        if (pool.spec().cidr().contains(address)) {
            OptionalLong unit = AddressPlan.unitContaining(pool.spec(), address);
            unit.ifPresent(found -> prefixes.add(RowKeys.allocation(pool.instance(), found)));
        }
    }

    /** Returns true for the key of a single allocation whose whole pool is read anyway. */
    private static boolean isCovered(byte[] prefix, Set<byte[]> prefixes) {
        return RowKeys.isAllocation(prefix) && prefixes.contains(RowKeys.allocationsOf(RowKeys.instance(prefix)));
    }

    private static Range all(byte[] prefix) {
        return new Range(prefix, prefix);
    }

    /**
     * Reads from a range and returns the number of rows examined. The unread rest returns to the front of the queue.
     */
    private int read(StoreSnapshot rows, Range range, int maxRows) {
        int[] examined = {0};
        rows.scan(range.prefix, range.from, (key, value) -> {
            if (examined[0] == maxRows || found.size() >= MAX_VALUES_PER_PAGE) {
                ranges.addFirst(new Range(range.prefix, key.clone()));
                return false;
            }
            examined[0]++;
            addIfMatches(key, value);
            return true;
        });
        return examined[0];
    }

    /** Returns the pool's threshold state, or null if the pool is unknown or has crossed no threshold. */
    private @Nullable Watched threshold(byte[] key, byte[] value) {
        PoolEntry pool = pools.get(RowKeys.instance(key));
        Watched.PoolThreshold threshold = pool == null ? null : WatchHub.threshold(pool, value);
        return threshold == null || threshold.crossed() == 0 ? null : threshold;
    }

    private void addIfMatches(byte[] key, byte[] value) {
        @Nullable Watched row;
        if (RowKeys.kind(key) == RowKeys.ENTRY) {
            row = WatchHub.poolConfig(value);
        } else if (WatchHub.isGroupOrIsp(key)) {
            row = WatchHub.groupOrIsp(key, value);
        } else if (RowKeys.kind(key) == RowKeys.COUNTERS) {
            row = threshold(key, value);
        } else if (RowKeys.kind(key) == RowKeys.BLOCK) {
            row = BlockBindings.ofRow(pools.get(RowKeys.instance(key)), key, value);
        } else if (!UnitRow.isAllocation(value)) {
            return; // The unit is no longer allocated.
        } else {
            PoolEntry pool = pools.get(RowKeys.instance(key));
            if (pool == null) {
                throw new IllegalStateException("An allocation row has no pool row in its segment.");
            }
            row = WatchHub.allocation(pool, key, value);
        }
        if (row != null && filter.matches(row)) {
            found.add(filter.scope().redact(row));
        }
    }

    @Override
    public void close() {
        closed = true;
        StoreSnapshot open = snapshot;
        if (open != null) {
            open.close();
        }
    }
}
