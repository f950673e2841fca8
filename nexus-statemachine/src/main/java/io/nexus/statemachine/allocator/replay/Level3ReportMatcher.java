package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.SessionReport;

/** How feature level 3 differs in matching a report. */
class Level3ReportMatcher extends Level5ReportMatcher {
    Level3ReportMatcher(SessionReport report) {
        super(report);
    }

    @Override
    protected boolean hasChangedNasIdentifier(AccountingSession session) {
        return false;
    }

    @Override
    public boolean followsBundle() {
        return false;
    }
}
