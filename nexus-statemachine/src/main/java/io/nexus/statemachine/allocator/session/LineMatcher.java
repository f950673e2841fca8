package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;
import static io.nexus.statemachine.model.AccessLine.agree;
import static io.nexus.statemachine.model.AccessLine.differ;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;

/**
 * Decides whether a login comes from the line that uses a lease of its user name. A <em>line</em> is one device's
 * connection to a BNG, and its <em>label</em> is a Calling-Station-Id that is no MAC address, IP address or placeholder. The engine decides by this
 * class, and a node uses it as a hint. Pure.
 *
 * <p>The first {@link LineRule} that applies decides:
 *
 * <ol>
 *   <li>No line has the lease in use: UNUSED, IMPORTED_SAME_LINE, IMPORTED_OTHER_LINE.
 *   <li>OTHER_CIRCUIT, which nothing overrides.
 *   <li><b>Proof</b> of the line: SAME_SESSION_ID, SAME_ADDRESS, RETRANSMISSION, SAME_CIRCUIT, SAME_BEARER, SAME_MAC,
 *       MAC_LEFT_SILENT_BNG. {@link Reauthentication} decides the first and the third, and {@link SessionRenewals} the second.
 *   <li>A <b>likely</b> match: EQUAL_REQUEST, MAC_AND_CIRCUIT, MAC_AT_OTHER_BNG, SAME_PORT, SAME_IMSI, ABANDONED_LOGIN.
 *       A dynamic address skips these, because the login can have a second address instead. They count for a fixed
 *       address and for the one-line policy, where doubt would lock the subscriber out.
 *   <li>Another line: OTHER_DEVICE, OTHER_REMOTE_ID, OTHER_PORT, TWIN_DEVICES, NO_PROOF.
 * </ol>
 *
 * <p>Another MAC address or IMSI defeats every match but ABANDONED_LOGIN. Another remote id or label, and twin devices,
 * also defeat the last four proofs. A {@linkplain DisplacedSessions#hasReportedLast displaced line that has reported last}
 * defeats those four and every likely match.
 *
 * <p>A login without proof gets a further address. A node therefore limits equal logins that never start
 * ({@code UnstartedLogins}).
 *
 * <p>A lease remembers only the latest port of its line. A line that returns to a BNG at which it has left a session without a
 * Stop may therefore be taken for another line.
 */
public class LineMatcher {
    /** A BNG sends the Start of an accepted login, and its retransmissions, within this time. */
    public static final long START_MILLIS_MAX = 30_000;

    private static final List<LineRule> ORDER = List.of(LineRule.values());

    protected final LoginAttempt login;
    private final Attachment attachment;

    /**
     * A lease in use, as the rules see it.
     *
     * @param users the live sessions of the line
     * @param isSameBng the line's port names are those of the login's BNG
     */
    private record Use(
            AllocationRow lease,
            AccessLine line,
            List<AccountingSession> users,
            boolean isSameBng,
            boolean isNameShared,
            boolean isBarredByTwin,
            boolean hasStayed,
            SessionLiveness liveness) {}

    public LineMatcher(LoginAttempt login, Attachment attachment) {
        this.login = login;
        this.attachment = attachment;
    }

    /**
     * Returns the rule that decides.
     *
     * @param isNameShared the user name has further leases in the pool
     * @param acceptsLikely a likely match counts as the same line
     */
    public final LineRule match(
            AllocationRow lease, boolean isNameShared, boolean acceptsLikely, SessionLiveness liveness) {
        if (lease.usage().binding() == null) {
            return UnboundLeases.match(lease, login, attachment, isNameShared);
        }
        LineRule rule = liveness.isInUse(lease)
                ? matchInUse(lease, isNameShared, acceptsLikely, liveness)
                : acceptsLikely ? LineRule.UNUSED : matchLapsed(lease, isNameShared, liveness);
        return login.takesOver()
                        && acceptsLikely
                        && rule.isOtherLine()
                        && liveness.foreignSessions(lease).isEmpty()
                        && all(liveness.ownSessions(lease), liveness::isReportOverdue)
                ? LineRule.NEWER_LOGIN
                : rule;
    }

    /** Sessions lapse by inference, so a dynamic lease that still lists one is unused only for its own line. */
    protected LineRule matchLapsed(AllocationRow lease, boolean isNameShared, SessionLiveness liveness) {
        if (!any(
                lease.usage().sessions(),
                session -> session.isPending() || session.state() == AccountingSession.State.OPEN)) {
            return LineRule.UNUSED;
        }
        LineRule rule = matchInUse(lease, isNameShared, false, liveness.withoutInference());
        return rule.isSameLine() ? LineRule.UNUSED : rule;
    }

