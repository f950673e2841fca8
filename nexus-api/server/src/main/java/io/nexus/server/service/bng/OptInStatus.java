package io.nexus.server.service.bng;

import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.allocator.state.SessionTables;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells for which tables of its opted-in RADIUS BNGs one pool is waiting. It mirrors the rules of {@link SessionTables} for display, but
 * ignores clock steps, which only the state machine knows. Reads only memory.
 *
 * @param bngs the BNGs that have used the pool, and possibly others. It has all opted-in BNGs only while the pool learns, because only
 *     then does the pool wait for the others
 * @param waiting the addresses without a lease that go to no other subscriber until tables have shown that they are unused
 * @param learning null if the pool has never lost writes
 */
public record OptInStatus(
        PoolEntry pool,
        List<OptInRow> bngs,
        long waiting,
        @Nullable LearningRow learning,
        boolean isRestoring) {

    public static OptInStatus of(PoolEntry pool, PoolDirectory pools) {
        LearningRow learning = pools.learning(pool.instance());
        return learning != null && learning.phase() == LearningRow.Phase.LEARNING
                ? of(pool, pools, pools.optedIn(pool.instance()))
                : withoutIdleBngs(pool, pools);
    }

    /** Has only the pool's own rows even while it learns, so the result cannot tell which BNGs the pool awaits after a loss. */
    static OptInStatus withoutIdleBngs(PoolEntry pool, PoolDirectory pools) {
        return of(pool, pools, pools.ownOptIns(pool.instance()));
    }

    private static OptInStatus of(PoolEntry pool, PoolDirectory pools, List<OptInRow> bngs) {
        PoolDirectory.PoolUsage usage = pools.usage(pool.instance());
        return new OptInStatus(
                pool,
                bngs,
                usage == null ? 0 : usage.waiting(),
                pools.learning(pool.instance()),
                pools.isRestoring(pool));
    }

    /** Of the BNGs that have used the pool, returns the one whose second newest table is oldest. The addresses wait for that BNG. */
    public @Nullable OptInRow slowest() {
        return bngs.stream()
                .filter(OptInRow::usesPool)
                .min(Comparator.comparingLong(OptInRow::earlierBegunMillis))
                .orElse(null);
    }

    /** Counts the missed tables from the end of a restore or recovery, because the pool could not accept any before that. */
    public boolean isOverdue(OptInRow bng, long nowMillis) {
        return !isRestoring && bng.isOverdue(nowMillis) && nowMillis - lossEndedMillis() > bng.patienceMillis();
    }

    /** Returns the time from which a table shows every session that lost writes may have started. */
    public long tablesCountFromMillis() {
        return lossEndedMillis() + OptInRow.LOGIN_MILLIS_MAX;
    }

    /** Returns the BNGs whose tables a learning pool still needs; see {@link SessionTables#areAwaitedAfterLoss}. */
    public List<OptInRow> awaitedAfterLoss(long nowMillis) {
        if (learning == null || learning.phase() != LearningRow.Phase.LEARNING || slowest() == null) {
            return List.of();
        }
        return bngs.stream()
                .filter(bng -> bng.earlierBegunMillis() < tablesCountFromMillis() && nowMillis <= givenUpMillis(bng))
                .toList();
    }

    /** Returns when a learning pool will have the tables that it needs if they arrive on time from now on, or 0 if it needs none. */
    public long expectedEndMillis(long nowMillis) {
        return awaitedAfterLoss(nowMillis).stream()
                .mapToLong(bng -> Math.min(secondTableMillis(bng, nowMillis), givenUpMillis(bng)))
                .max()
                .orElse(0);
    }

    private long secondTableMillis(OptInRow bng, long nowMillis) {
        long period = bng.periodMillis();
        long from = Math.max(nowMillis, tablesCountFromMillis());
        // Without an earlier table, the timer's schedule is unknown, so its next run may be a whole period away.
        long next = from + (bng.lastBegunMillis() == 0 ? period : Math.floorMod(bng.lastBegunMillis() - from, period));
        if (bng.lastBegunMillis() < tablesCountFromMillis()) {
            return next + period;
        }
        return Math.max(next, bng.lastBegunMillis() + period);
    }

    /** A learning pool stops waiting for a BNG that has never used it once that BNG's tables have stopped. */
    private long givenUpMillis(OptInRow bng) {
        return bng.usesPool()
                ? Long.MAX_VALUE
                : Math.max(lossEndedMillis(), bng.heardMillis()) + bng.patienceMillis() + OptInRow.LOGIN_MILLIS_MAX;
    }

    private long lossEndedMillis() {
        return learning == null ? 0 : learning.loss().endedMillis();
    }

    /** Returns a clause such as "two session tables of BNG bng-1 show", which names the slowest BNG if the caller may know it. */
    public String tablesShow(boolean mayName) {
        OptInRow slowest = slowest();
        return "two session tables" + (mayName && slowest != null ? " of BNG " + slowest.label() : "") + " show";
    }

    /** Returns a sentence about the waiting addresses, without its full stop. */
    public String describeWaiting(boolean mayName) {
        return waiting == 1
                ? "1 address waits until " + tablesShow(mayName) + " that it is unused"
                : waiting + " addresses wait until " + tablesShow(mayName) + " that they are unused";
    }
}
