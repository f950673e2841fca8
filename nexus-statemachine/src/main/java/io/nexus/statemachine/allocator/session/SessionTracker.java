package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies one accounting report to the sessions of one lease that it matches.
 *
 * <p>A login keeps the lease until a session claims it. A missed claim only keeps an address allocated until the login
 * lapses, but a wrong claim lets a Stop free an address that is in use. The rules therefore make no claim in a doubtful
 * case.
 *
 * <p>A lease therefore stays until it expires if Acct-Link-Count shows links whose Stops it has not seen, or if the login had no
 * session id and each session so far may be only a part of the connection. The latter is so for a session with
 * Acct-Multi-Session-Id that has sent neither Acct-Link-Count nor an Interim-Update, and for a session with only IPv6 after an
 * IPv4 login.
 *
 * <p>After the pool's lease time has been shortened, a report extends an older session by twice the time since its previous
 * report, plus a third of the new lease time. For example, after a change from 3600 s to 180 s, an Interim-Update that arrives
 * after 1,200 s extends the lease by 2,460 s.
 */
public final class SessionTracker {
    /** Covers whole-second session times and the clock difference between the RADIUS server and the Raft leader. */
    public static final long CLOCK_SLACK_MILLIS = 5_000;

    private static final long MILLIS_PER_SECOND = 1_000;

    private final ReportRules rules;
    private final SessionReport report;
    private final ReportMatcher matcher;
    private final SessionList sessions;
    private final Binding binding;
    private final long nowMillis;
    private final long leaseMillis;
    private final boolean claimsUnderUnknownParent;

    /**
     * The effect of a report on the session list.
     *
     * @param previous the session's entry before the report; null if this is its first report
     * @param replaced the entries that the session takes the place of: the previous one, and the logins that it claims
     */
    public record Result(
            AccountingSession session, @Nullable AccountingSession previous, List<AccountingSession> replaced) {}

    public SessionTracker(
            ReportRules rules,
            ReportMatcher.Reference reference,
            SessionList sessions,
            Binding binding,
            long leaseSeconds,
            long nowMillis) {
        this.rules = rules;
        this.claimsUnderUnknownParent = rules.claimsUnderUnknownParent(reference);
        this.report = rules.report;
        this.matcher = rules.matcher();
        this.sessions = sessions;
        this.binding = binding;
        this.nowMillis = nowMillis;
        this.leaseMillis = Math.max(leaseSeconds, binding.leaseSecondsMin()) * MILLIS_PER_SECOND;
    }

    /** The interval that fits the lease time of the session. */
    public long requestedMillis() {
        return leaseMillis / SessionLiveness.REPORTS_PER_LEASE;
    }

    /** True if the lease lists the reporting session, or its login, as live. */
    public boolean isListed() {
        return sessions.has(session -> session.isUser() && (matcher.isSameSession(session) || isOwnLogin(session)));
    }

    /** Returns true if the report is for a link that has already left its bundle. */
    public boolean isStoppedMember() {
        return !isListed() && sessions.has(matcher::isSameSession);
    }

    /** True if the session id is listed for another login than the Class attribute names: the BNG has reused the id. */
    public boolean isOfEarlierLogin() {
        return report.login() != 0
                && !sessions.has(session -> session.login() == report.login())
                && sessions.has(session -> matcher.isSameSession(session) && session.login() != 0);
    }

    /** True if a login without a session id waits for its first report. */
    public boolean hasAnonymousLogin() {
        return sessions.has(this::isAnonymousLogin);
    }

    /**
     * Returns the time of the latest login that still waits although the session has reported since, or 0. That report may have been the
     * login's Start under a reused session id. Such a Start claims no login, because it looks like a retransmission.
     */
    public long unclaimedLoginMillis(Result result) {
        AccountingSession previous = result.previous();
        if (previous == null) {
            return 0;
        }
        // Acct-Delay-Time counts whole seconds, so it may date a retransmitted Start before its login.
        long reportedAt = Math.min(previous.seenAtMillis(), previous.timing().measuredAtMillis() + MILLIS_PER_SECOND);
        return sessions
                .matching(login -> isAnonymousLogin(login) && (report.login() == 0 || login.login() == 0))
                .stream()
                .mapToLong(AccountingSession::seenAtMillis)
                .filter(loginAt -> loginAt <= reportedAt)
                .max()
                .orElse(0);
    }

