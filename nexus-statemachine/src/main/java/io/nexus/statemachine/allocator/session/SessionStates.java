package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.SentNames;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionTiming;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The states of a session's entry in a lease, and the transitions between them. Pure.
 *
 * <pre>
 * From        Event                                            To
 * (none)      a login leases a free address                    PENDING_CREATOR
 *             a login finds a lease made without RADIUS        PENDING_ADOPTER
 *             any other login                                  PENDING
 *             the lease may have sessions that no row records  INHERITED
 *             a report matches the lease                       OPEN
 *             another line reports the address                 FOREIGN
 * PENDING*    a report claims the login                        OPEN
 *             the login is rolled back                         (none)
 * INHERITED   a report of a session without siblings           OPEN
 * OPEN        a Start or Interim-Update                        OPEN
 *             the Stop of a link in a bundle                   STOPPED
 *             any other Stop                                   (none)
 * FOREIGN     the holder's lease ends                          OPEN, in a new lease
 *             its Stop                                         (none)
 * any user    the row is full, and it is the oldest            OVERFLOW
 * any         it lapses ({@link SessionLiveness})              (none)
 *             its BNG restarts (not for OVERFLOW)              (none)
 * </pre>
 *
 * <p>A <em>user</em> is an entry that is neither STOPPED nor FOREIGN. The lease ends with its last user, unless a STOPPED
 * entry shows that its bundle has further links. {@link SessionTracker} finds the entries that a report replaces.
 */
public final class SessionStates {
    private SessionStates() {}

    /** Returns the entry of a login, given the row that its identity had before. */
    public static AccountingSession pending(
            LoginAttempt login, @Nullable UnitRow before, boolean wasSuspect, long nowMillis) {
        boolean adopts = before instanceof AllocationRow lease && lease.usage().binding() == null;
        State state =
                before == null && !wasSuspect ? State.PENDING_CREATOR : adopts ? State.PENDING_ADOPTER : State.PENDING;
        long deadline = nowMillis + TimeUnit.SECONDS.toMillis(login.leaseSeconds());
        return new AccountingSession(
                state, login.bng(), login.sessionId(), "", login.login(), login.attempt(), 0, nowMillis, deadline);
    }

    public static AccountingSession inherited(String gateway, long seenAtMillis, long deadlineMillis) {
        return AccountingSession.placeholder(State.INHERITED, Bng.named(gateway), seenAtMillis, deadlineMillis);
    }

    /** Returns the entry of a reporting session, which keeps what the replaced entries knew. */
    static AccountingSession open(
            SessionReport report, List<AccountingSession> replaced, long nowMillis, long deadline) {
        Bng bng = report.bng();
        String id = report.sessionId();
        String related = report.parentId();
        long login = report.login();
        int links = report.links();
        for (AccountingSession entry : replaced) {
            bng = entry.state() == State.INHERITED || !entry.isAt(report.bng())
                    ? bng
                    : entry.bng().completedBy(bng);
            id = id.isEmpty() ? entry.id() : id;
            related = related.isEmpty() ? entry.related() : related;
            login = entry.login() == 0 ? login : entry.login();
            links = Math.max(links, entry.links());
        }
        return new AccountingSession(State.OPEN, bng, id, related, login, 0, links, nowMillis, deadline);
    }

    /** Returns the entry with which a foreign session takes the address over. */
    public static AccountingSession heir(AccountingSession foreign) {
        SessionTiming timing = SessionTiming.NONE
                .spanning(foreign.timing().spannedBits())
                .withNames(foreign.timing().names());
        return new AccountingSession(
                State.OPEN,
                foreign.bng(),
                foreign.id(),
                "",
                0,
                0,
                0,
                foreign.seenAtMillis(),
                foreign.expiresAtMillis(),
                timing);
    }

    static AccountingSession stopped(AccountingSession link, long nowMillis) {
        long deadline = link.expiresAtMillis();
        return new AccountingSession(
                State.STOPPED,
                link.bng(),
                link.id(),
                link.related(),
                link.login(),
                0,
                link.links(),
                nowMillis,
                deadline);
    }

    public static AccountingSession foreign(SessionReport report, long nowMillis, long deadline) {
        return new AccountingSession(
                State.FOREIGN, report.bng(), report.sessionId(), report.subscriber(), 0, 0, 0, nowMillis, deadline);
    }

    static AccountingSession overflow(AccountingSession user) {
        return AccountingSession.placeholder(State.OVERFLOW, user.bng(), user.seenAtMillis(), user.expiresAtMillis());
    }

    /** Drops a sent user name that only repeats this subscriber id. */
    public static AccountingSession compact(AccountingSession session, String subscriber) {
        SentNames names = session.timing().names();
        return names.isEmpty()
                ? session
                : session.withTiming(session.timing().withNames(names.without("", subscriber)));
    }
}
