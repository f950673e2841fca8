package io.nexus.statemachine.allocator.radius;

import io.nexus.statemachine.allocator.session.EndEvidence;
import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.allocator.session.ReportMatcher.Reference;
import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.allocator.session.SessionRenewals;
import io.nexus.statemachine.allocator.session.SessionTracker;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies what a report shows about a <em>suspect</em> address, whose lease has ended without proof, and about a lease that
 * will leave one. Lives for one command.
 */
final class SuspectReports {
    private final PoolReport input;
    private final BatchTransaction transaction;
    private final PoolState pool;
    private final SessionReport report;
    private final ReportMatcher matcher;
    private final ReportCandidates candidates;

    SuspectReports(PoolReport input, ReportCandidates candidates) {
        this.input = input;
        this.transaction = input.transaction;
        this.pool = input.pool;
        this.report = input.command.report();
        this.matcher = input.rules.matcher();
        this.candidates = candidates;
    }

    /** True if the address is suspect, and its lease was the session's. */
    boolean isOfEndedLease(UnitState unit, Reference reference) {
        FormerRow former = unit.former();
        return former != null
                && former.suspicion() != null
                && !input.rules.isNextUser(
                        former.suspicion(), former.endedAtMillis(), reference, input.timer.sentAtMillis())
                && !candidates.mayBeOfForgottenUser(former, former.suspicion().lease(), reference)
                && !(input.mayBeForgotten(unit)
                        && report.beganAtMillis() > former.endedAtMillis()
                        && (candidates.isOfForgottenLogin(
                                        unit, former.suspicion().lease(), reference)
                                || showsNeitherNameNorDevice(former.suspicion().lease())))
                && input.rules.isOfEndedLease(
                        former.suspicion().lease(), former.endedAtMillis(), reference, candidates.isKnown);
    }

    /** True if only the port or circuit suggests the holder, although lost writes may have given it to a new subscriber. */
    private boolean showsNeitherNameNorDevice(AllocationRow lease) {
        return transaction.rules().vouchesAfterLostWrites()
                && report.subscriber().isEmpty()
                && lease.usage().lines().stream()
                        .noneMatch(line -> line.hasSameDevice(report.line())
                                || AccessLine.agree(line.imsi(), report.line().imsi()));
    }

    /**
     * Notes a session of the line that may use a suspect address but cannot resume its lease, such as an IPv4 session that began
     * after the prefix became suspect. The Stop of another session then proves no end, and the address stays suspect while this one reports.
     */
    void noteFurtherSession(UnitState unit, Reference reference) {
        Suspicion suspicion = unit.suspicion();
        if (suspicion == null || report.is(Flag.STOP) || !input.showsUse(unit)) {
            return;
        }
        LeaseUsage usage = suspicion.lease().usage();
        Reference refined = matcher.refine(suspicion.lease(), reference);
        boolean renews = !candidates.isSessionOpen
                && (suspicion.isFromUnprovenStop() || transaction.suspects().isHalfOver(unit));
        if (refined != Reference.REPLACED
                && (renews || !input.liveness().isInDoubt(usage))
                && (matcher.match(suspicion.lease(), refined).matches() || mayUse(suspicion.lease()))) {
            LeaseUsage inDoubt = usage.inDoubtSince(transaction.clockMillis());
            transaction
                    .suspects()
                    .update(unit, before -> before.withUsage(inDoubt, transaction.incarnation(), transaction.seq()));
            if (renews) {
                transaction.suspects().renew(unit);
            }
        }
    }

    /**
     * Puts a lease in doubt if the session may use it although the report does not match. The lease does not list the session,
     * which can therefore neither claim a login nor end the lease. An unverified lease stays unverified.
     */
    void notePossibleSession(UnitState lease, Reference reference, LeaseUsageWriter writer) {
        AllocationRow row = lease.row();
        if (reference != Reference.REPLACED && !report.is(Flag.STOP) && mayUse(row) && input.showsUse(lease)) {
            LostWrites lost = pool.lostWrites();
            LeaseUsage inDoubt = row.usage().inDoubtSince(transaction.clockMillis());
            writer.write(lease, lost.afterReport(inDoubt, !lost.isUnverified(row)));
        }
    }

    private boolean mayUse(AllocationRow lease) {
        return !candidates.isSessionOpen && matcher.mayUseUnderOtherRemoteId(lease);
    }

    /** Takes the session out of the ended lease. The last Stop lifts the suspicion, or makes the end probable. */
    void stop(UnitState unit, Reference reference) {
        AllocationRow ended = Objects.requireNonNull(unit.suspicion()).lease();
        LeaseUsage usage = ended.usage();
        Binding binding = usage.binding();
        EndEvidence evidence = input.evidence(ended, LeaseUsage.NONE, reference);
        if (binding == null || input.hasStopped || !(evidence == EndEvidence.PROOF || evidence.isProbable())) {
            return;
        }
        SessionList sessions = new SessionList(usage, input.liveness().withoutInference());
        SessionTracker tracker = new SessionTracker(
                input.rules, reference, sessions, binding, input.command.leaseSeconds(), transaction.clockMillis());
        boolean isEarlier = tracker.isOfEarlierLogin();
        SessionTracker.Result result = tracker.open(reference == Reference.NAMED);
        if (isEarlier || input.timer.isOlderThanLogin(result, tracker.unclaimedLoginMillis(result))) {
            return;
        }
        tracker.close(result.session());
        LeaseUsage rest = sessions.toUsage(binding);
        if (rest.isInUse(sessions::isLive)
                || rest.foreignUseUntilMillis() != 0
                || input.liveness().isInDoubt(rest)) {
            transaction
                    .suspects()
                    .update(unit, suspicion -> suspicion.withUsage(rest, transaction.incarnation(), transaction.seq()));
        } else {
            transaction.suspects().confirm(unit, input.timer.sentAtMillis(), afterStop(ended, rest, reference));
        }
    }

    /** Returns the suspicion that this Stop leaves if it ends the lease; null for proof. */
    @Nullable
    Suspicion afterStop(AllocationRow before, LeaseUsage after, Reference reference) {
        EndEvidence evidence = input.evidence(before, after, reference);
        if (evidence == EndEvidence.PROOF
                && transaction.rules().tracksRenewals()
                && before.usage().sessions().stream().anyMatch(SessionRenewals::isUnconfirmed)) {
            evidence = EndEvidence.UNPROVEN_STOP; // a buffer may have held the Stop since before a new session's login
        }
        Suspicion suspicion = transaction.suspects().infer(evidence, report.bng(), pool, before);
        return suspicion == null
                ? null
                : suspicion.lasting(evidence.suspectMillis(after, input.liveness(), input.leaseMillis(before)));
    }
}
