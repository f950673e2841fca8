package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.SessionReport;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Decides which line a lease is bound to after a takeover. Pure.
 *
 * <p>A login <em>takes over</em> a static address if another line's login has had no Start; see {@link LineMatcher}. That
 * Start may only have been lost, so the earlier login stays in the lease as a <em>displaced</em> session, which stores its
 * own line. The lease is bound to a line that reports, or else to the line of the latest login.
 *
 * <p>For example, line A logs in and its Start is lost. Line B takes over, but does not come online. A's Interim-Update, or
 * the rollback of B's login, binds the lease to A again.
 *
 * <p>{@link LineRule#NEWER_LOGIN} displaces a started session in the same way.
 *
 * <p>Only a login of feature level 3 displaces a session, so the rules need no check of the level.
 *
 * <p>If only one of the lines sends accounting, the other is refused, even at a re-authentication. If both do, that is a conflict
 * even if the packets omit the address, and either line may be refused when it reconnects. A login never takes over the address of
 * another user, an address in conflict, or an imported lease for which no accounting has arrived.
 */
public final class DisplacedSessions {
    private static final Comparator<AccountingSession> PRECEDENCE = Comparator.comparing(
                    (AccountingSession session) -> session.state() == State.OPEN)
            .thenComparingLong(AccountingSession::loginAtMillis)
            .thenComparing(session -> !session.isDisplaced());

    private DisplacedSessions() {}

    /** Binds the lease to this line at this BNG, and displaces the sessions of all other lines. */
    public static LeaseUsage bind(LeaseUsage usage, AccessLine line, Bng bng) {
        Binding binding = Objects.requireNonNull(usage.binding());
        return new LeaseUsage(
                binding.withLine(line),
                usage.sessions().stream()
                        .map(session -> {
                            AccessLine own = lineOf(session, usage);
                            boolean isDisplaced = session.isUser() && !(own.equals(line) && session.isAt(bng));
                            return session.withTiming(session.timing().withDisplacedLine(isDisplaced ? own : null));
                        })
                        .toList(),
                usage.inferredAtMillis());
    }

    /** Binds the lease to a line that reports, or else to the line of the latest login. */
    static LeaseUsage bindByPrecedence(LeaseUsage usage) {
        return usage.hasDisplacedSession() ? bindToBest(usage, PRECEDENCE) : usage;
    }

    /**
     * Returns a session's entry after the lease has dropped another session that may still be up. The lease may now return to
     * a displaced line, whose next login must not keep it as a dynamic address; see {@link LineRule#TWIN_DEVICES}.
     * For example, line B takes over from line A and starts, and then B's BNG sends a false Accounting-On.
     */
    static AccountingSession afterInferredEnd(AccountingSession session, AccountingSession dropped) {
        AccessLine line = session.timing().displacedLine();
        boolean isSameLine = Objects.equals(line, dropped.timing().displacedLine()) && session.isAt(dropped.bng());
        return line == null || isSameLine
                ? session
                : session.withTiming(session.timing().withTwin());
    }

    /** True if the login never started, and the session has started with a later login of the same line. */
    static boolean hasReplaced(AccountingSession session, AccountingSession login) {
        return login.isPending()
                && session.state() == State.OPEN
                && session.loginAtMillis() > login.seenAtMillis()
                && Objects.equals(
                        session.timing().displacedLine(), login.timing().displacedLine());
    }

    /**
     * True if a displaced session is within its lease time, and has reported since the bound line's last login and report.
     * Its line is then probably online, so the bound line must not redial. For example, line B takes over, and line A's Start
     * arrives late. The Stop of B's IPv4 session returns the lease to A, because B's IPv6 session has no login of its own.
     */
    static boolean hasReportedLast(LeaseUsage usage, List<AccountingSession> ofBoundLine, long nowMillis) {
        return any(
                usage.sessions(),
                session -> session.isDisplaced()
                        && session.state() == State.OPEN
                        && !session.hasLapsed(nowMillis)
                        && all(ofBoundLine, own -> lastKnownUpMillis(own) < lastKnownUpMillis(session)));
    }

    private static long lastKnownUpMillis(AccountingSession session) {
        return Math.max(session.loginAtMillis(), session.timing().measuredAtMillis());
    }

    /** Binds the lease to the line that fits the report best. A tie changes nothing. */
    public static LeaseUsage bindToReporter(LeaseUsage usage, SessionReport report) {
        AccessLine reported = report.line();
        return bindToBest(
                usage,
                Comparator.comparing(
                                (AccountingSession session) -> report.login() != 0 && session.login() == report.login())
                        .thenComparing(session -> session.isAt(report.bng()))
                        .thenComparing(session -> !lineOf(session, usage).hasOtherDevice(reported))
                        .thenComparing(new ReportMatcher(report)::isSameSession)
                        .thenComparing(session -> !lineOf(session, usage).isContradictedBy(reported))
                        .thenComparing(session -> lineOf(session, usage).isConfirmedBy(reported))
                        .thenComparing(session -> lineOf(session, usage).nasPort() == reported.nasPort())
                        .thenComparing(session -> !session.isDisplaced()));
    }

    private static LeaseUsage bindToBest(LeaseUsage usage, Comparator<AccountingSession> order) {
        return usage.sessions().stream()
                .filter(AccountingSession::isUser)
                .max(order)
                .filter(AccountingSession::isDisplaced)
                .map(best -> bind(usage, lineOf(best, usage), best.bng()))
                .orElse(usage);
    }

    private static AccessLine lineOf(AccountingSession session, LeaseUsage usage) {
        AccessLine displaced = session.timing().displacedLine();
        return displaced == null ? Objects.requireNonNull(usage.binding()).line() : displaced;
    }
}
