package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;
import static io.nexus.statemachine.model.AccessLine.agree;
import static io.nexus.statemachine.model.AccessLine.differ;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import java.util.List;
import java.util.function.Predicate;

/**
 * Why a login does, or does not, belong to a session that a lease lists. An equal session id is not enough, because a
 * restarted BNG reuses its ids, and BNGs with factory settings look alike. The first result that applies decides. Pure.
 *
 * <p>For example, ann logs in as session 1 and then as session 2. Another login as session 1 is SUPERSEDED, unless it shows
 * ann's circuit or device, and session 1 still seems to be up. The login as session 2 was then a late duplicate.
 */
public enum Reauthentication {
    /**
     * A session, even a lapsed one, has the id or belongs to its connection, and the circuit id and all attributes but the
     * remote id agree. If only late duplicates may have followed its login, the ports may differ from the lease's.
     */
    SAME_ACCESS(true),
    /** No live session at the login's BNG has its session id or, if it has none, its Request Authenticator. */
    NOT_LISTED(false),
    /** NAS-Port, the line label or the tunnel endpoint differs, and neither a MAC address nor a circuit id agrees. */
    OTHER_ACCESS(false),
    /**
     * NAS-Port-Id differs, and the line has logged in under another id too. A late duplicate can make an ended session look
     * like the line's latest, although the BNG has given its id to a clone.
     */
    ID_REUSED_ON_OTHER_PORT(false),
    /**
     * The id came without a login and without the address, which another session names. A lease that was learnt from
     * accounting has no login that would supersede such a report of a look-alike line.
     */
    ID_OF_STRAY_REPORT(false),
    /** The lease has no later login of another session. */
    LATEST_LOGIN(true),
    /**
     * The circuit id and the MAC address agree. Default circuit ids repeat across access nodes, so the ports must agree too,
     * or the session must have reported since the later login.
     */
    SAME_CIRCUIT_AND_DEVICE(true),
    /**
     * The session has reported on time since the later login, and has the same circuit id and ports, or the same MAC address.
     * A clone's report can list a session too, so the MAC address counts only for a session that has logged in.
     */
    REPORTED_SINCE(true),
    /** The MAC address agrees, and the session has named the address since the other login. Lost writes may have had its own login. */
    REPORTS_ADDRESS(true),
    /** Only at feature level 3: the circuit id and the ports agree, and no later login has started a session. */
    LATEST_TO_START(true),
    /** The lease belongs to a later login, so the BNG may have given the id to another line. */
    SUPERSEDED(false);

    private static final List<Reauthentication> ORDER = List.of(values());

    private final boolean isSameSession;

    Reauthentication(boolean isSameSession) {
        this.isSameSession = isSameSession;
    }

    boolean isSameSession() {
        return isSameSession;
    }

    /** Compares a login with the line of a lease and that line's live sessions. */
    static Reauthentication of(
            LoginAttempt login,
            LeaseUsage usage,
            List<AccountingSession> users,
            Predicate<Reauthentication> isConsidered) {
        AccessLine line = usage.lines().get(0);
        AccessLine other = login.line();
        String id = login.sessionId();
        List<AccountingSession> listed = filter(users, session -> isOf(login, session));
        boolean isSameCircuit = agree(line.agentCircuit(), other.agentCircuit());
        boolean isSameDevice = line.hasSameDevice(other);
        boolean isOtherPort = differ(line.portId(), other.portId());
        boolean isSameAccess = isSameCircuit && line.isSameButForRemoteId(other);
        for (Reauthentication result : ORDER) {
            boolean applies = switch (result) {
                case SAME_ACCESS ->
                    any(
                            usage.sessions(),
                            session -> !session.isDisplaced()
                                    && (isOf(login, session) || isPartOf(login, session))
                                    && (isSameAccess
                                            || (showsLineOf(session, login, line)
                                                    && mayBeLatest(session, login, users))));
                case NOT_LISTED -> listed.isEmpty();
                case OTHER_ACCESS ->
                    !agree(line.mac(), other.mac())
                            && !isSameCircuit
                            && (differ(line.nasPort(), other.nasPort())
                                    || differ(line.caller(), other.caller())
                                    || differ(line.endpoint(), other.endpoint()));
                case ID_REUSED_ON_OTHER_PORT ->
                    !id.isEmpty() && isOtherPort && !isSameCircuit && hasLoginUnderOtherId(id, users);
                case ID_OF_STRAY_REPORT -> !id.isEmpty() && !isSameDevice && !isSameCircuit && isStray(id, users);
                case LATEST_LOGIN -> any(listed, session -> !isSuperseded(session, users));
                case SAME_CIRCUIT_AND_DEVICE ->
                    isSameCircuit
                            && isSameDevice
                            && !isOtherPort
                            && (isSameAccess || any(listed, session -> hasReportedSinceAllLogins(session, users)));
                case REPORTED_SINCE ->
                    any(
                            listed,
                            session -> session.timing().isMeasured()
                                    && hasReportedSinceAllLogins(session, users)
                                    && (isSameAccess
                                            || (session.loginAtMillis() != 0
                                                    && isSameDevice
                                                    && !line.isContradictedBy(other))));
                case REPORTS_ADDRESS ->
                    isSameDevice
                            && !line.isContradictedBy(other)
                            && any(
                                    listed,
                                    session -> session.loginAtMillis() == 0
                                            && session.timing().namesAddress()
                                            && session.timing().hasUpdated()
                                            && hasReportedSinceAllLogins(session, users));
                case LATEST_TO_START -> isSameAccess && any(listed, session -> isLatestToStart(session, users));
                case SUPERSEDED -> false;
            };
            if (applies && isConsidered.test(result)) {
                return result;
            }
        }
        return SUPERSEDED;
    }

