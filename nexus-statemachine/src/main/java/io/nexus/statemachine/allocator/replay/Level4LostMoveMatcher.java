package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.LostMoveMatcher;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.AllocationRow;

/** At feature level 4, a table and a reclaim each have their own test for a lost move, and neither compares MAC addresses. */
final class Level4LostMoveMatcher extends LostMoveMatcher {
    @Override
    public Match ofListed(Sessions sessions, boolean wasSpared) {
        return sessions.haveOneUserName() && (wasSpared || sessions.hasLoginBeforeRepair())
                ? Match.SAME_LINE
                : Match.UNKNOWN;
    }

    /** The user name must have the same spelling on both sides. */
    @Override
    public Match ofReclaimed(Sessions sessions) {
        Identity stored = sessions.lease().holder();
        return stored.duid().length == 0 && sessions.onApi().holder().equals(Identity.of(stored.subscriber()))
                ? Match.SAME_LINE
                : Match.UNKNOWN;
    }

    @Override
    public Match ofReported(AllocationRow lease, SessionReport report) {
        return Match.UNKNOWN;
    }
}
