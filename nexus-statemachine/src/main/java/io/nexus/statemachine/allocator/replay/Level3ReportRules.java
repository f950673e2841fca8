package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.EndEvidence;
import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.allocator.session.ReportMatcher.Reference;
import io.nexus.statemachine.allocator.session.ReportRules;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.Suspicion;

/** What feature level 3 does differently with a report. It has no probable ends, and a Stop without Class is usually proof. */
class Level3ReportRules extends ReportRules {
    Level3ReportRules(ReportMatcher matcher) {
        super(matcher);
    }

    @Override
    public EndEvidence judgeStop(
            Reference reference, AllocationRow before, LeaseUsage after, SessionLiveness liveness, long leaseMillis) {
        if (!endsConnection(reference) || hasNodeSeenOtherSession()) {
            return EndEvidence.PARTIAL_STOP;
        }
        return !report.is(Flag.HAS_TAGGED_LEASE) && liveness.mayHaveMissedStart(before, leaseMillis)
                ? EndEvidence.START_MAY_BE_MISSED
                : liveness.isInDoubt(after) ? EndEvidence.EARLIER_DOUBT : EndEvidence.PROOF;
    }

    /** True if the node has seen a sign of another session of the line, so that this Stop is no proof. */
    protected boolean hasNodeSeenOtherSession() {
        return !report.mayProveEnd();
    }

    @Override
    protected boolean claimsUnderUnknownParent(Reference reference) {
        return false;
    }

    @Override
    public boolean revealsLostWrites() {
        return false;
    }

    @Override
    public boolean detectsHiddenDelays() {
        return false;
    }

    @Override
    public boolean warnsOfUnlistedUse() {
        return false;
    }

    @Override
    public boolean claimsInOneLease() {
        return false;
    }

    @Override
    public boolean isNextUser(Suspicion suspicion, long endedAtMillis, Reference reference, long sentAtMillis) {
        return false;
    }
}
