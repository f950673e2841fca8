package io.nexus.statemachine.allocator.legacy;

import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.allocator.session.ReportRules;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.BngRow;

/** What feature level 2 does differently with a report. */
class Level2ReportRules extends ReportRules {
    Level2ReportRules(ReportMatcher matcher) {
        super(matcher);
    }

    Level2ReportRules(SessionReport report) {
        this(new ReportMatcher(report) {
            @Override
            protected boolean hasChangedNasAddress(AccountingSession session) {
                return false;
            }

            @Override
            protected boolean mayHaveNumberOf(AccountingSession login) {
                return login.login() == 0;
            }
        });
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
}