    /** Lists the session as open, and extends it. */
    public Result open(boolean mayClaim) {
        if (matcher.followsBundle()) { // the link may have reported before the lease knew its bundle
            sessions.take(matcher::isForeignEntry);
        }
        List<AccountingSession> replaced = new ArrayList<>(sessions.take(matcher::isSameSession));
        if (replaced.isEmpty() && report.sessionId().isEmpty()) {
            takeOnlySession(replaced);
        }
        if (mayClaim && (replaced.isEmpty() || isOnlySessionWithoutLogin(replaced))) {
            List<AccountingSession> claimed = new ArrayList<>();
            claim(claimed);
            replaced.addAll(claimed);
        } else if (mayClaim && canClaimLogin()) {
            replaced.addAll(sessions.take(this::isOwnLogin)); // retransmissions that came after the first report
        }
        long deadline = nowMillis + leaseMillis;
        for (AccountingSession entry : replaced) {
            deadline = Math.max(deadline, deadlineAfter(entry));
        }
        AccountingSession session = SessionStates.open(report, replaced, nowMillis, deadline);
        if (!report.is(Flag.STOP)) {
            extendParent(session.expiresAtMillis());
        }
        if (rules.tracksPath() && !any(replaced, AccountingSession::isReporting)) {
            filter(replaced, AccountingSession::isPending).forEach(this::supersedeBefore);
        }
        sessions.add(session);
        List<AccountingSession> open = filter(replaced, entry -> entry.state() == State.OPEN);
        return new Result(session, open.isEmpty() ? null : open.get(0), replaced);
    }

    /**
     * The first report after a redial shows that the line's earlier sessions have probably ended, even if their intervals are
     * unknown. The login alone does not, because it may be a late duplicate or a re-authentication.
     */
    private void supersedeBefore(AccountingSession login) {
        for (AccountingSession earlier : sessions.matching(session -> session.state() == State.OPEN
                && session.seenAtMillis() <= login.seenAtMillis()
                && session.timing().measuredAtMillis() != 0
                && (login.login() == 0 || session.login() != login.login())
                && !mayBeOfOtherFamily(session, login)
                && !matcher.isRelative(session))) {
            sessions.replace(earlier, earlier.withTiming(earlier.timing().superseded()));
        }
    }

    /** Without a session id, a re-authentication and the Start of the line's IPv6 session look like a redial. */
    private static boolean mayBeOfOtherFamily(AccountingSession earlier, AccountingSession login) {
        return login.id().isEmpty()
                && earlier.isAt(login.bng())
                && !earlier.timing().namesAddress()
                && !earlier.isDisplaced();
    }

    /** Ends the session that {@link #open} listed. A member of a bundle stays in the list to be counted. */
    public void close(AccountingSession session) {
        sessions.take(session::equals);
        boolean isMember = !session.related().isEmpty()
                && !report.is(Flag.SERVICE)
                && (session.links() > 0 || !sessions.has(matcher::isParent));
        if (isMember) {
            sessions.add(SessionStates.stopped(session, nowMillis));
        }
    }

    private boolean isOnlySessionWithoutLogin(List<AccountingSession> own) {
        return standsForUnknownParent()
                && all(own, entry -> entry.loginAtMillis() == 0)
                && !sessions.has(AccountingSession::isReporting);
    }

    /** A report without the mandatory session id can only mean the lease's only session. */
    private void takeOnlySession(List<AccountingSession> replaced) {
        List<AccountingSession> users = sessions.matching(AccountingSession::isUser);
        if (users.size() == 1 && !users.get(0).id().isEmpty() && users.get(0).isAt(report.bng()) && canClaimLogin()) {
            replaced.addAll(sessions.take(users.get(0)::equals));
        }
    }

