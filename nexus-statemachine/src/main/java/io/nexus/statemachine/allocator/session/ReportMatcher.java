package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;
import static io.nexus.statemachine.model.UserNames.areRelated;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SentNames;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import java.util.Objects;

/**
 * Decides whether the session of an accounting report belongs to the line of a lease. Pure.
 *
 * <p>{@link #match} tries the strongest evidence first: the session, then the line, and last the reported address with the user name.
 *
 * <p>Without Class or a known session id, three cases are uncertain. First, several users may share a Calling-Station-Id, port or
 * tunnel endpoint. If Bob's packet has Ann's address, it is a conflict only if his session is older than her lease. Otherwise it
 * counts as her session under another name, because a RADIUS server may rewrite user names. Second, after a change of the remote
 * id, a packet matches only if it has the line's MAC address and its NAS-Port or IP address, because it may come from a similar
 * line behind another access node. Third, if lines at two BNGs have the same user name, MAC address and port, a packet with one
 * address may extend the other line's lease of the other address family, because the packets of a standby BNG look the same.
 */
public class ReportMatcher extends SessionMatcher {
    private static final long LOGIN_TO_START_MILLIS_MAX = 60_000;

    public ReportMatcher(SessionReport report) {
        super(report);
    }

    /** How the packet refers to a lease. */
    public enum Reference {
        /** It names the address. */
        NAMED,
        /** Its Class attribute names the address, and it names no other of the same kind. */
        TAGGED,
        /** It names no address of this kind, and the user name has no other lease in the pool. */
        ONLY_LEASE,
        /** It names no address of this kind. */
        UNNAMED,
        /** It names another address of the same kind, so the session does not use this one. */
        REPLACED;

        public boolean isNamed() {
            return this == NAMED || this == TAGGED;
        }
    }

    /**
     * Returns REPLACED for a lease that the packet does not name if its Class attribute names another of the same kind. A
     * link with a login of its own is an exception, because it uses the lease of its bundle.
     */
    public Reference refine(AllocationRow lease, Reference reference) {
        boolean isReplaced = report.is(Flag.HAS_TAGGED_LEASE)
                && (reference == Reference.UNNAMED || reference == Reference.ONLY_LEASE)
                && !any(lease.usage().sessions(), this::isRelative);
        return isReplaced ? Reference.REPLACED : reference;
    }

    /** Returns the rule that decides. */
    public ReportRule match(AllocationRow lease, Reference reference) {
        LeaseUsage.Binding binding = lease.usage().binding();
        if (binding == null) {
            return reference != Reference.REPLACED && UnboundLeases.matches(lease, report, reference)
                    ? ReportRule.IMPORTED_SAME_LINE
                    : ReportRule.IMPORTED_OTHER_LINE;
        }
        List<AccountingSession> own = ownSessions(lease);
        AccessLine line = binding.line();
        boolean ignoresRemoteId = hasOnlyNewRemoteId(line, own)
                || (differsOnlyInRemoteId(line) && reference.isNamed() && gotAddressFrom(lease, line, own));
        Comparison comparison = new Comparison(lease, reference, own, line, ignoresRemoteId ? line : report.line());
        ReportRule rule = matchSession(comparison);
        if (rule == ReportRule.NO_PROOF) {
            rule = matchLine(comparison);
        }
        return rule == ReportRule.NO_PROOF && reference.isNamed() ? matchNamedAddress(comparison) : rule;
    }

    /** A lease with its own sessions and its line, and the line that the report shows. */
    private record Comparison(
            AllocationRow lease,
            Reference reference,
            List<AccountingSession> own,
            AccessLine line,
            AccessLine reported) {}

