package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.model.AccessLine.agree;
import static io.nexus.statemachine.model.AccessLine.differ;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides whether a login comes from the line that uses a lease of its user name. The engine decides by it, and a node uses
 * it as a hint. Pure.
 *
 * <p>The lack of a difference does not prove a redial, so a login gets a dynamic address that may be in use only on
 * <b>proof</b>:
 *
 * <ol>
 *   <li>It repeats a request, or authenticates a live session again under its Acct-Session-Id (RFC 2866, section 5.5).
 *   <li>It has the line's circuit id, which holds at every BNG (RFC 4679, section 3.3.1).
 *   <li>It has the line's IMSI and bearer, of which a SIM has one at a time (3GPP TS 29.061, section 16.4).
 *   <li>It has the line's MAC address at the same BNG, or at another if the first is silent and the name has one line.
 *       Devices ship with equal MAC addresses, so that proves nothing while the first BNG reports.
 * </ol>
 *
 * <p>Doubt then costs a second address. It would cost a subscriber with a fixed address the login, so a fixed address and
 * the one-line policy also accept a <b>likely</b> match:
 *
 * <ol>
 *   <li>The name's only line has this MAC address, and is at another BNG or has this circuit id.
 *   <li>The line has this IMSI, or at the same BNG this NAS-Port, or both this NAS-Port-Id and this line label.
 *   <li>The lease has only logins that are equal to this one, as when a request comes again through another proxy.
 *   <li>The lease has only logins that have not started for {@value #START_MILLIS_MAX} ms, and their BNG is not known to
 *       have lost its accounting. A line with another circuit id stays refused. See {@link DisplacedSessions}.
 * </ol>
 *
 * @param isNameShared the user name has further leases in the pool
 */
@Internal
public record LineMatcher(LoginAttempt login, Attachment attachment, boolean isNameShared, SessionLiveness liveness) {
    /** A BNG sends the Start of an accepted login, and its retransmissions, within this time. */
    static final long START_MILLIS_MAX = 30_000;

    /**
     * Classifies a lease by the rules of the login's feature level.
     *
     * @param acceptsLikely a likely match counts as the same line
     */
    public LineOccupancy occupancy(AllocationRow lease, boolean acceptsLikely) {
        LeaseUsage.Binding binding = lease.usage().binding();
        if (binding == null || login.featureLevel() == FeatureLevel.LEVEL_1) {
            return LineOccupancy.of(lease, login, attachment, isNameShared, liveness);
        }
        if (!liveness.isInUse(lease)) {
            return LineOccupancy.VACANT;
        }
        boolean isSame = isBoundLine(lease, binding.line(), acceptsLikely)
                || (acceptsLikely && isAbandoned(lease, binding.line()));
        return isSame ? LineOccupancy.SAME_LINE : LineOccupancy.OTHER_LINE;
    }

    /** True if a login of feature level 3 may get the lease only because its logins have not started. */
    boolean takesOver(AllocationRow lease) {
        LeaseUsage.Binding binding = lease.usage().binding();
        return login.featureLevel() >= FeatureLevel.LEVEL_3
                && binding != null
                && isAbandoned(lease, binding.line())
                && !isBoundLine(lease, binding.line(), true);
    }

    private Stream<AccountingSession> liveSessions(AllocationRow lease) {
        return lease.usage().sessions().stream()
                .filter(session -> session.state() != AccountingSession.State.FOREIGN && liveness.isLive(session));
    }

    private boolean isBoundLine(AllocationRow lease, AccessLine line, boolean acceptsLikely) {
        List<AccountingSession> users =
                liveSessions(lease).filter(session -> !session.isDisplaced()).toList();
        if (users.isEmpty()) {
            return false;
        }
        // The line's port names are those of the BNG of its latest login.
        boolean isSameBng = users.stream().anyMatch(this::isAtLoginBng)
                && (users.stream().allMatch(this::isAtLoginBng) || isAttachedToLoginBng(lease, users));
        boolean hasTwin = users.stream().anyMatch(session -> session.timing().hasTwin());
        return isSameSession(line, users)
                || ((acceptsLikely || !hasTwin) && isProven(line, users, isSameBng))
                || (acceptsLikely && isLikely(line, users, isSameBng));
    }

    /**
     * True if nothing in a login of feature level 2 could prove its line. The lease of an equal request may then have a
     * random identity, which a node with a lagging replica cannot find, so the login may take a new one.
     */
    boolean isAnonymous() {
        AccessLine line = login.line();
        return login.featureLevel() >= FeatureLevel.LEVEL_2
                && login.login() == 0
                && login.sessionId().isEmpty()
                && line.mac() == 0
                && line.agentCircuit() == 0
                && line.imsi() == 0;
    }

    /**
     * True if the match depends on the name having no other lease. A leader sees only its own pools of a group, so a node
     * that sees further leases of the name would never offer this lease's identity.
     */
    boolean needsUnsharedName(AllocationRow lease, boolean acceptsLikely) {
        return login.featureLevel() >= FeatureLevel.LEVEL_2
                && !login.rejectsSecondLine()
                && new LineMatcher(login, attachment, true, liveness).occupancy(lease, acceptsLikely)
                        != LineOccupancy.SAME_LINE;
    }

    /**
     * True if the lease counts against the one-line policy. An overdue lease only keeps its address: a gateway that has lost
     * the Stop of its last session would otherwise lock the subscriber out for days.
     */
    public boolean isOtherLineOnline(AllocationRow lease) {
        boolean isOverdue = lease.usage().binding() != null && !lease.usage().isInUse(liveness.nowMillis());
        return !isOverdue && occupancy(lease, true) == LineOccupancy.OTHER_LINE;
    }

    /**
     * True if the lease's gateway id means the login's BNG. Several BNGs may have that id, such as the factory name
     * "MikroTik". From feature level 3 on, it means the one with the latest login.
     */
    private boolean isAttachedToLoginBng(AllocationRow lease, List<AccountingSession> users) {
        String gateway = lease.attachment().gateway();
        return login.bng().hasLabel(gateway)
                && (login.featureLevel() < FeatureLevel.LEVEL_3
                        || users.stream()
                                .filter(session ->
                                        isAtLoginBng(session) || session.bng().hasLabel(gateway))
                                .max(Comparator.comparingLong(AccountingSession::loginAtMillis)
                                        .thenComparing(session -> !isAtLoginBng(session)))
                                .filter(this::isAtLoginBng)
                                .isPresent());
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

    private boolean isSameSession(AccessLine line, List<AccountingSession> users) {
        AccessLine other = login.line();
        if (isOtherLine(line)) {
            return false;
        }
        if (login.login() == 0 && login.sessionId().isEmpty()) {
            // Nothing tells a retransmission of such a request from an equal request.
            return isEqualToWaitingLogins(line, users) && users.stream().allMatch(this::isAtLoginBng);
        }
        // A restarted BNG reuses session ids, and BNGs with factory settings look alike.
        boolean mayBeLine = agree(line.mac(), other.mac())
                || agree(line.agentCircuit(), other.agentCircuit())
                || !(differ(line.nasPort(), other.nasPort())
                        || differ(line.caller(), other.caller())
                        || differ(line.endpoint(), other.endpoint()));
        // A late duplicate of an earlier login supersedes nothing. Default circuit ids repeat across access nodes,
        // so all else must agree too, or the session must have sent a report since that login.
        boolean isSameCircuit = agree(line.agentCircuit(), other.agentCircuit())
                && line.hasSameDevice(other)
                && !differ(line.portId(), other.portId());
        return mayBeLine
                && users.stream()
                        .anyMatch(session -> session.isUser()
                                && session.isAt(login.bng())
                                && (!isSuperseded(session, users)
                                        || (isSameCircuit
                                                && (line.isSameButForRemoteId(other)
                                                        || hasReportedSinceAllLogins(session, users))))
                                && (login.sessionId().isEmpty()
                                        ? session.login() == login.login()
                                        : session.id().equals(login.sessionId())));
    }

    /**
     * True if the lease belongs to another login than the session's: a later one, or any if only a stray report has listed
     * the session. The BNG may have given the session's id to another line by now.
     */
    private static boolean isSuperseded(AccountingSession session, List<AccountingSession> users) {
        return users.stream()
                .anyMatch(other -> other.loginAtMillis() > session.loginAtMillis()
                        && !(other.isAt(session.bng())
                                && (other.id().isEmpty() || other.id().equals(session.id()))));
    }

    private static boolean hasReportedSinceAllLogins(AccountingSession session, List<AccountingSession> users) {
        return !session.isPending()
                && users.stream()
                        .allMatch(other ->
                                other.loginAtMillis() < session.timing().measuredAtMillis());
    }

    private boolean isProven(AccessLine line, List<AccountingSession> users, boolean isSameBng) {
        AccessLine other = login.line();
        if (isOtherLine(line)
                || differ(line.agentRemote(), other.agentRemote())
                || (isSameBng && differ(line.caller(), other.caller()))) {
            return false;
        }
        if (agree(line.agentCircuit(), other.agentCircuit())
                || (agree(line.imsi(), other.imsi()) && agree(line.bearer(), other.bearer()))) {
            return true;
        }
        return line.hasSameDevice(other)
                && (isSameBng
                        ? !differ(line.portId(), other.portId())
                        : !isNameShared
                                && mayHaveMoved(line, users)
                                && users.stream().allMatch(liveness::isAtSilentBng));
    }

    private boolean isLikely(AccessLine line, List<AccountingSession> users, boolean isSameBng) {
        AccessLine other = login.line();
        if (differ(line.agentCircuit(), other.agentCircuit())) {
            return false;
        }
        if (isEqualToWaitingLogins(line, users)) {
            return true;
        }
        if (isOtherLine(line)) {
            return false;
        }
        if (line.hasSameDevice(other)) {
            // Under the one-line policy, further leases of the name are what earlier doubts have left of this line.
            boolean isOnlyLine = !isNameShared || login.rejectsSecondLine();
            return agree(line.agentCircuit(), other.agentCircuit())
                    || (!isSameBng
                            && isOnlyLine
                            && mayHaveMoved(line, users)
                            && !differ(line.agentRemote(), other.agentRemote()));
        }
        boolean isSamePort = (agree(line.nasPort(), other.nasPort())
                        || (agree(line.portId(), other.portId()) && agree(line.caller(), other.caller())))
                && users.stream().anyMatch(session -> session.isAt(login.bng()) && !isSuperseded(session, users))
                && !line.isContradictedBy(other)
                && !differ(line.endpoint(), other.endpoint());
        return isSamePort || (agree(line.imsi(), other.imsi()) && !differ(line.bearer(), other.bearer()));
    }

    /** False for another port of what may be the same BNG behind another proxy. */
    private boolean mayHaveMoved(AccessLine line, List<AccountingSession> users) {
        return !differ(line.portId(), login.line().portId())
                || !users.stream().allMatch(session -> session.isAt(login.bng()));
    }

    /** True if an attribute differs that is the same in all sessions of a line, at every BNG. */
    private boolean isOtherLine(AccessLine line) {
        AccessLine other = login.line();
        return line.hasOtherDevice(other)
                || differ(line.agentCircuit(), other.agentCircuit())
                || differ(line.imsi(), other.imsi());
    }

    private boolean isEqualToWaitingLogins(AccessLine line, List<AccountingSession> users) {
        return line.equals(login.line())
                && users.stream()
                        .allMatch(session -> session.isPending()
                                && !isOverdue(session)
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

    /** A report under another name may be the Start of the login, so an address that any session reports is not abandoned. */
    private boolean isAbandoned(AllocationRow lease, AccessLine line) {
        return !differ(line.agentCircuit(), login.line().agentCircuit())
                && liveSessions(lease).allMatch(this::isAbandonedLogin)
                && liveness.foreignSessions(lease).isEmpty();
    }

    private boolean isAbandonedLogin(AccountingSession session) {
        BngRow bng = liveness.bngs().apply(session.bng());
        boolean hasLostAccounting = bng != null && bng.reportedAtMillis() != 0 && bng.isSilent(liveness.nowMillis());
        return session.isPending() && isOverdue(session) && !hasLostAccounting;
    }

    private boolean isOverdue(AccountingSession pending) {
        return liveness.nowMillis() - pending.seenAtMillis() >= START_MILLIS_MAX;
    }
}
