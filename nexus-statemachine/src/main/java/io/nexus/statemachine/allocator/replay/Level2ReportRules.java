package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.rows.BngRow;

/** What feature level 2 does differently with a report. */
class Level2ReportRules extends Level3ReportRules {
    Level2ReportRules(ReportMatcher matcher) {
        super(matcher);
    }

    @Override
    public boolean mayBeLateElsewhere(boolean hasIdStopped) {
        return false;
    }

    @Override
    public long lastKnownUpMillis(long sentAtMillis, long arrivedAtMillis) {
        return arrivedAtMillis;
    }

    @Override
    public boolean tracksPath() {
        return false;
    }

    @Override
    public boolean countsShortGap(BngRow bng, boolean isFirstOfSession) {
        return true;
    }

    @Override
    public boolean disregardsOldStop() {
        return false;
    }

    @Override
    public boolean recordsUseWithoutLease() {
        return false;
    }

    @Override
    protected boolean hasNodeSeenOtherSession() {
        return false;
    }
}
