package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.recovery.LearningHandler;
import io.nexus.statemachine.allocator.session.SegmentRules;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.rows.SyncRow;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Decides when a segment asks a BNG for its table. Lives for one batch. */
record TableSchedule(SyncRows rows, LearningHandler learning, SegmentRules rules, long nowMillis) {
    static final long INTERVAL_MILLIS = TimeUnit.MINUTES.toMillis(15);

    /** Pages share the segment's queue with logins, and after an outage all tables are due at once. */
    private static final int CONCURRENT_TABLES_MAX = 4;

    /** A BNG that has been asked gives up its turn if it sends no page for this long. */
    private static final long TURN_MILLIS = 2_000;

    enum Request {
        NONE,
        /** The table is due, but it is not this BNG's turn. */
        LATER,
        NOW
    }

    /**
     * Decides for one call, and stores when the BNG was first asked.
     *
     * @param hasPage BNGs begin a table only after a call without a page, so a call with one gets no turn
     */
    Request request(SyncRow row, List<PoolState> pools, Namesakes namesakes, boolean hasPage) {
        boolean isDue = isDue(row, pools, namesakes);
        if (!rules.checksTables()) {
            return isDue ? Request.NOW : Request.NONE;
        }
        if (row.checks().askedAtMillis() != 0) {
            if (!isDue) {
                rows.put(row.with(row.checks().askedAt(0)));
            }
            return isDue ? Request.NOW : Request.NONE;
        }
        if (!isDue || hasPage) {
            return Request.NONE;
        }
        if (turnsAhead(row.key().tenant()) >= CONCURRENT_TABLES_MAX) {
            return Request.LATER;
        }
        rows.put(row.with(row.checks().askedAt(nowMillis)));
        return Request.NOW;
    }

    /** Counts the tables under way. Those of one other scope never fill all places, so that no tenant can starve another. */
    private long turnsAhead(long tenant) {
        Map<Long, Long> byTenant = rows.all().stream()
                .filter(this::hasTurn)
                .collect(Collectors.groupingBy(row -> row.key().tenant(), Collectors.counting()));
        return byTenant.entrySet().stream()
                .mapToLong(each -> each.getKey() == tenant
                        ? each.getValue()
                        : Math.min(each.getValue(), CONCURRENT_TABLES_MAX - 1))
                .sum();
    }

    /**
     * A table that another segment has asked for counts too. A BNG that is slow, or that begins its table again and again, counts
     * only for a while, so that it starves no other.
     */
    private boolean hasTurn(SyncRow row) {
        long askedAt = row.checks().askedAtMillis();
        long beganAt = askedAt != 0 ? askedAt : row.current().token().atMillis();
        return nowMillis - askedAt < TURN_MILLIS
                || (row.current().phase() == SyncRow.Phase.COLLECTING
                        && nowMillis - row.caller().calledAtMillis() < TURN_MILLIS
                        && nowMillis - beganAt < SyncCommand.OUTAGE_MILLIS);
    }

    private boolean isDue(SyncRow row, List<PoolState> pools, Namesakes namesakes) {
        // Each BNG has its own minute in the period, which is the same in all segments.
        long offset = UnitBitmap.mix(row.key().gateway().hashCode()) % INTERVAL_MILLIS;
        long dueAt = Math.max(row.wantedAtMillis(), nowMillis - Math.floorMod(nowMillis + offset, INTERVAL_MILLIS));
        for (PoolState pool : pools) {
            dueAt = Math.max(dueAt, pool.lostWrites().tablesCountAfterMillis() + 1);
        }
        if (!row.caller().isAloneAt(nowMillis)) { // such a table only adds claims, so one is enough
            return row.current().phase() != SyncRow.Phase.DONE
                    || row.current().token().atMillis() < dueAt;
        }
        long aloneSince = Math.max(
                row.caller().otherCalledAtMillis(),
                namesakes.aloneSinceMillis(row.checks().pools(), nowMillis));
        return row.completeAtMillis() < Math.max(dueAt, aloneSince)
                || any(
                        pools,
                        pool -> AwaitedTables.awaits(pool, row.key().gateway())
                                || GainedAddresses.needsTable(pool, row)
                                || (learning.tables(pool).awaits(row.key().gateway()) && !hasTaught(row, pool)));
    }

    /**
     * True if the BNG has sent a learning pool all the tables that it needs. The pool cannot ask about a session that it has
     * lost, so only a second table protects that session from a wrong one. Below feature level 5, this is never true.
     */
    static boolean hasTaught(SyncRow row, PoolState pool) {
        return row.tablesAfter(pool.instance(), pool.lostWrites().tablesCountAfterMillis()) == 2;
    }
}
