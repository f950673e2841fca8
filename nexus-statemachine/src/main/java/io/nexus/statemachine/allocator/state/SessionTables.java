package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;
import static io.nexus.statemachine.rows.OptInRow.LOGIN_MILLIS_MAX;

import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.IdleOptInsRow.Group;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Records which RADIUS BNGs send session tables to a pool, and up to which time those tables prove that an unlisted address is unused.
 * {@link ReuseWaits} applies that to the addresses. Lives for one batch.
 */
public record SessionTables(BatchTransaction transaction, RowOverlay rows, IdleOptIns idle) {
    /** Returns the opt-in with this label, whether the pool has its own row for it or not. */
    public @Nullable OptInRow find(PoolState pool, String label) {
        OptInRow own = pool.optedIn().get(label);
        return own != null ? own : idle.get(label).in(pool.instance());
    }

    /** Returns all opt-ins of the pool. Those of the BNGs that have used it are cheaper to get from {@link PoolState#optedIn}. */
    public List<OptInRow> all(PoolState pool) {
        List<OptInRow> all = idle.in(pool.instance());
        all.addAll(pool.optedIn().all());
        return all;
    }

    private boolean isFull(PoolState pool) {
        return pool.optedIn().size() + idle.size() >= LearningRow.BNGS_MAX
                && all(pool).size() >= LearningRow.BNGS_MAX;
    }

    /** A node knows only the label of a BNG that has no session at the moment. */
    private OptInRow withSettings(@Nullable OptInRow row, String label, Bng bng, long periodMillis) {
        return row == null
                ? OptInRow.of(label, bng, periodMillis, transaction.clockMillis())
                : row.withSettings(bng.equals(Bng.named(label)) ? row.bng() : bng, periodMillis);
    }

    /** Opts the BNG in, or updates its settings. Returns false if the pool has reached its limit of BNGs. */
    public boolean optIn(PoolState pool, String label, Bng bng, long periodMillis) {
        OptInRow before = find(pool, label);
        if (before == null && isFull(pool)) {
            return false;
        }
        OptInRow row = withSettings(before, label, bng, periodMillis);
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
        return optOut(pool, filter(all(pool), isMeant));
    }

    /** Ends these idle opt-ins in many pools at once, and so writes each of their rows only once. */
    public void optOutIdle(List<PoolState> pools, Predicate<OptInRow> isMeant) {
        RoaringBitmap instances = RoaringBitmap.bitmapOf(
                pools.stream().mapToInt(PoolState::instance).toArray());
        for (IdleOptInsRow row : idle.all()) {
            put(new IdleOptInsRow(
                    row.label(),
                    row.groups().stream()
                            .map(group -> isMeant.test(group.optIn())
                                    ? new IdleOptInsRow.Group(
                                            group.optIn(), RoaringBitmap.andNot(group.pools(), instances))
                                    : group)
                            .toList()));
        }
        pools.forEach(transaction.waits()::endProven);
    }

    private boolean optOut(PoolState pool, List<OptInRow> meant) {
        meant.forEach(row -> remove(pool, row.label()));
        if (!meant.isEmpty()) {
            transaction.waits().endProven(pool);
        }
        return !meant.isEmpty();
    }

    /** Gives up on the BNGs that have sent no table for {@code silent_bng_max}, and ends the waits that an earlier batch has left. */
    public void advance(Collection<PoolState> pools) {
        for (IdleOptInsRow row : idle.all()) {
            put(new IdleOptInsRow(row.label(), filter(row.groups(), group -> !hasStoppedTables(group.optIn()))));
        }
        for (PoolState pool : pools) {
            optOut(
                    pool,
                    pool.isSealed() ? all(pool) : filter(pool.optedIn().all(), row -> hasGivenUpTables(pool, row)));
            transaction.waits().endProven(pool);
        }
    }

    private boolean hasStoppedTables(OptInRow row) {
        ExpiryGuard guard = transaction.guard();
        return guard.silentMillis(row.heardMillis()) > Math.max(guard.silenceMillis(), patienceMillis(row));
    }

    private static long patienceMillis(OptInRow row) {
        return Math.max(row.patienceMillis(), TimeUnit.HOURS.toMillis(1));
    }

    /** A BNG that sends no accounting either is silent, and its sessions may go on. One that is back first gets time for a table. */
    private boolean hasGivenUpTables(PoolState pool, OptInRow row) {
        return hasStoppedTables(row)
                && (!transaction.guard().keepsSilentBngs()
                        || !row.usesPool()
                        || any(
                                pool.bngs().all(),
                                bng -> row.mayBe(bng)
                                        && isHeardFor(pool.bngTable().get(bng), patienceMillis(row))));
    }

    private boolean isHeardFor(@Nullable BngRow bng, long millis) {
        return bng != null
                && !bng.isSilent(transaction.clockMillis())
                && bng.heard().untilMillis() - bng.heard().sinceMillis() > millis;
    }

    /** Notes a login or report. A BNG that has a session in the pool has been noted already. */
    public void onPacket(PoolState pool, Bng sender) {
        if (pool.bngTable().get(sender) == null) {
            noteUse(pool, row -> row.mayBe(sender));
        }
    }

    /** Makes the pool's addresses wait for the tables of these BNGs too, because a subscriber may have had an address at any of them. */
    public void noteUse(PoolState pool, Predicate<OptInRow> isMeant) {
        filter(all(pool), row -> !row.usesPool() && isMeant.test(row)).forEach(row -> put(pool, row.usingPool()));
    }

