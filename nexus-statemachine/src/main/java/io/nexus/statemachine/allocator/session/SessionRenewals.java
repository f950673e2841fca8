package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The rule {@link LineRule#SAME_ADDRESS}. A <em>renewal</em> is an Access-Request without a session id that names the address of a
 * running session of its user name. RouterOS' DHCP server sends one whenever its client renews the DHCP lease. Pure.
 *
 * <p>The node translates the address into the ids of its lease's sessions, because the pool of the other address family
 * does not know the address. Each leader then checks that its own lease lists one of them, and that the line does not differ.
 *
 * <p>A BNG may also name a line's previous address in a new login, as a hint (RFC 2865, section 5.8). If the previous session's
 * Stop has not arrived, that login looks like a renewal. A renewal is therefore {@linkplain #isUnconfirmed unconfirmed} until
 * the session reports again.
 *
 * <p>An unconfirmed renewal has these effects. A Stop or Accounting-On that is dated before the request leaves the lease, because
 * the request may have begun a new session. After a Stop that was sent less than 30 seconds after the request, the lease waits for
 * a Start. A later Stop ends the lease, but leaves the address suspect for one lease time, because a server may have buffered that
 * Stop without stating the delay. If a new session starts and the previous Stop is lost, the lease lists both sessions until the
 * previous one expires.
 */
public final class SessionRenewals {
    /** Puts the session that has reported last after all other sessions and waiting logins. */
    public static final Comparator<AccountingSession> RECENCY =
            Comparator.comparing(AccountingSession::isReporting).thenComparingLong(AccountingSession::seenAtMillis);

    private SessionRenewals() {}

    /**
     * Returns the entries of the lease that a request from this BNG and line can renew. They include the waiting logins without a
     * session id, because the BNG can name the address only if it has had the Access-Accept, and its Start may be lost.
     */
    public static List<AccountingSession> renewable(LeaseUsage usage, Bng bng, AccessLine line) {
        LeaseUsage.Binding binding = usage.binding();
        return binding == null || binding.line().differsInAnyComponent(line)
                ? List.of()
                : filter(
                        usage.sessions(),
                        entry -> (entry.isPending()
                                        ? entry.id().isEmpty()
                                        : entry.state() == State.OPEN
                                                && !entry.id().isEmpty())
                                && entry.isAt(bng)
                                && !entry.isDisplaced()
                                && !entry.timing().hasTwin());
    }

    /**
     * Returns what identifies a renewable entry in all leases of its line: the session id and the login's number. A report may have
     * reached one lease and not another, and only the number then connects the session with its waiting login.
     */
    public static List<String> idsOf(AccountingSession entry) {
        String login = "login " + Long.toHexString(entry.login());
        return entry.isPending()
                ? List.of(login)
                : entry.login() == 0 ? List.of(entry.id()) : List.of(entry.id(), login);
    }

    /** Returns the live entry of the lease that the login renews, or null. */
    public static @Nullable AccountingSession renewedBy(
            LoginAttempt login, LeaseUsage usage, SessionLiveness liveness) {
        if (!login.isRenewal()) {
            return null;
        }
        List<AccountingSession> found = filter(
                renewable(usage, login.bng(), login.line()),
                entry -> liveness.isLive(entry) && !Collections.disjoint(idsOf(entry), login.renewedIds()));
        return found.isEmpty() ? null : Collections.max(found, RECENCY);
    }

    /**
     * Returns the session after a renewal. It lasts as long as a waiting login would, and the renewal becomes its latest login, so
     * that a Stop from before the renewal does not end it.
     */
    public static AccountingSession renew(AccountingSession session, LoginAttempt login, long nowMillis) {
        long loginAtMillis = Math.max(nowMillis, session.seenAtMillis() + 1); // unconfirmed even within one millisecond
        return session.lastingUntil(nowMillis + TimeUnit.SECONDS.toMillis(login.leaseSeconds()))
                .withTiming(session.timing().withLoginAt(loginAtMillis));
    }

    /** True if the session has not reported since its latest renewal, which may thus have been the login of another session. */
    public static boolean isUnconfirmed(AccountingSession session) {
        return session.state() == State.OPEN && session.loginAtMillis() > session.seenAtMillis();
    }

    /**
     * Returns the session after a Start or Interim-Update. A report that was sent before the renewal does not confirm it.
     *
     * @param previous the session's entry before the report; null if it had none
     */
    public static AccountingSession afterReport(
            @Nullable AccountingSession previous, AccountingSession session, long sentAtMillis) {
        return previous != null && isUnconfirmed(previous) && sentAtMillis < previous.loginAtMillis()
                ? session.withTiming(session.timing().withLoginAt(session.seenAtMillis() + 1))
                : session;
    }

    /**
     * Turns the renewal of a session that has just stopped into a waiting login, if the Stop was sent at about the same time. The
     * request may then have overtaken the Stop and begun a new session. The login has no number, because that session has the
     * stopped one's Class, and a duplicate of the Stop must not claim it.
     *
     * @param stopped the session's entry before the Stop; null if it had none
     */
    public static void afterStop(@Nullable AccountingSession stopped, long sentAtMillis, SessionList remaining) {
        if (stopped == null || !isUnconfirmed(stopped)) {
            return;
        }
        long renewedAt = stopped.loginAtMillis();
        boolean hasStarted = remaining.has(other -> other.state() == State.OPEN
                && other.isAt(stopped.bng())
                && other.timing().measuredAtMillis() >= renewedAt);
        if (!hasStarted && sentAtMillis < renewedAt + LineMatcher.START_MILLIS_MAX) {
            remaining.add(new AccountingSession(
                    State.PENDING,
                    stopped.bng(),
                    "",
                    "",
                    0,
                    0,
                    0,
                    renewedAt,
                    Math.max(renewedAt, stopped.expiresAtMillis())));
        }
    }
}
