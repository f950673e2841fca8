package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;

/** How feature level 2 compares a report with a lease. */
class Level2ReportMatcher extends Level3ReportMatcher {
    Level2ReportMatcher(SessionReport report) {
        super(report);
    }

    @Override
    protected boolean hasChangedNasAddress(AccountingSession session) {
        return false;
    }

    @Override
    protected boolean mayHaveNumberOf(AccountingSession login) {
        return login.login() == 0;
    }

    @Override
    protected boolean isFromOtherDevice(AccessLine line) {
        return line.hasOtherDevice(report.line());
    }

    @Override
    protected boolean differsOnlyInRemoteId(AccessLine line) {
        return false;
    }

    @Override
    public boolean mayBeOfOtherUser(AllocationRow lease) {
        return false;
    }

    @Override
    protected boolean mayBeAtStandby(AccessLine line) {
        return line.mac() != 0;
    }

    @Override
    public boolean isAtBngOfLatestLogin(List<AccountingSession> sessions) {
        return false;
    }
}
