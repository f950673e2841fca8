package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.LoginAttempt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a rollback undo a <em>move</em>: a login that binds a lease in use to other line attributes, either at another BNG
 * or under a new session id. Pure.
 *
 * <p>For example, a router has a session on port 100 of BNG A. It logs in on port 106 of BNG B, where it gets its static address
 * but no prefix. The rollback restores port 100, because the router's packets from A would otherwise look like another line's.
 */
public final class LineMoves {
    private LineMoves() {}

    /** Returns the line that the login's rollback restores, or null if the login neither moves the lease nor repeats a move. */
    static @Nullable AccessLine rollbackLine(LoginAttempt login, AccessLine bound, SessionList sessions) {
        if (bound.equals(login.line())) {
            List<AccountingSession> moves = sessions.matching(move -> isMove(move)
                    && move.isAt(login.bng())
                    && !sessions.has(later -> !isMove(later) && later.loginAtMillis() >= move.loginAtMillis()));
            return moves.isEmpty() ? null : moves.get(0).timing().rollbackLine();
        }
        return isUsedOnlyByOthers(sessions, login.bng(), login.sessionId(), Long.MAX_VALUE) ? bound : null;
    }

    /** Returns the binding after the login has left the sessions. The move stands if another login or session may rely on it. */
    public static @Nullable Binding afterRollback(
            @Nullable Binding binding, AccountingSession login, SessionList remaining) {
        AccessLine line = login.timing().rollbackLine();
        if (binding == null || line == null) {
            return binding;
        }
        boolean hasLaterLogin = remaining.has(session -> session.loginAtMillis() >= login.loginAtMillis());
        return !hasLaterLogin && isUsedOnlyByOthers(remaining, login.bng(), login.id(), login.loginAtMillis())
                ? binding.withLine(line)
                : binding;
    }

    /** {@link DisplacedSessions} binds a lease that lists several lines. An overflow entry may stand for any BNG. */
    private static boolean isUsedOnlyByOthers(SessionList sessions, Bng bng, String loginId, long loginAtMillis) {
        return sessions.has(session -> session.isUser() && sessions.isLive(session))
                && !sessions.has(
                        session -> session.isUser() && session.isAt(bng) && !precedes(session, loginId, loginAtMillis))
                && !sessions.has(
                        session -> session.isDisplaced() || session.state() == AccountingSession.State.OVERFLOW);
    }

    private static boolean isMove(AccountingSession session) {
        return session.timing().rollbackLine() != null;
    }

    /** True if the entry has another id and was last seen before the login. A login without an id may belong to any session. */
    private static boolean precedes(AccountingSession session, String loginId, long loginAtMillis) {
        return (session.state() == AccountingSession.State.OPEN || (session.isPending() && !isMove(session)))
                && !loginId.isEmpty()
                && !session.id().equals(loginId)
                && session.seenAtMillis() < loginAtMillis;
    }
}
