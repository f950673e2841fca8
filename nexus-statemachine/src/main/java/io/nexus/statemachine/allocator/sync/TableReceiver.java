package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.command.SyncCommand.PageResult;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.SyncRow.Differences;
import io.nexus.statemachine.rows.SyncRow.Phase;
import io.nexus.statemachine.rows.SyncRow.Table;
import io.nexus.statemachine.rows.TableChecks;
import io.nexus.statemachine.rows.TablePageRow;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.roaringbitmap.RoaringBitmap;

/**
 * Takes the page of one call, and applies the table once it is complete. {@link ListedSessions} gives each listed session a
 * claim, and a page row records the listed units. After the last page, {@link ClaimSweeper} ends the claims that no page has
 * listed. If there are many, later calls go on. Lives for one command.
 */
final class TableReceiver {
    static final long TOKEN_MILLIS_MAX = TimeUnit.MINUTES.toMillis(10);

    /** A BNG with fewer leases in a segment can lose most of them through ordinary lost releases. */
    private static final int SHRINKAGE_MIN = 3;

    private final SyncHandler.Parts parts;
    private final BatchTransaction transaction;
    private final SyncRows rows;
    private final SyncRow.Key key;
    private final Namesakes namesakes;
    private final List<PoolState> pools;
    private final long firstDenialsBefore;

    /** @param pools those that the call reaches */
    TableReceiver(SyncHandler.Parts parts, Namesakes namesakes, List<PoolState> pools) {
        this.parts = parts;
        this.transaction = parts.transaction();
        this.rows = parts.rows();
        this.key = namesakes.caller();
        this.namesakes = namesakes;
        this.pools = pools;
        this.firstDenialsBefore = parts.sweeper().firstDenials();
    }

    /** True if this call has denied a session for the first time. */
    boolean hasDenied() {
        return parts.sweeper().firstDenials() > firstDenialsBefore;
    }

    PageResult take(SyncCommand.Page page, ListedSessions listed) {
        SyncRow before = rows.get(key);
        TableToken token = page.token();
        if (isOutdated(token, before.current().token())) {
            return PageResult.OUTDATED;
        }
        // A node that had not heard of a pool's growth has taken the sessions on its new addresses for unplaced.
        List<PoolState> covered = filter(
                covered(token),
                pool -> page.outside().revisions().getOrDefault(pool.instance(), Integer.MAX_VALUE)
                        >= pool.entry().revision());
        if (!page.asked().isEmpty()) {
            TablePageRow answer = listed.apply(page, covered);
            if (before.caller().isAloneAt(token.atMillis())) {
                ClaimSweeper.Reading reading = reading(before, token, answer);
                freeable(covered, token).forEach(pool -> parts.sweeper().endDenied(pool, reading, page.asked()));
            }
            return PageResult.TAKEN;
        }
        SyncRow row = page.table() == before.current().id()
                ? before
                : rows.close(before, Phase.VOID).with(Table.begin(page.table(), token, Phase.COLLECTING));
        Table table = row.current();
        TablePageRow earlier = rows.findPage(row, page.number());
        // Either shows that the BNG has read its sessions twice under one token.
        boolean hasChanged = earlier != null && earlier.digest() != page.digest();
        boolean hasShrunk = page.isLast() && page.number() + 1 < table.pages();
        if (table.phase() == Phase.VOID || hasChanged || hasShrunk) {
            rows.close(row, Phase.VOID);
            return PageResult.REPEATED;
        }
        if (table.phase() != Phase.COLLECTING) {
            listed.repeat(page);
            return PageResult.TAKEN;
        }
        rows.putPage(row, page.number(), listed.apply(page, covered));
        Differences differences = listed.differences();
        if (transaction.rules().checksTables()) { // a page that is sent again must not count twice
            differences = earlier == null ? differences : Differences.NONE;
            table = earlier == null ? table.with(listed.addTo(table.content(), page)) : table;
        }
        boolean isComplete = page.isLast() && rows.hasPagesBefore(row, page.number());
        rows.put(row.with(table.in(
                isComplete ? Phase.SWEEPING : Phase.COLLECTING,
                Math.max(table.pages(), page.number() + 1),
                0,
                differences)));
        return page.isLast() && !isComplete ? PageResult.INCOMPLETE : PageResult.TAKEN;
    }

    /** True if this log has not issued the token, or if the token is too old or precedes that of the BNG's current table. */
    private boolean isOutdated(TableToken token, TableToken current) {
        long now = transaction.clockMillis();
        if (token.epoch() != current.epoch() || token.incarnation() != transaction.incarnation()) {
            return true;
        }
        if (token.seq() >= transaction.seq() || token.atMillis() > now) {
            return true;
        }
        long oldestSeq = current.incarnation() == token.incarnation() ? current.seq() : 0;
        return token.seq() < oldestSeq || now - token.atMillis() > TOKEN_MILLIS_MAX;
    }

    /** A table that was read before a pool's restore or recovery had ended does not speak for that pool. */
    private List<PoolState> covered(TableToken token) {
        return filter(pools, pool -> pool.lostWrites().followsRepair(token.atMillis()));
    }

    private List<PoolState> freeable(List<PoolState> covered, TableToken token) {
        return filter(covered, pool -> namesakes.mayFree(pool, transaction.rules(), token.atMillis()));
    }