    private void claim(List<AccountingSession> claimed) {
        if (!canClaimLogin()) {
            return;
        }
        claimed.addAll(sessions.take(this::isOwnLogin));
        // The first link of a bundle could not claim its login until this one showed that it is a bundle.
        int claims = report.links() == 0
                        && isSecondOfBundle()
                        && !(claimsUnderUnknownParent
                                && sessions.has(first -> matcher.isSibling(first) && first.loginAtMillis() != 0))
                ? 2
                : 1;
        for (int i = claimed.isEmpty() ? 0 : 1; i < claims; i++) {
            AccountingSession login = sessions.takeOldest(this::isClaimable);
            if (login != null) {
                claimed.add(login);
                claimed.addAll(sessions.take(
                        other -> isAnonymousLogin(other) && login.login() != 0 && other.login() == login.login()));
            }
        }
    }

    /**
     * Returns true if the session may claim a login. It may not if it could be a service, host or address family under
     * a parent session that has not reported yet.
     */
    private boolean canClaimLogin() {
        if (report.is(Flag.SERVICE)
                || (report.is(Flag.ONLY_IPV6) && binding.hasIpv4())
                || binding.line().isContradictedBy(report.line())) {
            return false;
        }
        return !rules.mayBeSubSession() || isSecondOfBundle() || standsForUnknownParent();
    }

    /** A waiting login may be that of a parent whose Start is lost. By the session's Interim-Update, that parent would have reported. */
    private boolean standsForUnknownParent() {
        return claimsUnderUnknownParent
                && rules.mayBeSubSession()
                && !sessions.has(matcher::isParent)
                && (Objects.requireNonNull(report.timing()).isUpdate() || !sessions.has(AccountingSession::isPending));
    }

    /**
     * Returns true if the session is the second link of a bundle. Sessions that share an id which is not itself a
     * session id are the links of a bundle (RFC 2866, section 5.11). A bundle ends with its last link, so sessions that
     * do not overlap in time are services of a parent that has not reported.
     */
    private boolean isSecondOfBundle() {
        List<AccountingSession> siblings = sessions.matching(matcher::isSibling);
        return siblings.size() == 1 && siblings.get(0).isUser() && !sessions.has(matcher::isParent);
    }

    private boolean isOwnLogin(AccountingSession session) {
        return report.login() != 0 && session.login() == report.login() && isAnonymousLogin(session);
    }

    /** A login of the bound line whose Access-Request had no session id. */
    private boolean isAnonymousLogin(AccountingSession session) {
        return session.isPending() && !session.isDisplaced() && session.id().isEmpty() && session.isAt(report.bng());
    }

    private boolean isClaimable(AccountingSession session) {
        if (session.state() == State.INHERITED) {
            return !report.is(Flag.HAS_SIBLINGS) && session.isAt(report.bng());
        }
        return isAnonymousLogin(session)
                && report.mayClaimLogin()
                && !rules.isUntiedStop()
                && (report.login() == 0 || session.login() == 0)
                && report.beganAtMillis() + CLOCK_SLACK_MILLIS >= session.seenAtMillis();
    }

    /**
     * A BNG keeps the report interval of the login. If the pool's lease time has been shortened since, the session is
     * extended far enough for one report to get lost.
     */
    private long deadlineAfter(AccountingSession entry) {
        if (entry.hasLapsed(nowMillis) || entry.expiresAtMillis() - entry.seenAtMillis() <= leaseMillis) {
            return entry.expiresAtMillis();
        }
        // Services may have extended a login for a long time, which says nothing about the report interval.
        long since = entry.isPending() ? Math.max(entry.seenAtMillis(), report.beganAtMillis()) : entry.seenAtMillis();
        long sinceReport = nowMillis - since;
        return Math.max(
                entry.expiresAtMillis(), nowMillis + 2 * sinceReport + leaseMillis / SessionLiveness.REPORTS_PER_LEASE);
    }

    /** A service cannot outlive its parent, so its reports show that the parent is alive. */
    private void extendParent(long deadlineMillis) {
        if (sessions.has(matcher::isParent)) {
            sessions.extend(session -> session.isUser() && matcher.isParent(session), deadlineMillis);
        } else if (report.is(Flag.SERVICE)) {
            sessions.extend(session -> isAnonymousLogin(session) || session.state() == State.INHERITED, deadlineMillis);
        }
    }
}
