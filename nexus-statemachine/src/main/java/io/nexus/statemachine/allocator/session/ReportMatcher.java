package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;
import static io.nexus.statemachine.model.UserNames.areRelated;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.Bng;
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
 * <p>The first {@link ReportRule} that applies decides. Those in brackets say no.
 *
 * <ol>
 *   <li>A lease that is not bound to a line yet: IMPORTED_SAME_LINE, (IMPORTED_OTHER_LINE).
 *   <li>The session: SAME_CLASS, (OTHER_NAME), SAME_SESSION_ID, (OTHER_ADDRESS), RELATED_SESSION.
 *   <li>The line: (OTHER_CIRCUIT), (OTHER_LINE), LINE_OF_OTHER_LEASE, SAME_LINE, ONLY_LEASE.
 *   <li>The reported address: SAME_NAME, ANONYMOUS_LOGIN, STANDBY_TAKEOVER.
 *   <li>(NO_PROOF).
 * </ol>
 */
public class ReportMatcher {
    private static final List<ReportRule> ORDER = List.of(ReportRule.values());
    private static final long LOGIN_TO_START_MILLIS_MAX = 60_000;

    protected final SessionReport report;

    public ReportMatcher(SessionReport report) {
        this.report = report;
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

        boolean isNamed() {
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
        List<AccountingSession> own = filter(lease.usage().sessions(), session -> session.state() != State.FOREIGN);
        AccessLine line = binding.line();
        boolean ignoresRemoteId = hasOnlyNewRemoteId(line, own)
                || (differsOnlyInRemoteId(line) && reference.isNamed() && gotAddressFrom(lease, line, own));
        AccessLine other = ignoresRemoteId ? line : report.line();
        String holder = lease.holder().subscriber();
        boolean isNamed = reference.isNamed();
        boolean isSameName = holder.equals(report.subscriber());
        boolean isResolved = report.is(Flag.RESOLVED);
        boolean isContradicted = line.isContradictedBy(other);
        boolean isAtBng = own.isEmpty()
                ? report.bng().hasLabel(lease.attachment().gateway())
                : any(own, session -> session.isAt(report.bng())) || (isNamed && wasTakenForEnded(lease, line));
        for (ReportRule rule : ORDER) {
            boolean applies = switch (rule) {
                case SAME_CLASS -> report.login() != 0 && any(own, session -> session.login() == report.login());
                case OTHER_NAME -> !isNamed && !isSameName && !isLinkOf(own);
                case SAME_SESSION_ID ->
                    !report.sessionId().isEmpty()
                            && any(own, this::isSameSession)
                            && (isNamed ? !isFromOtherDevice(line) : !isContradicted);
                case OTHER_ADDRESS -> reference == Reference.REPLACED;
                // The links of a bundle come over different lines.
                case RELATED_SESSION -> (any(own, this::isRelative) && (isNamed || !isContradicted)) || isLinkOf(own);
                case OTHER_CIRCUIT -> AccessLine.differ(line.agentCircuit(), other.agentCircuit());
                case OTHER_LINE -> isContradicted;
                case LINE_OF_OTHER_LEASE ->
                    !isNamed && isResolved && line.equals(other) && (isAtBng || mayBeAtStandby(line));
                case SAME_LINE ->
                    isAtBng && line.isConfirmedBy(other) && (beganDuring(lease) || !mayBeOfOtherUser(lease));
                case ONLY_LEASE ->
                    isAtBng
                            && reference == Reference.ONLY_LEASE
                            && (line.isUnknown() || (other.isUnknown() && !isResolved));
                case SAME_NAME -> isNamed && isAtBng && areRelated(holder, report.subscriber());
                case ANONYMOUS_LOGIN -> isNamed && isAtBng && line.isUnknown() && startsAnonymousLogin(own);
                case STANDBY_TAKEOVER ->
                    isNamed && isSameName && (own.isEmpty() || line.hasSameDevice(other) || any(own, this::hasSameId));
                // The caller decides the first of these, and this method decides the others above and below.
                case OTHER_LINE_AFTER_LOSS, IMPORTED_SAME_LINE, IMPORTED_OTHER_LINE, NO_PROOF -> false;
            };
            if (applies) {
                return rule;
            }
        }
        return ReportRule.NO_PROOF;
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
     * share all other attributes: a VPN gateway may send the Calling-Station-Id {@code pptpd} for everyone. A RADIUS server may
     * replace a login's name, so the name shows nothing before the first report, or while a login without a session id waits,
     * unless the session began long after that login.
     * A report without a session id may come from the open session under a new name.
     */
    public boolean mayBeOfOtherUser(AllocationRow lease) {
        String holder = lease.holder().subscriber();
        AccessLine line = lease.usage().lines().get(0);
        ReportTiming timing = Objects.requireNonNull(report.timing());
        AccessLine other = report.line();
        if (report.sessionId().isEmpty()
                || areRelated(holder, report.subscriber())
                || line.hasSameDevice(other)
                || AccessLine.agree(line.agentCircuit(), other.agentCircuit())
                || AccessLine.agree(line.imsi(), other.imsi())) {
            return false;
        }
        List<AccountingSession> own = filter(lease.usage().sessions(), session -> session.state() != State.FOREIGN);
        String name = sentName(timing.names(), report.subscriber());
        boolean hasReported = any(own, session -> session.state() == State.OPEN);
        return (hasReported || any(own, AccountingSession::isPending))
                && !any(
                        own,
                        session -> mayFollow(session)
                                && (!hasReported || session.id().isEmpty()))
                && !any(own, session -> areRelated(sentName(session.timing().names(), holder), name));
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
    private boolean wasTakenForEnded(AllocationRow lease, AccessLine line) {
        return lease.usage().doubtSinceMillis() != 0
                && line.hasSameDevice(report.line())
                && report.bng().hasLabel(lease.attachment().gateway());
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

    private boolean hasSameId(AccountingSession session) {
        return !session.id().isEmpty() && session.id().equals(report.sessionId());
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

    /** True if the entry is the reporting session itself, or its login under the same id. */
    public boolean isSameSession(AccountingSession session) {
        if (!session.id().equals(report.sessionId())
                || !(session.bng().mayBe(report.bng())
                        || hasChangedNasAddress(session)
                        || hasChangedNasIdentifier(session))) {
            return false;
        }
        if (report.sessionId().isEmpty()) {
            return session.state() == State.OPEN;
        }
        return session.state() != State.FOREIGN;
    }

    /**
     * True if the session goes on with its Class at a BNG of the same name, whose address has changed with its route. A Stop
     * does not count, because it may come from a BNG whose standby has taken the session over.
     */
    protected boolean hasChangedNasAddress(AccountingSession session) {
        return goesOnWithClass(session)
                && session.bng().name().equals(report.bng().name());
    }

    /**
     * True if the session's BNG has kept its NAS address under a new name. A standby may share that address, so the packets must come
     * from it, or the session must go on with its Class.
     */
    protected boolean hasChangedNasIdentifier(AccountingSession session) {
        Bng before = session.bng();
        Bng now = report.bng();
        return now.hasAddress()
                && before.ipv4().equals(now.ipv4())
                && before.ipv6().equals(now.ipv6())
                && ((before.isSentFromNasAddress() && now.isSentFromNasAddress()) || goesOnWithClass(session));
    }

    private boolean goesOnWithClass(AccountingSession session) {
        return report.login() != 0 && session.login() == report.login() && !report.is(Flag.STOP);
    }

    /** True if the entry lists the reporting session as another line's. */
    public boolean isForeignEntry(AccountingSession session) {
        return session.state() == State.FOREIGN
                && session.id().equals(report.sessionId())
                && session.isAt(report.bng());
    }

    /** True for a link of a multilink bundle. */
    public boolean followsBundle() {
        return report.links() > 0;
    }

    /** True if the sessions include a link of the report's multilink bundle, whose addresses all links use, named or not. */
    public boolean isLinkOf(List<AccountingSession> sessions) {
        return followsBundle() && any(sessions, session -> session.links() > 0 && isSibling(session));
    }

    /** True if the entry is the parent of the reporting session. */
    boolean isParent(AccountingSession session) {
        return !report.parentId().isEmpty()
                && session.state() != State.FOREIGN
                && session.id().equals(report.parentId())
                && session.bng().mayBe(report.bng());
    }

    /** True if the entry has the same parent or bundle as the reporting session. */
    boolean isSibling(AccountingSession session) {
        return !report.parentId().isEmpty()
                && session.state() != State.FOREIGN
                && session.related().equals(report.parentId())
                && session.bng().mayBe(report.bng());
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

    boolean isRelative(AccountingSession session) {
        boolean isChild = !report.sessionId().isEmpty()
                && session.related().equals(report.sessionId())
                && session.bng().mayBe(report.bng());
        return isChild || isParent(session) || isSibling(session);
    }
}