    private ClaimSweeper.Reading reading(SyncRow row, TableToken token, TablePageRow listed) {
        TableChecks.Position denial = row.checks().denial();
        return new ClaimSweeper.Reading(
                key.gateway(), token, listed, !token.precedes(denial.incarnation(), denial.seq()), poolsOwedByOthers());
    }

    /** Returns the pools of the other BNGs that {@linkplain SyncRow#owesTable owe a table}, unless they have fallen silent. */
    RoaringBitmap poolsOwedByOthers() {
        RoaringBitmap owed = new RoaringBitmap();
        for (SyncRow other : rows.all()) {
            if (other.owesTable()
                    && transaction.rules().awaitsTablesOfStandbys()
                    && transaction.clockMillis() - namesakes.silence().sinceMillis(other)
                            < 2 * SyncCommand.OUTAGE_MILLIS
                    && !other.key().gateway().equals(key.gateway())) {
                owed.or(other.checks().pools());
            }
        }
        return owed;
    }

    /** Continues the opt-in or the sweep of a complete table. Returns false if work remains. */
    boolean sweep() {
        boolean isOver = continueSweep(rows.get(key));
        if (hasDenied()) {
            SyncRow row = rows.get(key);
            rows.put(row.with(
                    row.checks().deniedAt(new TableChecks.Position(transaction.incarnation(), transaction.seq()))));
        }
        return isOver;
    }

    private boolean continueSweep(SyncRow row) {
        Table table = row.current();
        ClaimSweeper sweeper = parts.sweeper();
        if (table.phase() == Phase.OPTING_IN) {
            long next = sweeper.optIn(
                    filter(pools, pool -> !namesakes.isForeign(pool, transaction.rules())),
                    key.gateway(),
                    table.cursor());
            rows.put(row.with(table.in(next == 0 ? Phase.VOID : Phase.OPTING_IN, 0, next, Differences.NONE)));
            return next == 0;
        } else if (table.phase() != Phase.SWEEPING) {
            return true;
        } else if (!row.caller().isAloneAt(table.token().atMillis())) {
            rows.close(row.with(row.checks().askedAt(0)), Phase.DONE);
            return true;
        }
        TablePageRow whole = rows.merge(row);
        List<PoolState> covered =
                filter(covered(table.token()), pool -> whole.units().containsKey(pool.instance()));
        long before = sweeper.removed();
        long next = sweeper.endUnlisted(
                freeable(covered, table.token()), reading(row, table.token(), whole), table.cursor());
        Table swept = table.in(Phase.SWEEPING, table.pages(), next, new Differences(0, sweeper.removed() - before, 0));
        if (next == 0) {
            complete(row, swept, covered, whole);
        } else {
            rows.put(row.with(swept));
        }
        return next == 0;
    }

    private void complete(SyncRow row, Table swept, List<PoolState> covered, TablePageRow whole) {
        long wantedAt = covered.size() < pools.size() ? transaction.clockMillis() : row.wantedAtMillis();
        if (!transaction.rules().checksTables()) {
            rows.close(new SyncRow(key, row.caller(), wantedAt, swept, swept, row.checks()), Phase.DONE);
            covered.forEach(pool -> parts.learning().tables(pool).stopAwaiting(Bng.ofApi(key.gateway())::equals));
            return;
        }
        Table table = swept.with(swept.content()
                .completed(SyncHandler.instancesOf(covered), row.caller().process()));
        TableChecks checks = row.checks().askedAt(0).after(row.complete(), shrinkage(row, table));
        SyncRow completed = rows.close(new SyncRow(key, row.caller(), wantedAt, table, table, checks), Phase.DONE);
        if (transaction.rules().awaitsTablesOfStandbys() && any(pools, pool -> needsSecondTable(completed, pool))) {
            rows.put(completed.wantingTable(transaction.clockMillis()));
        }
        for (PoolState pool : covered) {
            RoaringBitmap listed = Objects.requireNonNull(whole.units().get(pool.instance()));
            parts.awaited().onTable(pool, completed, listed, namesakes);
            if (RoaringBitmap.andNotCardinality(pool.bngs().claims().unitsOf(key.gateway()), listed) == 0) {
                transaction.guard().usedBy(pool, Bng.ofApi(key.gateway()), key.tenant(), true);
            }
        }
    }

    /** True if the BNG has listed addresses of the pool before the pool entered its scope. One table that lacks them may be wrong. */
    private static boolean needsSecondTable(SyncRow row, PoolState pool) {
        return row.tablesAfter(pool.instance(), 0) < 2
                && !row.unplacedRanges().overlapping(pool.entry().spec()).isEmpty();
    }

    /** A restart explains a table that lacks most sessions. Otherwise the BNG may have a fault, which the operator should see. */
    private TableChecks.Shrinkage shrinkage(SyncRow row, Table table) {
        Table last = row.complete();
        long removed = table.differences().removed();
        boolean isSameProcess =
                last != null && last.content().process() == table.content().process();
        return isSameProcess
                        && removed >= SHRINKAGE_MIN
                        && removed
                                > table.content().agreed() + table.differences().added()
                ? new TableChecks.Shrinkage(transaction.clockMillis(), removed)
                : row.checks().shrinkage();
    }
}