    protected LineRule matchInUse(
            AllocationRow lease, boolean isNameShared, boolean acceptsLikely, SessionLiveness liveness) {
        List<AccountingSession> users = filter(
                liveness.ownSessions(lease), session -> !session.isDisplaced() && !isOfEndedBundle(session, lease));
        boolean isSameBng = any(users, this::isAtLoginBng)
                && (all(users, this::isAtLoginBng) || isAttachedToLoginBng(lease, users));
        boolean isUsedElsewhere = DisplacedSessions.hasReportedLast(lease.usage(), users, liveness.nowMillis());
        boolean isBarredByTwin = isUsedElsewhere
                || (!acceptsLikely && any(users, session -> session.timing().hasTwin()));
        Use use = new Use(
                lease,
                lease.usage().lines().get(0),
                users,
                isSameBng,
                isNameShared,
                isBarredByTwin,
                !acceptsLikely && hasStayed(users),
                liveness);
        for (LineRule rule : ORDER) {
            if (((acceptsLikely && !isUsedElsewhere) || !rule.isOnlyLikely()) && applies(rule, use)) {
                return rule;
            }
        }
        return LineRule.NO_PROOF;
    }

    /** The links of an ended bundle stay listed while another BNG has the lease in use, but do not show where its line is. */
    protected boolean isOfEndedBundle(AccountingSession session, AllocationRow lease) {
        return session.state() == AccountingSession.State.STOPPED
                && session.links() > 0
                && !lease.usage().isInUse(other -> other.isAt(session.bng()));
    }

    private boolean applies(LineRule rule, Use use) {
        AccessLine line = use.line;
        AccessLine other = login.line();
        boolean isOtherDevice = line.hasOtherDevice(other) || differ(line.imsi(), other.imsi());
        boolean isOtherRemote = differ(line.agentRemote(), other.agentRemote());
        boolean isRelabelled = isOtherRemote || (use.isSameBng && differ(line.caller(), other.caller()));
        boolean isOtherPort = use.isSameBng && differ(line.portId(), other.portId());
        boolean isPossible = !use.users.isEmpty() && !isOtherDevice;
        boolean isProvable = isPossible && !isRelabelled && !use.isBarredByTwin;
        boolean isSameMac = line.hasSameDevice(other);
        return switch (rule) {
            case OTHER_CIRCUIT -> differ(line.agentCircuit(), other.agentCircuit());
            case SAME_SESSION_ID -> isPossible && !login.sessionId().isEmpty() && isSameSession(use);
            case SAME_ADDRESS -> SessionRenewals.renewedBy(login, use.lease.usage(), use.liveness) != null;
            case RETRANSMISSION -> isPossible && login.sessionId().isEmpty() && isSameSession(use);
            case SAME_CIRCUIT -> isProvable && agree(line.agentCircuit(), other.agentCircuit());
            case SAME_BEARER -> isProvable && agree(line.imsi(), other.imsi()) && agree(line.bearer(), other.bearer());
            case SAME_MAC -> isProvable && isSameMac && use.isSameBng && !isOtherPort && !use.hasStayed;
            case MAC_LEFT_SILENT_BNG ->
                isProvable
                        && isSameMac
                        && !use.isNameShared
                        && mayHaveMoved(use)
                        && all(use.users, use.liveness::isAtSilentBng);
            case EQUAL_REQUEST -> isPossible && isEqualToWaitingLogins(use);
            case MAC_AND_CIRCUIT -> isPossible && isSameMac && agree(line.agentCircuit(), other.agentCircuit());
            case MAC_AT_OTHER_BNG -> isPossible && isSameMac && isOnlyLine(use) && mayHaveMoved(use) && !isOtherRemote;
            case SAME_PORT -> isPossible && !isSameMac && isSamePort(line, use.users);
            case SAME_IMSI ->
                isPossible && !isSameMac && agree(line.imsi(), other.imsi()) && !differ(line.bearer(), other.bearer());
            case ABANDONED_LOGIN -> isAbandoned(use.lease, use.liveness);
            case OTHER_DEVICE -> isOtherDevice;
            case OTHER_REMOTE_ID -> isOtherRemote;
            case OTHER_PORT -> isRelabelled || isOtherPort;
            case TWIN_DEVICES -> use.isBarredByTwin;
            case UNUSED, IMPORTED_SAME_LINE, IMPORTED_OTHER_LINE, NO_PROOF, NEWER_LOGIN, SIMILAR_LINE ->
                false; // the callers decide these
        };
    }

    /**
     * True if a session that logged in at another BNG has reported since the latest login. That login was then no move of
     * the line, but came from a second device with its MAC address.
     */
    protected boolean hasStayed(List<AccountingSession> users) {
        return any(
                users,
                session -> !session.isAt(login.bng())
                        && session.loginAtMillis() != 0
                        && Reauthentication.hasReportedSinceAllLogins(session, users));
    }

