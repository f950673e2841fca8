package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.LineMatcher;
import io.nexus.statemachine.allocator.session.LineRule;
import io.nexus.statemachine.allocator.session.Reauthentication;
import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What feature level 2 does differently with a login. */
class Level2LoginRules extends Level3LoginRules {
    Level2LoginRules(LineMatcher matcher) {
        super(matcher);
    }

    Level2LoginRules(LoginAttempt login, Attachment attachment) {
        this(new Level3LineMatcher(login, attachment) {
            @Override
            protected boolean hasStayed(List<AccountingSession> users) {
                return false;
            }

            @Override
            protected boolean isOfEndedBundle(AccountingSession session, AllocationRow lease) {
                return false;
            }

            @Override
            protected boolean considers(Reauthentication result) {
                return super.considers(result)
                        && result != Reauthentication.LATEST_TO_START
                        && result != Reauthentication.ID_REUSED_ON_OTHER_PORT
                        && result != Reauthentication.ID_OF_STRAY_REPORT;
            }

            @Override
            protected LineRule matchLapsed(AllocationRow lease, boolean isNameShared, SessionLiveness liveness) {
                return LineRule.UNUSED;
            }

            @Override
            protected boolean isAttachedToLoginBng(AllocationRow lease, List<AccountingSession> users) {
                return login.bng().hasLabel(lease.attachment().gateway());
            }
        });
    }

    @Override
    public boolean displaces(AllocationRow lease, SessionLiveness liveness) {
        return false;
    }

    @Override
    public @Nullable AccessLine rollbackLine(AccessLine bound, SessionList sessions) {
        return null;
    }

    @Override
    public boolean keepsBoundLine(AccessLine bound, SessionList sessions) {
        return continuesSession(sessions);
    }

    @Override
    public long preference(LeaseUsage usage) {
        return 0;
    }

    @Override
    public boolean isOwnWhileSuspended(AllocationRow lease, boolean isNameShared, SessionLiveness liveness) {
        return false;
    }

    @Override
    public boolean reservesRequestedAddress() {
        return false;
    }

    @Override
    public boolean awaitsRecovery() {
        return false;
    }
}
