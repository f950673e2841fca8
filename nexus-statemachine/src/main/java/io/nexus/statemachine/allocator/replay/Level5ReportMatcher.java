package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.AllocationRow;

/** How feature levels 4 and 5 differ in matching a report. */
class Level5ReportMatcher extends ReportMatcher {
    Level5ReportMatcher(SessionReport report) {
        super(report);
    }

    @Override
    protected boolean wasTakenForEnded(AllocationRow lease, AccessLine line, Reference reference) {
        return reference.isNamed() && super.wasTakenForEnded(lease, line, reference);
    }
}
