package io.nexus.statemachine.allocator.session;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.LoginAttempt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a rollback undo a <em>move</em>: a login that binds a lease in use to the line's attributes at another BNG. Pure.
 *
 * <p>For example, a router has a session on port 100 of BNG A. It logs in on port 106 of BNG B, where it gets its static address
 * but no prefix. The rollback restores port 100, because the router's packets from A would otherwise look like another line's.
 */
@Internal
public final class LineMoves {
    private LineMoves() {}

    /** Returns the line that the login's rollback restores, or null if the login neither moves the lease nor repeats a move. */
    static @Nullable AccessLine rollbackLine(LoginAttempt login, AccessLine bound, SessionList sessions) {
        if (bound.equals(login.line())) {
            List<AccountingSession> moves =
                    sessions.matching(session -> session.timing().rollbackLine() != null && session.isAt(login.bng()));
            return moves.isEmpty() ? null : moves.get(0).timing().rollbackLine();
        }
        return isUsedOnlyElsewhere(sessions, login.bng()) ? bound : null;
    }

    /** Returns the binding after the login has left the sessions. The move stands if another login or session may rely on it. */
    public static @Nullable Binding afterRollback(
            @Nullable Binding binding, AccountingSession login, SessionList remaining) {
        AccessLine line = login.timing().rollbackLine();
        if (binding == null || line == null) {
            return binding;
        }
        boolean hasLaterLogin = remaining.has(session -> session.loginAtMillis() >= login.loginAtMillis());
        return !hasLaterLogin && isUsedOnlyElsewhere(remaining, login.bng()) ? binding.withLine(line) : binding;
    }

    /** {@link DisplacedSessions} binds a lease that lists several lines. An overflow entry may stand for any BNG. */
    private static boolean isUsedOnlyElsewhere(SessionList sessions, Bng bng) {
        return sessions.has(session -> session.isUser() && sessions.isLive(session))
                && !sessions.has(session -> session.isUser() && session.isAt(bng))
                && !sessions.has(
                        session -> session.isDisplaced() || session.state() == AccountingSession.State.OVERFLOW);
    }
}
