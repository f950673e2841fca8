package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.rows.BngWait;
import io.nexus.statemachine.rows.Doubt;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.LearningRow.Loss;
import io.nexus.statemachine.rows.LearningRow.Phase;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Takes one pool that may have lost writes through its {@linkplain Phase phases}, and writes its {@link LearningRow}. Lives for one batch.
 *
 * <pre>
 * From       Event                                                       To
 * any        Begin, and each further step of the restore or recovery     LEARNING if the pool has BNGs or must wait, else WATCHING
 * WATCHING   a RADIUS packet, or a call that shows a BNG to use the pool LEARNING
 *            neither comes for a day, or for an hour in an empty pool    AVOIDING
 * LEARNING   its earliest end has passed, and each awaited BNG is done   AVOIDING
 * AVOIDING   a lease time and silent_bng_max pass                        OVER
 * any        the operator's End                                          AVOIDING, or OVER if it says that no write is missing
 * </pre>
 */
record LearningPhases(SegmentState state, BatchTransaction transaction, PoolState pool) {
    private static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    void begin(LearningCommand.Begin command) {
        LostWrites lost = pool.lostWrites();
        Loss known = row().loss();
        boolean hasRecentLoss = lost.hasOccurred()
                && now() - known.endedMillis() < transaction.guard().silenceMillis();
        if (command.cause() == LossCause.TOKEN && hasRecentLoss) {
            return; // a token has no date, so clients may go on showing the tokens of the known loss
        }
        if (!lost.hasOccurred() || known.id() != command.loss()) {
            long lostSince = Math.min(now(), command.lostSinceMillis());
            transaction.notes().doubt(pool, Doubt.Kind.LOST_WRITES, lostSince, Doubt.OPEN);
            int earlier = Math.max(command.earlierLosses(), row().avoidedLosses());
            begin(command.loss(), command.waitMillis(), earlier, lostSince, command.cause());
        } else if (lost.collectsEvidence() && command.waitMillis() > known.waitMillis()) {
            beginAgain(command.waitMillis()); // a repeated command matters only if it asks for a longer wait
        }
    }

    /** Dates the end of the known loss to now, which discards all evidence. */
    void beginAgain(long waitMillis) {
        Loss known = row().loss();
        begin(known.id(), waitMillis, known.earlier(), known.beganMillis(), known.cause());
    }

    private void begin(long id, long waitMillis, int earlier, long beganMillis, LossCause cause) {
        // A BNG that is no longer awaited is not listed again, so the wait for its lost leases has to carry over.
        long leasesEndMillis = pool.lostWrites().isLearning() ? row().loss().leasesEndMillis() : 0;
        Loss loss = new Loss(
                id,
                transaction.incarnation(),
                transaction.seq(),
                now(),
                waitMillis,
                earlier,
                beganMillis,
                leasesEndMillis,
                cause);
        state.poolsWithLosses.add(pool.instance());
        // A backup of feature level 0 has no sessions, so any of its leases may be one of RADIUS.
        long watchMillis = pool.allocated() + pool.holds().count() > 0 ? DAY_MILLIS : HOUR_MILLIS;
        boolean hasBngs = !pool.bngs().all().isEmpty() || pool.optedIn().slowest() != null;
        boolean learns = hasBngs || waitMillis > 0 || leasesEndMillis > now() || isShared();
        long until = Math.max(now() + (learns ? waitMillis : watchMillis), leasesEndMillis);
        set(new LearningRow(loss, learns ? Phase.LEARNING : Phase.WATCHING, until, List.of()));
        if (learns && !isBeingRepaired()) {
            refreshBngs();
        }
    }

    /** Goes on to the next phase if this one is over. */
    void advance() {
        if (isBeingRepaired()) {
            return;
        }
        if (pool.lostWrites().isLearning()) {
            refreshBngs();
        }
        if (pool.isSealed() || (row().phase() == Phase.AVOIDING && isPhaseOver())) {
            finish();
        } else if (isPhaseOver()) {
            resume();
        }
    }

    private boolean isPhaseOver() {
        if (now() < row().untilMillis() || row().isFull()) {
            return false; // a full row may have missed a BNG, so it waits for the operator
        }
        if (row().phase() != Phase.LEARNING) {
            return true;
        }
        // A lost write may have given addresses to the other allocator, so a shared pool waits for the operator.
        return !isShared()
                && !transaction.tables().areAwaitedAfterLoss(pool) // two tables of each opted-in RADIUS BNG
                && all(row().decidingBngs(now()), each -> periods().isComplete(each, now()));
    }

    /** Begins AVOIDING. It has no end in a pool without a lease time and without BNGs, because its lost allocations never end. */
    void resume() {
        LearningRow row = row();
        long leaseMillis = TimeUnit.SECONDS.toMillis(pool.ttlSeconds());
        boolean isWithoutBngs = row.bngs().isEmpty()
                || (bngs().areAllOfOtherPools()
                        && (row.phase() == Phase.WATCHING || row.loss().waitMillis() > 0));
        long until = leaseMillis == 0 && isWithoutBngs
                ? Long.MAX_VALUE
                : now() + leaseMillis + transaction.guard().silenceMillis();
        set(new LearningRow(row.loss(), Phase.AVOIDING, until, List.of()));
    }

    void finish() {
        if (state.poolsWithLosses.remove(pool.instance())) {
            set(new LearningRow(row().loss(), Phase.OVER, now(), List.of()));
            transaction.trackHolds(pool, pool.holds().units());
        }
    }

    /** Enters or stays in LEARNING. The first call matters only while WATCHING, so its entry goes. */
    void learnUntil(long untilMillis, List<BngWait> bngs) {
        set(new LearningRow(
                row().loss(), Phase.LEARNING, untilMillis, filter(bngs, each -> !(each instanceof BngWait.FirstCall))));
    }

    /** Enters or stays in LEARNING, and gives the BNGs that have not called yet three call intervals. */
    void awaitOtherCallers() {
        long until = now() + SyncCommand.OUTAGE_MILLIS;
        learnUntil(row().phase() == Phase.WATCHING ? until : Math.max(row().untilMillis(), until), row().bngs());
    }

    void noteFirstCall() {
        if (row().phase() == Phase.WATCHING && row().bngs().isEmpty()) {
            setBngs(List.of(new BngWait.FirstCall(now())));
        }
    }

    void refreshBngs() {
        set(bngs().refreshed());
    }

    void setBngs(List<BngWait> bngs) {
        set(new LearningRow(row().loss(), row().phase(), row().untilMillis(), bngs));
    }

    private void set(LearningRow row) {
        pool.lostWrites().set(row);
        if (!pool.lostWrites().collectsEvidence()) {
            transaction.notes().endDoubt(pool, Doubt.Kind.LOST_WRITES, now());
        }
        transaction.pools().touch(pool);
    }

    /** True while a restore or recovery is still adding rows to the pool. */
    boolean isBeingRepaired() {
        return state.recovery.rejectionForPool(pool.instance()) != null;
    }

    private boolean isShared() {
        return pool.entry().spec().options().sharedRange() != null;
    }

    LearningRow row() {
        return pool.lostWrites().row();
    }

    long now() {
        return transaction.clockMillis();
    }

    AwaitedBngs bngs() {
        return new AwaitedBngs(pool, transaction.rules(), now());
    }

    ReportingPeriods periods() {
        return new ReportingPeriods(
                transaction.rules(),
                Objects.requireNonNull(transaction.guard().row()).outageEndedMillis());
    }
}