    private static boolean isOf(LoginAttempt login, AccountingSession session) {
        return session.isUser()
                && session.isAt(login.bng())
                && (login.sessionId().isEmpty()
                        ? session.login() == login.login()
                        : session.id().equals(login.sessionId()));
    }

    /** The lease may have the ports of a late duplicate. Only the login number then tells a new remote id from a clone's. */
    private static boolean showsLineOf(AccountingSession session, LoginAttempt login, AccessLine line) {
        AccessLine other = login.line();
        boolean isSameLogin = hasNumberOf(login, session);
        boolean isCompatible = !line.isContradictedBy(other);
        return agree(line.agentCircuit(), other.agentCircuit())
                ? isSameLogin || isCompatible
                : isSameLogin && isCompatible && line.hasSameDevice(other);
    }

    /**
     * True if each later login may be a late duplicate of an earlier one. For example, ann logs in as session 1 and as
     * session 2, and the first request arrives again 5 s later. No report of session 1 follows. If lost writes had the
     * session's login, a report with that login's Class stands in for it.
     */
    private static boolean mayBeLatest(AccountingSession session, LoginAttempt login, List<AccountingSession> users) {
        long loginAt = session.loginAtMillis() == 0 && hasNumberOf(login, session)
                ? session.seenAtMillis()
                : session.loginAtMillis();
        return loginAt != 0
                && all(
                        users,
                        other -> other.loginAtMillis() <= loginAt
                                || (other.loginAtMillis() < loginAt + LineMatcher.START_MILLIS_MAX
                                        && other.isPending()));
    }

    /** True for another session of the login's connection, which names it as its parent or has its Class. */
    private static boolean isPartOf(LoginAttempt login, AccountingSession session) {
        return session.isUser()
                && session.isAt(login.bng())
                && !login.sessionId().isEmpty()
                && (session.related().equals(login.sessionId()) || hasNumberOf(login, session));
    }

    private static boolean hasNumberOf(LoginAttempt login, AccountingSession session) {
        return login.login() != 0 && session.login() == login.login();
    }

    private static boolean hasLoginUnderOtherId(String id, List<AccountingSession> users) {
        return any(users, other -> other.loginAtMillis() != 0 && !other.id().equals(id));
    }

    private static boolean isStray(String id, List<AccountingSession> users) {
        return any(
                        users,
                        other ->
                                other.timing().namesAddress() && other.related().isEmpty())
                && !any(
                        users,
                        own -> own.id().equals(id)
                                && (own.loginAtMillis() != 0 || own.timing().namesAddress()));
    }

    private static boolean isLatestToStart(AccountingSession session, List<AccountingSession> users) {
        return session.loginAtMillis() != 0
                && all(users, other -> other.isPending() || other.loginAtMillis() <= session.loginAtMillis());
    }

    /**
     * True if the lease belongs to another login than the session's: a later one, or any if only a stray report has listed
     * the session. The BNG may have given the session's id to another line by now.
     */
    static boolean isSuperseded(AccountingSession session, List<AccountingSession> users) {
        return any(
                users,
                other -> other.loginAtMillis() > session.loginAtMillis()
                        && !(other.isAt(session.bng())
                                && (other.id().isEmpty() || other.id().equals(session.id()))));
    }

    static boolean hasReportedSinceAllLogins(AccountingSession session, List<AccountingSession> users) {
        return !session.isPending()
                && all(users, other -> other.loginAtMillis() < session.timing().measuredAtMillis());
    }
}
