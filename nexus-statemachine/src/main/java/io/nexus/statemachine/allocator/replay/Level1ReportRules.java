package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.ReportMatcher.Reference;
import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.allocator.session.SessionTimer;
import io.nexus.statemachine.allocator.session.SessionTracker;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What feature level 1 does differently from level 2 with a report. Its reports have no timing. */
final class Level1ReportRules extends Level2ReportRules implements SessionTimer {
    Level1ReportRules(SessionReport report) {
        super(new Level2ReportMatcher(report) {
            @Override
            protected boolean mayHaveNumberOf(AccountingSession login) {
                return false;
            }
        });
    }

    @Override
    public boolean readsAllLines() {
        return true;
    }

    @Override
    public boolean protectsUnavailableAddresses() {
        return false;
    }

    @Override
    public boolean mayClaim(AccessLine line, Reference reference, boolean isPortShared, boolean hasOtherLease) {
        return true;
    }

    @Override
    protected boolean isUntiedStop() {
        return false;
    }

    @Override
    public boolean revealsLine(Binding binding, SessionList sessions, Reference reference) {
        return false;
    }

    @Override
    public boolean isLate(boolean hasIdStopped, boolean beganAfterStop) {
        return hasIdStopped;
    }

    @Override
    public SessionTimer timer(Function<ReportTiming, SessionTimer> create) {
        return this;
    }

    @Override
    public boolean isOlderThanLogin(SessionTracker.Result result, long unclaimedLoginMillis) {
        return false;
    }

    @Override
    public boolean rulesOutOverlap(AccountingSession session, AccountingSession other) {
        return false;
    }

    @Override
    public AccountingSession time(
            SessionTracker.Result result, boolean namesAddress, long requestedMillis, int spannedBits) {
        return result.session();
    }

    @Override
    public long reclaimSeconds(long unit, long leaseSeconds) {
        return leaseSeconds;
    }

    @Override
    public @Nullable Heartbeat finish(int conflicts) {
        return null;
    }

    @Override
    public long sentAtMillis() {
        return 0;
    }
}
