package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.session.ReportInterval;
import io.nexus.statemachine.allocator.session.SegmentRules;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.BngWait;
import io.nexus.statemachine.rows.BngWait.Newcomer;
import io.nexus.statemachine.rows.BngWait.Reports;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.LearningRow.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * What a pool that has lost writes learns from RADIUS packets. It moves the {@linkplain LearningRow#untilMillis earliest end} of
 * LEARNING.
 *
 * <p>The pool uses the longest interval among a BNG's leases. A restored session keeps the interval that was measured before the loss,
 * because the time until its next packet includes the lost period. For an unmeasured session, the pool assumes the configured interval,
 * or {@link #assumedIntervalMillis} if most sessions are unmeasured. The wait grows if the packets show a longer interval.
 *
 * <p>If a BNG omits an address from its accounting, such as the delegated prefix, the pool learns it from the Class of an Interim-Update
 * that was sent after the repair. Each link of a multilink bundle then keeps the prefix of its own Access-Accept, whether or not the
 * bundle uses it. Class identifies the pool by its instance number. A full restore keeps these numbers, and that of a deleted pool refers
 * to the pool that now has the same id.
 */
public final class ReportEvidence {
    private static final long MINUTE_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final LearningPhases phases;

    ReportEvidence(LearningPhases phases) {
        this.phases = phases;
    }

    /**
     * Notes a login or report. If the pool knew of no BNG of its own, the first one makes it learn for 2.5 intervals, in which the
     * sessions that it has lost will report. A sender that the row does not list becomes a newcomer.
     *
     * @param intervalMillis see {@link #assumedIntervalMillis}
     */
    public void onPacket(Bng bng, long intervalMillis) {
        if (!phases.pool().lostWrites().collectsEvidence()) {
            return;
        }
        LearningRow row = phases.row();
        long reportedByMillis = phases.now() + SessionLiveness.evidenceMillis(intervalMillis);
        if (row.phase() == Phase.WATCHING) {
            phases.learnUntil(endAfterFirstPacket(row.operatorWaitEndMillis(), reportedByMillis), row.bngs());
        } else if (hasHadNoPacket()) {
            phases.learnUntil(endAfterFirstPacket(row.untilMillis(), reportedByMillis), row.bngs());
        }
        if (phases.transaction().rules().learnsOnlyFromReports()
                && !bng.isOnApi()
                && hasRoomForNewcomer()
                && !any(row.bngs(), each -> AwaitedBngs.isSameRadiusBng(each.bng(), bng))) {
            phases.setBngs(AwaitedBngs.plus(phases.row().bngs(), new Newcomer(bng, reportedByMillis)));
        }
    }

    /** The result exceeds the wait by a millisecond at least, from which {@link #hasHadNoPacket} can tell that a packet has come. */
    private static long endAfterFirstPacket(long waitEndMillis, long reportedByMillis) {
        return Math.max(waitEndMillis + 1, reportedByMillis);
    }

    /**
     * True if a learning pool has only its fixed wait so far. Repeated logins do not prolong the wait, because the first one moves the
     * earliest end past the fixed wait, and its newcomer makes {@code areAllOfOtherPools} false. An outage can also prolong a wait for
     * lost leases, so during that wait only the newcomer shows an earlier packet, provided that the row has room for one.
     */
    private boolean hasHadNoPacket() {
        LearningRow row = phases.row();
        return phases.bngs().areAllOfOtherPools()
                && (row.untilMillis() == row.fixedWaitEndMillis()
                        || (row.loss().leasesEndMillis() != 0 && hasRoomForNewcomer()));
    }

    /**
     * Below feature level 6, newcomers take at most half of the row, which leaves room for the BNGs with sessions. During a wait for
     * lost leases, the first one may take any free place, because its entry records that its packet has prolonged the wait.
     */
    private boolean hasRoomForNewcomer() {
        LearningRow row = phases.row();
        boolean takesAnyPlace = phases.transaction().rules().vouchesAfterLostWrites()
                || (row.loss().leasesEndMillis() != 0 && phases.bngs().areAllOfOtherPools());
        return row.bngs().size() < (takesAnyPlace ? phases.bngs().max() : LearningRow.BNGS_MAX / 2);
    }

    /**
     * Returns the accounting interval of a session that the pool does not know: a third of its lease time, up to a limit.
     *
     * @param leaseSecondsMin three times the interval that the operator has set, which may exceed the limit; 0 if unknown
     */
    public static long assumedIntervalMillis(SegmentRules rules, long leaseSeconds, long leaseSecondsMin) {
        return Math.min(
                intervalForLease(leaseSeconds),
                Math.max(intervalForLease(leaseSecondsMin), rules.assumedIntervalMillisMax()));
    }

    private static long intervalForLease(long leaseSeconds) {
        return TimeUnit.SECONDS.toMillis(leaseSeconds) / SessionLiveness.REPORTS_PER_LEASE;
    }

    /**
     * Notes an Interim-Update, which extends the {@linkplain ReportingPeriods period} of its BNG.
     *
     * @param intervalMillis the time since the session's previous report if {@link ReportInterval} finds it on time; otherwise 0. On time
     *     means at least 45 s and at most 1.5 expected intervals, so a gap of two is late unless the previous gap was about as long.
     * @param isUnheard the report is the first since the loss to show that its address is in use
     */
    public void onUpdate(Bng bng, long sentAtMillis, long intervalMillis, boolean isUnheard) {
        extendPeriods(bng, sentAtMillis, intervalMillis, isUnheard, false);
    }

    /** A BNG whose few sessions in this pool have all ended is heard through its other pools. */
    public void onRelay(ExpiryCommand.RelayHeartbeat relay) {
        BngRow bng = phases.pool().bngTable().get(relay.bng());
        if (bng != null && bng.acceptsRelays()) {
            long sentAt = phases.now() - relay.heartbeat().ageMillis();
            long interval = relay.heartbeat().intervalMillis();
            // The session's previous report counts too. If it was the first after the loss, no node has relayed it.
            onUpdate(relay.bng(), sentAt - interval, 0, false);
            onUpdate(relay.bng(), sentAt, interval, false);
        }
    }

    /** Extends the period of each listed BNG that may be the sender. {@code isInferred} marks a call that did not name its BNG. */
    void extendPeriods(Bng sender, long sentAtMillis, long intervalMillis, boolean isUnheard, boolean isInferred) {
        PoolState pool = phases.pool();
        LostWrites lost = pool.lostWrites();
        if (!lost.isLearning() || lost.precedesRepair(sentAtMillis) || phases.isBeingRepaired()) {
            return; // only what was sent after the repair shows today's sessions
        }
        List<Bng> identities =
                pool.bngTable().identitiesOf(sender).stream().map(BngRow::bng).toList();
        if (!any(phases.row().bngs(), each -> each.bng().equals(sender) && !(each instanceof Newcomer))) {
            phases.refreshBngs(); // this may be the sender's first reporting session
        }
        List<BngWait> bngs = new ArrayList<>(phases.row().bngs());
        long until = phases.row().untilMillis();
        // The time since a restored report is the age of the backup, and no interval.
        long interval = lost.precedesRepair(sentAtMillis - intervalMillis) ? 0 : intervalMillis;
        for (int i = 0; i < bngs.size(); i++) {
            if (bngs.get(i) instanceof Reports before
                    && (identities.contains(before.bng()) || before.bng().mayBeSenderOf(sender))) {
                LongSupplier leases = () -> pool.bngs().unitsOf(before.bng()).getLongCardinality();
                Reports after = phases.periods().afterReport(before, sentAtMillis, interval, isUnheard, leases);
                until = Math.max(until, phases.periods().earliestEnd(before, after, sentAtMillis, leases));
                bngs.set(
                        i,
                        isInferred && !before.isDone()
                                ? ReportingPeriods.outlastingLostLeases(after, lost.endedMillis())
                                : after);
            }
        }
        phases.learnUntil(until, bngs);
        if (all(bngs, each -> each.isDone() || each instanceof Newcomer)) {
            phases.advance();
        }
    }

    /**
     * Adds an outage of the cluster to the earliest end, and from feature level 6 to the time of each {@link Newcomer}, because no session
     * could report in it. Once a minute, replaces the intervals that have proved too long.
     */
    void onTimePassed(long previousMillis) {
        if (!phases.pool().lostWrites().isLearning()) {
            return;
        }
        LearningRow row = phases.row();
        long now = phases.now();
        boolean endsOutage = phases.periods().outageEndedMillis() == now;
        boolean wasInterrupted =
                endsOutage && row.untilMillis() > Math.max(previousMillis, row.operatorWaitEndMillis());
        long until = row.untilMillis() + (wasInterrupted ? now - previousMillis : 0);
        List<BngWait> bngs = new ArrayList<>(row.bngs());
        if (endsOutage && phases.transaction().rules().vouchesAfterLostWrites()) {
            bngs.replaceAll(each -> each instanceof Newcomer newcomer && newcomer.untilMillis() > previousMillis
                    ? new Newcomer(newcomer.bng(), newcomer.untilMillis() + now - previousMillis)
                    : each);
        }
        if (previousMillis / MINUTE_MILLIS != now / MINUTE_MILLIS) {
            bngs.replaceAll(this::remeasured);
        }
        // The earliest end assumed the same interval. It shrinks too, but lasts for one more interval at least.
        long excess = SessionLiveness.evidenceMillis(longestInterval(row.bngs()) - longestInterval(bngs));
        long lowerLimit = Math.max(row.fixedWaitEndMillis(), now + longestInterval(bngs));
        long spareMillis = Math.max(0, until - lowerLimit);
        phases.learnUntil(until - Math.min(excess, spareMillis), bngs);
    }

    private BngWait remeasured(BngWait wait) {
        if (wait instanceof Reports period
                && !period.isDone()
                && !period.isUnheard()
                && phases.pool().bngs().hasReports(period.bng())) {
            long interval = phases.bngs().intervalOf(period.bng());
            if (ReportInterval.exceeds(period.intervalMillis(), interval)) {
                return new Reports(period.bng(), interval, period.firstMillis(), period.lastMillis());
            }
        }
        return wait;
    }

    private static long longestInterval(List<BngWait> bngs) {
        return bngs.stream().mapToLong(BngWait::intervalMillis).max().orElse(0);
    }
}