    private ReportRule matchSession(Comparison with) {
        boolean isNamed = with.reference.isNamed();
        boolean isOtherLine = with.line.isContradictedBy(with.reported);
        if (report.login() != 0 && any(with.own, session -> session.login() == report.login())) {
            return ReportRule.SAME_CLASS;
        }
        if (!isNamed && !hasHoldersName(with.lease) && !isLinkOf(with.own)) {
            return ReportRule.OTHER_NAME;
        }
        // A BNG may reuse a session id. With the address as further evidence, only another device shows that.
        if (!report.sessionId().isEmpty()
                && any(with.own, this::isSameSession)
                && !(isNamed ? isFromOtherDevice(with.line) : isOtherLine)) {
            return ReportRule.SAME_SESSION_ID;
        }
        if (with.reference == Reference.REPLACED) {
            return ReportRule.OTHER_ADDRESS;
        }
        // The links of a bundle come over different lines.
        boolean isRelated = (any(with.own, this::isRelative) && (isNamed || !isOtherLine)) || isLinkOf(with.own);
        return isRelated ? ReportRule.RELATED_SESSION : ReportRule.NO_PROOF;
    }

    private ReportRule matchLine(Comparison with) {
        if (AccessLine.differ(with.line.agentCircuit(), with.reported.agentCircuit())) {
            return ReportRule.OTHER_CIRCUIT;
        }
        if (with.line.isContradictedBy(with.reported)) {
            return ReportRule.OTHER_LINE;
        }
        boolean isAtBng = isAtBngOfLease(with);
        boolean hasLineOfOtherLease = report.is(Flag.RESOLVED);
        if (!with.reference.isNamed()
                && hasLineOfOtherLease
                && with.line.equals(with.reported)
                && (isAtBng || mayBeAtStandby(with.line))) {
            return ReportRule.LINE_OF_OTHER_LEASE;
        }
        if (!isAtBng) {
            return ReportRule.NO_PROOF; // the lines of two BNGs may have equal attributes
        }
        if (with.line.isConfirmedBy(with.reported) && (beganDuring(with.lease) || !mayBeOfOtherUser(with.lease))) {
            return ReportRule.SAME_LINE;
        }
        boolean lacksLine = with.line.isUnknown() || (with.reported.isUnknown() && !hasLineOfOtherLease);
        return with.reference == Reference.ONLY_LEASE && lacksLine ? ReportRule.ONLY_LEASE : ReportRule.NO_PROOF;
    }

    /** Decides for a report that names the lease's address, and whose line neither confirms nor contradicts the lease's. */
    private ReportRule matchNamedAddress(Comparison with) {
        boolean isAtBng = isAtBngOfLease(with);
        if (isAtBng && areRelated(with.lease.holder().subscriber(), report.subscriber())) {
            return ReportRule.SAME_NAME;
        }
        if (isAtBng && with.line.isUnknown() && startsAnonymousLogin(with.own)) {
            return ReportRule.ANONYMOUS_LOGIN;
        }
        boolean mayContinueSession =
                with.own.isEmpty() || with.line.hasSameDevice(with.reported) || any(with.own, this::hasSameId);
        return hasHoldersName(with.lease) && mayContinueSession ? ReportRule.STANDBY_TAKEOVER : ReportRule.NO_PROOF;
    }

    private boolean isAtBngOfLease(Comparison with) {
        return with.own.isEmpty()
                ? report.bng().hasLabel(with.lease.attachment().gateway())
                : any(with.own, session -> session.isAt(report.bng()))
                        || wasTakenForEnded(with.lease, with.line, with.reference);
    }

    private boolean hasHoldersName(AllocationRow lease) {
        return lease.holder().subscriber().equals(report.subscriber());
    }

    private static List<AccountingSession> ownSessions(AllocationRow lease) {
        return filter(lease.usage().sessions(), session -> session.state() != State.FOREIGN);
    }

    /**
     * True if only the remote id differs, and the lease lists the session, or its BNG, NAS-Port and device. An ISP may change
     * the remote id during a connection, and a pool may miss the re-authentication that shows it.
     */
    public boolean hasOnlyNewRemoteId(AccessLine line, List<AccountingSession> own) {
        return differsOnlyInRemoteId(line)
                && any(
                        own,
                        session -> session.isAt(report.bng())
                                && (hasSameId(session) || (line.mac() != 0 && line.nasPort() != 0)));
    }

