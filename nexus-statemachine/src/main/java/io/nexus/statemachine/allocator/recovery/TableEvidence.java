package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.BngWait;
import io.nexus.statemachine.rows.BngWait.Done;
import io.nexus.statemachine.rows.BngWait.Newcomer;
import io.nexus.statemachine.rows.BngWait.Reports;
import io.nexus.statemachine.rows.BngWait.Table;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.LearningRow.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What a pool that has lost writes learns from the tables of BNGs that synchronize, and from the listings of RADIUS BNGs. Lives for one batch.
 *
 * <p>The pool cannot know who began to use it in the lost period, so it awaits two complete tables (one at feature level 4) of every BNG
 * that calls to synchronize. While the pool is WATCHING, only the requests of BNGs wait for those tables.
 *
 * <p>A learning pool gives a BNG no unverified address, even if the request names it, because a table may still list that
 * address. A rebuilt segment begins no session until its recovery is complete, because its pools do not learn before then.
 *
 * <p>One table is not enough, because it could be wrong, and the pool cannot ask a BNG about a session that it does not know. Each
 * session in a table gets its lease back, even if the restored rows allocate or reserve the address for another subscriber. If two BNGs
 * list the same subscriber with the same address, the higher generation keeps it, and the other BNG is told to end its session once the
 * pool has resumed. A table whose token is older than the repair ends no lease.
 */
public final class TableEvidence {
    private final LearningPhases phases;

    TableEvidence(LearningPhases phases) {
        this.phases = phases;
    }

    /** Notes a call of a BNG that synchronizes. If BNGs on the API use the pool, the first call gives the others time to call. */
    public void onSync(String gateway, boolean usesPool) {
        if (!phases.pool().lostWrites().collectsEvidence()) {
            return;
        }
        boolean isUsedOnApi = usesPool || any(phases.pool().bngs().all(), Bng::isOnApi);
        boolean hasBeenCalled = any(phases.row().bngs(), each -> each.bng().isOnApi() && each.lastCallMillis() != 0);
        if (isUsedOnApi && (phases.row().phase() == Phase.WATCHING || !hasBeenCalled)) {
            phases.awaitOtherCallers();
        }
        phases.noteFirstCall();
        Bng bng = Bng.ofApi(gateway);
        List<BngWait> bngs = phases.row().bngs();
        if (!any(bngs, each -> each.bng().equals(bng) && (each instanceof Done || hasJustCalled(each)))) {
            List<BngWait> others = filter(bngs, each -> !each.bng().equals(bng));
            if (others.size() < phases.bngs().max()) {
                phases.setBngs(AwaitedBngs.plus(others, new Table(bng, phases.now())));
            }
        }
    }

    /** The stored time of a call may lag, so that not every call writes the row. */
    private boolean hasJustCalled(BngWait wait) {
        return wait instanceof Table && phases.now() - wait.lastCallMillis() < BngRow.PRECISION_MILLIS;
    }

    public boolean awaits(String gateway) {
        return any(
                phases.row().bngs(), each -> each instanceof Table && each.bng().equals(Bng.ofApi(gateway)));
    }

    /** Forgets the tables of this gateway id, because a further caller has it. The next {@link #onSync} awaits it again. */
    public void awaitAgain(String gateway) {
        Predicate<BngWait> isMeant = each -> each.isDone() && each.bng().equals(Bng.ofApi(gateway));
        if (any(phases.row().bngs(), isMeant)) {
            phases.setBngs(filter(phases.row().bngs(), isMeant.negate()));
        }
    }

    /** Notes the last needed table of these BNGs, or the operator's waiver. The earliest end stays. Returns false if none was awaited. */
    public boolean stopAwaiting(Predicate<Bng> isMeant) {
        List<BngWait> bngs = new ArrayList<>(phases.row().bngs());
        bngs.replaceAll(each -> !each.isDone() && isMeant.test(each.bng())
                ? new Done(
                        each.bng(),
                        each instanceof Newcomer newcomer ? newcomer.untilMillis() : each.lastCallMillis(),
                        phases.now())
                : each);
        if (bngs.equals(phases.row().bngs())) {
            return false;
        }
        phases.setBngs(bngs);
        phases.advance();
        return true;
    }

    /**
     * Notes a complete listing of a RADIUS BNG, which is then done. If this BNG's reports or logins can explain the earliest end, that end
     * moves back to what the other BNGs and the fixed wait need. A later end has another cause, so it stays.
     */
    public void onListing(Predicate<Bng> isMeant) {
        LearningRow row = phases.row();
        if (row.phase() != Phase.LEARNING) {
            return;
        }
        Map<Bng, BngWait> bngs = new TreeMap<>();
        long explainedByThisBng = 0;
        long neededWithoutThisBng = row.fixedWaitEndMillis();
        for (BngWait each : row.bngs()) {
            if (isMeant.test(each.bng())) {
                explainedByThisBng = Math.max(explainedByThisBng, prolongedUntilMillis(each));
                bngs.put(each.bng(), new Done(each.bng(), 0, phases.now()));
            } else {
                neededWithoutThisBng = Math.max(neededWithoutThisBng, prolongedUntilMillis(each));
                bngs.put(each.bng(), each);
            }
        }
        for (Bng bng : filter(phases.pool().bngs().all(), isMeant)) {
            if (bngs.size() < phases.bngs().max()) {
                boolean wasUnlisted = bngs.putIfAbsent(bng, new Done(bng, 0, phases.now())) == null;
                if (wasUnlisted || !phases.pool().bngs().hasReports(bng)) { // it has only logins
                    explainedByThisBng = Math.max(
                            explainedByThisBng,
                            row.loss().endedMillis() + phases.bngs().waitWithoutReportsMillis(bng));
                }
            }
        }
        boolean hasOtherCause = row.untilMillis() > explainedByThisBng;
        phases.learnUntil(
                hasOtherCause ? row.untilMillis() : Math.min(row.untilMillis(), neededWithoutThisBng),
                List.copyOf(bngs.values()));
        phases.advance();
    }

    /** Returns the time up to which the BNG's reports or calls can have prolonged the earliest end. */
    private static long prolongedUntilMillis(BngWait wait) {
        if (wait instanceof Reports period) {
            return period.firstMillis()
                    + Math.max(SyncCommand.OUTAGE_MILLIS, SessionLiveness.evidenceMillis(period.intervalMillis()));
        }
        return wait instanceof Newcomer ? 0 : wait.lastCallMillis() + SyncCommand.OUTAGE_MILLIS;
    }
}
