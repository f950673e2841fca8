package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.session.SegmentRules;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngWait;
import io.nexus.statemachine.rows.BngWait.Newcomer;
import io.nexus.statemachine.rows.BngWait.Reports;
import io.nexus.statemachine.rows.BngWait.Table;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.LearningRow.Loss;
import io.nexus.statemachine.rows.LearningRow.Phase;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Decides which BNGs the {@link LearningRow} of a pool lists, and what the pool awaits from each. It writes nothing. */
record AwaitedBngs(PoolState pool, SegmentRules rules, long nowMillis) {
    /**
     * Returns the row with the BNGs that have got a session in the pool, and without those that have none left. For a RADIUS BNG,
     * {@code hasReports} is true from a session's first report, even a Start, for as long as a lease lists it as running, even in silence.
     */
    LearningRow refreshed() {
        LearningRow row = pool.lostWrites().row();
        Map<Bng, BngWait> bngs = new TreeMap<>();
        Loss loss = row.loss();
        long until = row.untilMillis();
        for (BngWait each : row.bngs()) {
            if (staysListed(each)) {
                bngs.put(each.bng(), each);
            } else if (!(each instanceof Newcomer)) {
                // The BNG may have sessions that the pool has lost, so a wait by time replaces its entry.
                until = Math.max(until, each instanceof Reports reports ? reports.doneAtMillis(nowMillis) : nowMillis);
                if (each.bng().isOnApi() && rules.outlastsLostLeases()) {
                    loss = loss.withLeasesUntil(ReportingPeriods.lostLeasesEndMillis(each, loss.endedMillis()));
                    until = Math.max(until, loss.leasesEndMillis());
                }
            }
        }
        for (Bng bng : pool.bngs().all()) {
            if (bngs.containsKey(bng) || bngs.size() >= max()) {
                continue;
            }
            if (bng.isOnApi() && pool.bngs().claims().synchronizes(bng.name())) {
                bngs.put(bng, new Table(bng, 0));
                until = Math.max(until, loss.endedMillis() + SyncCommand.OUTAGE_MILLIS);
            } else if (pool.bngs().hasReports(bng)) {
                bngs.put(bng, new Reports(bng, intervalOf(bng), 0, 0));
            } else {
                until = Math.max(until, loss.endedMillis() + waitWithoutReportsMillis(bng));
            }
        }
        return new LearningRow(loss, Phase.LEARNING, until, List.copyOf(bngs.values()));
    }

    private boolean staysListed(BngWait wait) {
        Bng bng = wait.bng();
        if (wait instanceof Newcomer) { // until a session reports, and the pool awaits the BNG's reports instead
            return !any(
                    pool.bngs().all(),
                    known -> isSameRadiusBng(known, bng) && pool.bngs().hasReports(known));
        }
        // A BNG whose restored sessions have all moved may be cut off with others that the pool has lost.
        boolean mayBeCutOff =
                wait.isUnheard() && bng.isOnApi() && pool.bngs().claims().contains(bng.name());
        boolean keepsCalling = wait instanceof Table && !wait.isSilent(nowMillis);
        return wait.isDone() || pool.bngs().hasReports(bng) || mayBeCutOff || keepsCalling;
    }

    /**
     * Returns how long the pool waits for a BNG from which no report or renewal is due. An offer does not show whether its BNG
     * synchronizes, so that BNG gets time to call. Logins may have come by another path than reports do, so theirs gets 2.5 intervals.
     */
    long waitWithoutReportsMillis(Bng bng) {
        return bng.isOnApi() && pool.ttlSeconds() != 0
                ? SyncCommand.OUTAGE_MILLIS
                : SessionLiveness.evidenceMillis(intervalOf(bng));
    }

    /** True if the row is empty, or lists only BNGs that synchronize for the sake of other pools. */
    boolean areAllOfOtherPools() {
        return all(
                pool.lostWrites().row().bngs(),
                each -> each.bng().isOnApi()
                        && !(each instanceof Reports)
                        && !pool.bngs().hasReports(each.bng()));
    }

    long intervalOf(Bng bng) {
        return pool.bngs().longestIntervalMillis(bng, rules.assumedIntervalMillisMax());
    }

    int max() {
        return rules.vouchesAfterLostWrites() ? LearningRow.FOLLOWED_MAX : LearningRow.BNGS_MAX;
    }

    static boolean isSameRadiusBng(Bng known, Bng sender) {
        return !known.isOnApi() && known.mayBe(sender);
    }

    /** Adds a wait in the order of the stored row. */
    static List<BngWait> plus(List<BngWait> bngs, BngWait added) {
        return Stream.concat(bngs.stream(), Stream.of(added))
                .sorted(Comparator.comparing(BngWait::bng))
                .toList();
    }
}