    /**
     * True if the session began during the lease and at its BNG, and only the remote id differs. Either the line's remote id has
     * changed, or the session belongs to a similar line behind another access node.
     */
    public boolean mayUseUnderOtherRemoteId(AllocationRow lease) {
        return any(lease.usage().lines(), this::differsOnlyInRemoteId)
                && any(lease.usage().sessions(), session -> session.isUser() && session.isAt(report.bng()))
                && beganDuring(lease);
    }

    /** A session keeps its MAC address and its SIM, so a difference shows a reused session id. */
    protected boolean isFromOtherDevice(AccessLine line) {
        return line.hasOtherDevice(report.line())
                || AccessLine.differ(line.imsi(), report.line().imsi());
    }

    protected boolean differsOnlyInRemoteId(AccessLine line) {
        return AccessLine.differ(line.agentRemote(), report.line().agentRemote())
                && line.agentCircuit() != 0
                && line.isSameButForRemoteId(report.line());
    }

    /**
     * True if a session that names the address began during the lease, on its device and at its BNG. An older session may have
     * the address from an earlier lease: two access nodes can have equal circuit ids, and their devices equal MAC addresses. A
     * line that the lease lists separately, because both lines were granted a static address, also remains another line.
     */
    private boolean gotAddressFrom(AllocationRow lease, AccessLine line, List<AccountingSession> own) {
        return line.hasSameDevice(report.line())
                && any(own, session -> session.isAt(report.bng()))
                && beganDuring(lease)
                && !lease.usage().lines().contains(report.line());
    }

    private boolean beganDuring(AllocationRow lease) {
        return report.beganAtMillis() + SessionTracker.CLOCK_SLACK_MILLIS >= lease.allocatedAtMillis();
    }

    /**
     * True if the lease's sessions report under another user name, and no MAC address, circuit id or IMSI agrees. Users can
     * share all other attributes: a VPN gateway may send the Calling-Station-Id {@code pptpd} for everyone.
     */
    public boolean mayBeOfOtherUser(AllocationRow lease) {
        String holder = lease.holder().subscriber();
        AccessLine line = lease.usage().lines().get(0);
        ReportTiming timing = Objects.requireNonNull(report.timing());
        AccessLine other = report.line();
        if (report.sessionId().isEmpty()) {
            return false; // the report may come from the open session under a new name
        }
        if (areRelated(holder, report.subscriber())
                || line.hasSameDevice(other)
                || AccessLine.agree(line.agentCircuit(), other.agentCircuit())
                || AccessLine.agree(line.imsi(), other.imsi())) {
            return false;
        }
        List<AccountingSession> own = ownSessions(lease);
        boolean hasReported = any(own, session -> session.state() == State.OPEN);
        if (!hasReported && !any(own, AccountingSession::isPending)) {
            return false; // the lease has no name to compare with
        }
        if (any(own, login -> mayFollow(login) && (!hasReported || login.id().isEmpty()))) {
            return false; // this may be the first report of that login, whose name a RADIUS server has replaced
        }
        String name = sentName(timing.names(), report.subscriber());
        return !any(own, session -> areRelated(sentName(session.timing().names(), holder), name));
    }

    /**
     * True if the report has the Class of a login that the lease does not list, and only the circuit, the port or the user name
     * suggests the holder. With only the name, another NAS-Port-Id is enough.
     */
    public final boolean mayBeOfSuccessor(AllocationRow lease) {
        ReportRule rule = match(lease, Reference.NAMED);
        if (rule == ReportRule.SAME_NAME) {
            return report.login() != 0
                    || any(
                            lease.usage().lines(),
                            line -> AccessLine.differ(
                                    line.portId(), report.line().portId()));
        }
        return rule == ReportRule.SAME_LINE
                && report.login() != 0
                && (report.subscriber().isEmpty() || !areRelated(lease.holder().subscriber(), report.subscriber()))
                && !any(
                        lease.usage().lines(),
                        line -> line.hasSameDevice(report.line())
                                || AccessLine.agree(line.imsi(), report.line().imsi()));
    }

