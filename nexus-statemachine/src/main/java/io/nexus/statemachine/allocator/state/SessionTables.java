package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;
import static io.nexus.statemachine.rows.OptInRow.LOGIN_MILLIS_MAX;

import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records which RADIUS BNGs send session tables to a pool, and up to which time those tables prove that an unlisted address is unused.
 * {@link ReuseWaits} applies that to the addresses. docs/concepts/session-tables.md numbers the rules. Lives for one batch.
 */
public record SessionTables(BatchTransaction transaction, RowOverlay rows) {
    /** Opts the BNG in, or updates its settings. Returns false if the pool has reached its limit of BNGs. */
    public boolean optIn(PoolState pool, String label, Bng bng, long periodMillis) {
        OptInRow row = pool.optedIn().get(label);
        if (row == null && pool.optedIn().all().size() >= LearningRow.BNGS_MAX) {
            return false;
        }
        // A node knows only the label of a BNG that has no session at the moment.
        row = row == null
                ? OptInRow.of(label, bng, periodMillis, transaction.clockMillis())
                : row.withSettings(bng.equals(Bng.named(label)) ? row.bng() : bng, periodMillis);
        put(pool, !row.usesPool() && any(pool.bngs().all(), row::mayBe) ? row.usingPool() : row);
        return true;
    }

    /** Restores a row of a backup. Its tables are of no use, because writes have been lost since. */
    public void restore(PoolState pool, OptInRow stored) {
        if (!pool.isSealed() && optIn(pool, stored.label(), stored.bng(), stored.periodMillis()) && stored.usesPool()) {
            noteUse(pool, row -> row.label().equals(stored.label()));
        }
    }

    /** Stops waiting for the tables of these BNGs. Returns false if the pool has none of them. */
    public boolean optOut(PoolState pool, Predicate<OptInRow> isMeant) {
        boolean hasAny = false;
        for (OptInRow row : filter(pool.optedIn().all(), isMeant)) {
            pool.optedIn().put(row.label(), null);
            rows.put(RowKeys.optIn(pool.instance(), row.label()), null);
            hasAny = true;
        }
        if (hasAny) {
            transaction.waits().endProven(pool);
        }
        return hasAny;
    }

    /** Gives up on the BNGs that have sent no table for {@code silent_bng_max}, and ends the waits that an earlier batch has left. */
    public void advance(PoolState pool) {
        if (!pool.optedIn().isEmpty()) {
            optOut(pool, row -> pool.isSealed() || hasGivenUpTables(pool, row));
        }
        transaction.waits().endProven(pool);
    }

    /** A BNG that sends no accounting either is silent, and its sessions may go on. One that is back first gets time for a table. */
    private boolean hasGivenUpTables(PoolState pool, OptInRow row) {
        ExpiryGuard guard = transaction.guard();
        long patienceMillis = Math.max(row.patienceMillis(), TimeUnit.HOURS.toMillis(1));
        return guard.silentMillis(row.heardMillis()) > Math.max(guard.silenceMillis(), patienceMillis)
                && (!guard.keepsSilentBngs()
                        || !row.usesPool()
                        || any(
                                pool.bngs().all(),
                                bng -> row.mayBe(bng)
                                        && isHeardFor(pool.bngTable().get(bng), patienceMillis)));
    }

    private boolean isHeardFor(@Nullable BngRow bng, long millis) {
        return bng != null
                && !bng.isSilent(transaction.clockMillis())
                && bng.heard().untilMillis() - bng.heard().sinceMillis() > millis;
    }

    /** Notes a login or report. A BNG that has a session in the pool has been noted already. */
    public void onPacket(PoolState pool, Bng sender) {
        if (!pool.optedIn().isEmpty() && pool.bngTable().get(sender) == null) {
            noteUse(pool, row -> row.mayBe(sender));
        }
    }

    /** Makes the pool's addresses wait for the tables of these BNGs too (rule 4). */
    public void noteUse(PoolState pool, Predicate<OptInRow> isMeant) {
        filter(pool.optedIn().all(), row -> !row.usesPool() && isMeant.test(row))
                .forEach(row -> put(pool, row.usingPool()));
    }

    /**
     * Counts a complete table whose addresses have all been applied. Two tables that overlap in time, as those of two timers may,
     * could share a fault. The later one then does not count (rule 1).
     */
    public void count(PoolState pool, String label, long begunMillis) {
        OptInRow row = pool.optedIn().get(label);
        if (row != null && (row.lastBegunMillis() == 0 || begunMillis > afterSteps(row.heardMillis()))) {
            put(pool, row.afterTable(begunMillis, transaction.clockMillis()));
            transaction.waits().endProven(pool);
        }
    }

    /**
     * Notes a listing that has no address of the pool, although a session of the BNG there seems to be on time. That session may have
     * lost its Stop, so only a report since the previous listing speaks against this one. Three such listings in a row show that the
     * BNG's command does not list this kind of address. The pool then stops waiting for tables that will never come.
     *
     * @param hasReportedSince tests whether a session of the BNG in the pool has reported after a time
     */
    public void skip(PoolState pool, String label, long begunMillis, LongPredicate hasReportedSince) {
        OptInRow row = pool.optedIn().get(label);
        if (row == null || begunMillis <= afterSteps(row.skippedAtMillis()) + row.periodMillis() / 2) {
            return; // a retry, or a second timer
        }
        if (!hasReportedSince.test(Math.max(row.heardMillis(), row.skippedAtMillis()))) {
            if (row.skipped() == 0) {
                count(pool, label, begunMillis);
            }
        } else if (row.skipped() + 1 < OptInRow.MISSED_TABLES_MAX) {
            put(pool, row.afterSkip(transaction.clockMillis()));
        } else {
            optOut(pool, row::equals);
        }
    }

    /** True if every BNG of the pool has sent two tables that would show any session which was accepted until this time. */
    boolean haveSeen(PoolState pool, long millis) {
        OptInRow slowest = pool.optedIn().slowest();
        return slowest == null || hasSeen(slowest, millis);
    }

    /** Rules 2 and 3. */
    private boolean hasSeen(OptInRow row, long millis) {
        return row.earlierBegunMillis() >= afterSteps(millis) + LOGIN_MILLIS_MAX;
    }

    /** The time that a clock step has skipped may never have passed. */
    private long afterSteps(long millis) {
        return millis + transaction.guard().clockSteps().skippedSince(millis);
    }

    /**
     * True while a pool that has lost writes lacks two tables of a BNG. The lost writes may include a BNG's first login to the pool,
     * so the pool also awaits the BNGs that it has not seen, unless their tables have stopped.
     */
    public boolean areAwaitedAfterLoss(PoolState pool) {
        long endedMillis = pool.lostWrites().endedMillis();
        return pool.lostWrites().isLearning()
                && pool.optedIn().slowest() != null
                && any(
                        pool.optedIn().all(),
                        row -> !hasSeen(row, endedMillis)
                                && (row.usesPool()
                                        || transaction.guard().silentMillis(Math.max(endedMillis, row.heardMillis()))
                                                <= row.patienceMillis() + LOGIN_MILLIS_MAX));
    }

    private void put(PoolState pool, OptInRow row) {
        if (!row.equals(pool.optedIn().get(row.label()))) {
            pool.optedIn().put(row.label(), row);
            rows.put(RowKeys.optIn(pool.instance(), row.label()), row.encode());
        }
    }
}