    /**
     * Counts a complete table whose addresses have all been applied. Two tables that overlap in time, as those of two timers may,
     * could share a fault. The later one then does not count.
     */
    public void count(PoolState pool, String label, long begunMillis) {
        OptInRow row = find(pool, label);
        if (row != null && followsLastTable(row, begunMillis)) {
            put(pool, afterTable(row, begunMillis));
            transaction.waits().endProven(pool);
        }
    }

    private OptInRow afterTable(OptInRow row, long begunMillis) {
        return row.afterTable(begunMillis, transaction.clockMillis());
    }

    private boolean followsLastTable(OptInRow row, long begunMillis) {
        return row.lastBegunMillis() == 0 || begunMillis > afterSteps(row.heardMillis());
    }

    /**
     * Does what {@link #optIn} and {@link #count} would do in each of these pools, which the BNG has not used, but writes only one row.
     * Returns false, and changes nothing, if a pool has reached its limit of BNGs.
     */
    public boolean countIdle(
            List<PoolState> shown, List<PoolState> others, SegmentListingStep.CountIdle step, long begunMillis) {
        String label = step.label();
        if (any(shown, pool -> find(pool, label) == null && isFull(pool))) {
            return false;
        }
        List<PoolState> pools = new ArrayList<>(shown);
        pools.addAll(filter(others, pool -> find(pool, label) != null));
        RoaringBitmap counted = new RoaringBitmap();
        Map<@Nullable OptInRow, RoaringBitmap> byOptIn = new LinkedHashMap<>();
        for (PoolState pool : pools) {
            counted.add(pool.instance());
            byOptIn.computeIfAbsent(find(pool, label), same -> new RoaringBitmap())
                    .add(pool.instance());
        }
        pools.forEach(pool -> removeOwnRow(pool, label));
        List<Group> groups = new ArrayList<>();
        for (Group group : idle.get(label).groups()) {
            groups.add(new Group(group.optIn(), RoaringBitmap.andNot(group.pools(), counted)));
        }
        byOptIn.forEach((before, instances) -> {
            OptInRow row = withSettings(before, label, step.bng(), step.periodMillis());
            groups.add(new Group(followsLastTable(row, begunMillis) ? afterTable(row, begunMillis) : row, instances));
        });
        put(new IdleOptInsRow(label, groups));
        return true;
    }

    /**
     * Notes a listing that has no address of the pool, although a session of the BNG there seems to be on time. That session may have
     * lost its Stop, so only a report since the previous listing speaks against this one. Three such listings in a row show that the
     * BNG's command does not list this kind of address. The pool then stops waiting for tables that will never come, until a later
     * listing states a period for the pool, which opts the BNG in again. Without such a report, the listing counts as a table, unless
     * one has been skipped since the last table.
     *
     * @param hasReportedSince tests whether a session of the BNG in the pool has reported after a time
     */
    public void skip(PoolState pool, String label, long begunMillis, LongPredicate hasReportedSince) {
        OptInRow row = find(pool, label);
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
            optOut(pool, List.of(row));
        }
    }

    /** True if every BNG of the pool has sent two tables that would show any session which was accepted until this time. */
    boolean haveSeen(PoolState pool, long millis) {
        OptInRow slowest = pool.optedIn().slowest();
        return slowest == null || hasSeen(slowest, millis);
    }

    /** True if the latest two tables of every BNG of the pool began after this time. */
    boolean haveBegunAfter(PoolState pool, long millis) {
        OptInRow slowest = pool.optedIn().slowest();
        return slowest != null && slowest.earlierBegunMillis() > afterSteps(millis);
    }

    /** True if both tables began so long after this time that no Access-Accept can still have been on its way to the BNG. */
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
        long countAfterMillis = pool.lostWrites().tablesCountAfterMillis();
        return pool.lostWrites().isLearning()
                && pool.optedIn().slowest() != null
                && any(
                        all(pool),
                        row -> !hasSeen(row, countAfterMillis)
                                && (row.usesPool()
                                        || transaction
                                                        .guard()
                                                        .silentMillis(Math.max(countAfterMillis, row.heardMillis()))
                                                <= row.patienceMillis() + LOGIN_MILLIS_MAX));
    }

    private void put(PoolState pool, OptInRow row) {
        if (!row.equals(find(pool, row.label()))) {
            removeIdle(pool, row.label());
            pool.optedIn().put(row.label(), row);
            rows.put(RowKeys.optIn(pool.instance(), row.label()), row.encode());
        }
    }

    private void remove(PoolState pool, String label) {
        removeIdle(pool, label);
        removeOwnRow(pool, label);
    }

    private void removeOwnRow(PoolState pool, String label) {
        if (pool.optedIn().get(label) != null) {
            pool.optedIn().put(label, null);
            rows.put(RowKeys.optIn(pool.instance(), label), null);
        }
    }

    private void removeIdle(PoolState pool, String label) {
        if (idle.get(label).in(pool.instance()) != null) {
            put(idle.get(label).without(pool.instance()));
        }
    }

    private void put(IdleOptInsRow row) {
        if (!row.equals(idle.get(row.label()))) {
            idle.put(row);
            rows.put(RowKeys.idleOptIns(row.label()), row.groups().isEmpty() ? null : row.encode());
        }
    }
}