    /** Under the one-line policy, further leases of the name are what earlier doubts have left of this line. */
    private boolean isOnlyLine(Use use) {
        return !use.isNameShared || login.rejectsSecondLine();
    }

    private boolean isSamePort(AccessLine line, List<AccountingSession> users) {
        AccessLine other = login.line();
        return (agree(line.nasPort(), other.nasPort())
                        || (agree(line.portId(), other.portId()) && agree(line.caller(), other.caller())))
                && any(users, session -> session.isAt(login.bng()) && !Reauthentication.isSuperseded(session, users))
                && !line.isContradictedBy(other)
                && !differ(line.endpoint(), other.endpoint());
    }

    private boolean isSameSession(Use use) {
        if (login.login() == 0 && login.sessionId().isEmpty()) {
            // Without a session id or Request Authenticator, a retransmission looks like any equal request.
            return isEqualToWaitingLogins(use) && all(use.users, this::isAtLoginBng);
        }
        return Reauthentication.of(login, use.lease.usage(), use.users, this::considers)
                .isSameSession();
    }

    protected boolean considers(Reauthentication result) {
        return true;
    }

    /** True for a login at another BNG, but not for another port of what may be the same BNG behind another proxy. */
    private boolean mayHaveMoved(Use use) {
        return !use.isSameBng
                && (!differ(use.line.portId(), login.line().portId())
                        || !all(use.users, session -> session.isAt(login.bng())));
    }

    private boolean isEqualToWaitingLogins(Use use) {
        AccessLine line = use.line;
        List<AccountingSession> users = use.users;
        return line.equals(login.line())
                && all(
                        users,
                        session -> session.isPending()
                                && !isOverdue(session, use.liveness)
                                && session.id().equals(login.sessionId())
                                && (session.isAt(login.bng()) || isSameBehindAnotherProxy(session.bng())));
    }

    /** FreeRADIUS fills in a missing NAS address with the address of the proxy. */
    private boolean isSameBehindAnotherProxy(Bng bng) {
        return !bng.name().isEmpty()
                && bng.name().equals(login.bng().name())
                && bng.hasLabel(bng.source())
                && login.bng().hasLabel(login.bng().source());
    }

    private boolean isAtLoginBng(AccountingSession session) {
        return session.state() == AccountingSession.State.INHERITED
                ? session.isAt(login.bng())
                : session.bng().mayBeSenderOf(login.bng()) || isLearnedFromLoginBng(session);
    }

    /**
     * True if no login of the session is known, and its reports had the NAS address from which this login was sent. Their
     * source does not count, because in shadow mode it is the AAA server that copies them. A NAS address that is not the
     * login's source proves nothing: two BNGs behind NAT may both report 192.168.88.1, and unconfigured ones 127.0.0.1.
     */
    private boolean isLearnedFromLoginBng(AccountingSession session) {
        Bng bng = session.bng();
        String source = login.bng().source();
        boolean isSentFromNasAddress = !source.isEmpty()
                && !source.startsWith("127.")
                && !source.equals("::1")
                && (source.equals(bng.ipv4()) || source.equals(bng.ipv6()));
        return session.state() == AccountingSession.State.OPEN
                && session.loginAtMillis() == 0
                && isSentFromNasAddress
                && bng.mayBe(login.bng());
    }

    /**
     * True if the lease's gateway id means the login's BNG. If several BNGs have that id, such as the factory name
     * "MikroTik", it means the one with the latest login.
     */
    protected boolean isAttachedToLoginBng(AllocationRow lease, List<AccountingSession> users) {
        String gateway = lease.attachment().gateway();
        List<AccountingSession> rivals =
                filter(users, session -> !isAtLoginBng(session) && session.bng().hasLabel(gateway));
        return login.bng().hasLabel(gateway)
                && any(
                        users,
                        own -> isAtLoginBng(own) && all(rivals, rival -> rival.loginAtMillis() < own.loginAtMillis()));
    }

    /** A report under another name may be the Start of the login, so an address that any session reports is not abandoned. */
    private static boolean isAbandoned(AllocationRow lease, SessionLiveness liveness) {
        return all(
                        liveness.ownSessions(lease),
                        session -> session.isPending()
                                && isOverdue(session, liveness)
                                && !liveness.hasLostAccounting(session)
                                && !liveness.awaitsFirstUpdate(session))
                && liveness.foreignSessions(lease).isEmpty();
    }

    private static boolean isOverdue(AccountingSession pending, SessionLiveness liveness) {
        return liveness.nowMillis() - pending.seenAtMillis() >= START_MILLIS_MAX;
    }
}
