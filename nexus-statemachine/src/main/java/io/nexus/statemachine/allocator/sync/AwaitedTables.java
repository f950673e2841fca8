package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.RowOverlay;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.AwaitedTablesRow.Awaited;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SyncRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Keeps the addresses that a pool gains from new subscribers while a BNG may be using some of them. For example, a restore undoes
 * the growth of a pool, so a BNG lists sessions outside all pools. If the operator now repeats the growth, the new addresses wait
 * until that BNG's table has given those sessions their leases. The rule compares two address plans, so it equally covers a
 * new pool and an exclusion that is removed. Lives for one batch.
 *
 * <p>A BNG does not call a segment that has none of its pools, so the node adds the prefixes from the other segments to the
 * command. The wait also applies while the pool is outside the BNG's scope, because an operator creates a pool before adding it
 * to a group or an ISP. It never applies to another address space. In a shared address space, one tenant can make another's new
 * addresses wait, because it may really use them. An alert then names the BNG, and the operator can waive it.
 */
record AwaitedTables(RowOverlay rows, long nowMillis) {
    /**
     * Makes the pool await each BNG whose unplaced sessions may lie in the gained addresses.
     *
     * @param earlier the plan before the change; null for a new pool
     */
    void begin(PoolState pool, @Nullable AddressPlan earlier, List<SyncCommand.Lister> listers) {
        List<UnitRange> gained = pool.plan().gainedSince(earlier);
        Map<SyncRow.Key, List<UnitRange>> listed = new TreeMap<>(SyncRow.Key.ORDER);
        for (SyncCommand.Lister lister : listers) {
            for (UnitRange range : unitsAmong(gained, pool, lister.prefixes())) {
                listed.computeIfAbsent(new SyncRow.Key(lister.gateway(), lister.tenant()), key -> new ArrayList<>())
                        .add(range);
            }
        }
        if (listed.isEmpty()) {
            return;
        }
        List<Awaited> bngs = new ArrayList<>();
        for (Awaited each : pool.awaitedTables().bngs()) {
            List<UnitRange> more = listed.get(each.bng());
            if (more == null) {
                bngs.add(each);
            } else {
                more.addAll(each.listed());
            }
        }
        listed.forEach((bng, ranges) -> bngs.add(new Awaited(bng, nowMillis, AddressPlan.merged(ranges))));
        List<UnitRange> units = new ArrayList<>(gained);
        units.addAll(pool.awaitedTables().units());
        AwaitedTablesRow row = pool.awaitedTables();
        set(pool, row.awaiting(AddressPlan.merged(units), bngs, row.reports()));
    }

    private static List<UnitRange> unitsAmong(List<UnitRange> gained, PoolState pool, List<Prefix> prefixes) {
        Prefix cidr = pool.entry().spec().cidr();
        List<UnitRange> found = new ArrayList<>();
        for (Prefix prefix : filter(prefixes, cidr::overlaps)) {
            for (UnitRange range : pool.plan().units(AddressRange.of(prefix).within(cidr))) {
                for (UnitRange other :
                        filter(gained, each -> each.first() <= range.last() && range.first() <= each.last())) {
                    found.add(new UnitRange(
                            Math.max(range.first(), other.first()), Math.min(range.last(), other.last())));
                }
            }
        }
        return found;
    }

    static boolean awaits(PoolState pool, String gateway) {
        return any(pool.awaitedTables().bngs(), each -> each.bng().gateway().equals(gateway));
    }

    /**
     * Notes the BNG's latest complete table, which has listed these units. A table that lacks one of the formerly unplaced
     * sessions may be wrong, so the pool then awaits a second one.
     */
    void onTable(PoolState pool, SyncRow row, RoaringBitmap units, Namesakes namesakes) {
        stopAwaiting(pool, each -> {
            boolean hasAll = all(each.listed(), range -> units.contains(range.first(), range.last() + 1));
            return speaksFor(each, pool, row, namesakes)
                    && row.tablesAfter(pool.instance(), each.sinceMillis()) >= (hasAll ? 1 : 2);
        });
    }

    /**
     * True if the row is that of the awaited BNG. The BNG may have got a key with another scope, so its gateway id is enough once the
     * awaited scope has had three call intervals to reach the pool, and has not done so.
     */
    private boolean speaksFor(Awaited awaited, PoolState pool, SyncRow row, Namesakes namesakes) {
        long reachableSince = namesakes.silence().reachableSinceMillis();
        return awaited.bng().equals(row.key())
                || (awaited.bng().gateway().equals(row.key().gateway())
                        && nowMillis - Math.max(awaited.sinceMillis(), reachableSince) >= SyncCommand.OUTAGE_MILLIS
                        && !any(
                                namesakes.rivalsAt(pool.instance(), nowMillis),
                                rival -> rival.key().equals(awaited.bng())));
    }

    /** Returns false if the pool awaits none of these BNGs. */
    boolean stopAwaiting(PoolState pool, Predicate<Awaited> isMeant) {
        AwaitedTablesRow row = pool.awaitedTables();
        if (!any(row.bngs(), isMeant)) {
            return false;
        }
        List<Awaited> rest = filter(row.bngs(), isMeant.negate());
        set(pool, row.awaiting(row.units(), rest, row.reports()));
        return true;
    }

    void set(PoolState pool, AwaitedTablesRow row) {
        pool.awaitTables(row);
        rows.put(RowKeys.awaitedTables(pool.instance()), row.equals(AwaitedTablesRow.NONE) ? null : row.encode());
    }
}
