package io.nexus.statemachine.allocator.replay;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.session.LineMatcher;
import io.nexus.statemachine.allocator.session.LineRule;
import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;

/** What feature level 1 does differently from level 2 with a login. */
final class Level1LoginRules extends Level2LoginRules {
    Level1LoginRules(LoginAttempt login, Attachment attachment) {
        super(new LineMatcher(login, attachment) {
            @Override
            protected LineRule matchLapsed(AllocationRow lease, boolean isNameShared, SessionLiveness liveness) {
                return LineRule.UNUSED;
            }

            @Override
            protected LineRule matchInUse(
                    AllocationRow lease, boolean isNameShared, boolean acceptsLikely, SessionLiveness liveness) {
                List<AccountingSession> users = liveness.ownSessions(lease);
                boolean isSameBng = any(
                        users,
                        session -> session.state() == AccountingSession.State.INHERITED
                                ? session.isAt(login.bng())
                                : session.bng().mayBeSenderOf(login.bng()));
                if (lease.usage().lines().get(0).isRedialledBy(login.line(), isSameBng, isNameShared)) {
                    return LineRule.SIMILAR_LINE;
                }
                boolean isBare = login.line().isUnknown() && login.login() == 0;
                return isSameBng && isBare && all(users, AccountingSession::isPending)
                        ? LineRule.RETRANSMISSION
                        : LineRule.NO_PROOF;
            }
        });
    }

    @Override
    public boolean readsAllLines() {
        return true;
    }

    @Override
    protected boolean listsSession(Compared compared) {
        return false;
    }

    @Override
    protected boolean canNodeFind(Lease lease) {
        return true;
    }

    @Override
    public boolean keepsBoundLine(AccessLine bound, SessionList sessions) {
        return true;
    }
}