    /** True if the entry is a login, and the reporting session did not begin long after it. */
    private boolean mayFollow(AccountingSession login) {
        return login.isPending() && report.beganAtMillis() <= login.seenAtMillis() + LOGIN_TO_START_MILLIS_MAX;
    }

    private static String sentName(SentNames names, String subscriber) {
        return names.userName().isEmpty() ? SentNames.octets(subscriber) : names.userName();
    }

    /** True if an inference has dropped this device's sessions at the lease's BNG, and left only those at a former one. */
    protected boolean wasTakenForEnded(AllocationRow lease, AccessLine line, Reference reference) {
        return lease.usage().doubtSinceMillis() != 0
                && line.hasSameDevice(report.line())
                && report.bng().hasLabel(lease.attachment().gateway());
    }

    /** True if a report without the address fits the lease only as a dropped session. It may then belong to another, ended lease as well. */
    public boolean mayBeOfSimilarDroppedSession(AllocationRow lease, Reference reference) {
        LeaseUsage.Binding binding = lease.usage().binding();
        return !reference.isNamed()
                && binding != null
                && wasTakenForEnded(lease, binding.line(), reference)
                && !any(ownSessions(lease), session -> session.isAt(report.bng()));
    }

    /** A standby BNG continues a session without a login. A login that this lease does not list is a clone's. */
    protected boolean mayBeAtStandby(AccessLine line) {
        boolean hasLogin = report.login() != 0 || report.is(Flag.HAS_LOGIN_AT_BNG);
        return line.mac() != 0 && !hasLogin;
    }

    /** True if the line's latest login came from the reporting BNG, which is then no standby. */
    public boolean isAtBngOfLatestLogin(List<AccountingSession> sessions) {
        return any(
                sessions,
                own -> own.loginAtMillis() != 0
                        && own.isAt(report.bng())
                        && all(sessions, other -> other.loginAtMillis() <= own.loginAtMillis()));
    }

    /**
     * True if the packet cannot just as well be about another line of the user name. Otherwise it keeps the lease alive, but
     * must not claim a login, because its Stop would then free the address of that other line.
     *
     * @param isPortShared without an address, the packet would single out another lease of the pool too
     */
    public boolean singlesOut(AccessLine line, Reference reference, boolean isPortShared) {
        AccessLine other = report.line();
        if ((reference != Reference.UNNAMED && reference != Reference.ONLY_LEASE)
                || line.hasSameDevice(other)
                || AccessLine.agree(line.agentCircuit(), other.agentCircuit())
                || report.login() != 0) {
            return true;
        }
        boolean differs = AccessLine.differ(line.nasPort(), other.nasPort())
                || AccessLine.differ(line.endpoint(), other.endpoint())
                || AccessLine.differ(line.bearer(), other.bearer());
        return !differs
                && !isPortShared
                && (reference == Reference.ONLY_LEASE
                        || AccessLine.agree(line.nasPort(), other.nasPort())
                        || AccessLine.agree(line.bearer(), other.bearer()));
    }

    /** The logins and BNGs of displaced lines do not count, because the lease is bound to the line whose Start is due. */
    private boolean startsAnonymousLogin(List<AccountingSession> sessions) {
        List<AccountingSession> own = filter(sessions, session -> !session.isDisplaced());
        return any(own, session -> session.isAt(report.bng()))
                && all(own, session -> session.isPending() && session.id().isEmpty() && mayHaveNumberOf(session))
                && any(
                        own,
                        session ->
                                report.beganAtMillis() + SessionTracker.CLOCK_SLACK_MILLIS >= session.seenAtMillis());
    }

    /** True unless the login and the report's Class both have a number. SAME_CLASS has found that those differ. */
    protected boolean mayHaveNumberOf(AccountingSession login) {
        return report.login() == 0 || login.login() == 0;
    }
}
