package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a login may do, given the leases of its user name. Pure.
 *
 * <p>Each line of a user name holds its lease under an <em>identity</em> of its own: the name, with an IAID for every line
 * but the first. A node proposes the identity from a replica that may lag, so the engine checks it. The {@link LineMatcher}
 * compares the login with each lease, and then the first {@link LoginRule} that applies decides: REDIAL, ONE_LINE_POLICY,
 * WRONG_IDENTITY, UNUSED_LEASE, TOO_MANY_LINES, CHANGED_ADDRESS, FURTHER_LEASE, FIRST_LEASE.
 *
 * <p>The last three lead to an ordinary allocation, which refuses a static address that another lease has.
 *
 * <p>The one-line policy does not reject a request that may belong to an active session. After an Accounting-On, that includes the
 * request of a reconnecting line if it has no session id. To find a first line in the ISP's other pools, a node reads only its own
 * replica.
 *
 * <p>While another line's accounting contains a lease's address, the holder gets a new address when it reconnects, because a new
 * session on the old one would prolong the conflict. A running session that re-authenticates with its id keeps the address. So
 * does the holder of a static or permanent address, unless that allocation comes from a backup: the other line may then have got
 * the address rightfully, and the holder is refused.
 */
public class LoginRules {
    /** The most lines of one user name in one pool, for a login that reads them all. */
    public static final int LINES_MAX = 4_096;

    private static final List<LoginRule> ORDER = List.of(LoginRule.values());

    protected final LoginAttempt login;
    private final LineMatcher matcher;

    /**
     * A lease of the user name.
     *
     * @param isFixed the address is permanent or reserved, so another cannot replace it
     * @param isContested another allocator hands the address out, or lost writes are known to have given it to another holder
     * @param isOfOtherUser Nexus last granted the address to another subscriber, so only a report, which may be a replay, speaks for this one
     */
    public record Lease(
            AllocationRow row,
            Prefix address,
            boolean isFixed,
            boolean isContested,
            boolean isOfOtherUser,
            SessionLiveness liveness) {}

    /**
     * A lease, compared with the login.
     *
     * @param isWanted the address is the requested one; if any will do, no other line or allocator claims it
     */
    public record Compared(Lease lease, LineRule rule, boolean isWanted) {
        boolean fits() {
            return rule.isSameLine() && isWanted;
        }
    }

    /**
     * The result.
     *
     * @param reason the lease that explains it; null if the name has none
     * @param otherLines the number of other lines that are online
     */
    public record Decision(LoginRule rule, @Nullable Compared reason, int otherLines) {}

    public LoginRules(LineMatcher matcher) {
        this.login = matcher.login;
        this.matcher = matcher;
    }

    public final LineMatcher matcher() {
        return matcher;
    }

    /** A login reads only the related rows of a name with many lines, but the one-line policy has to see them all. */
    public boolean readsAllLines() {
        return login.rejectsSecondLine();
    }

    /** An address that the AAA server's reply names becomes the subscriber's static address. */
    public boolean reservesRequestedAddress() {
        return true;
    }

    /** A redial waits while the segment still recovers its leases. */
    public boolean awaitsRecovery() {
        return true;
    }

    /** Decides on a login under this identity, which requests a static address or, with null, any. */
    public final Decision decide(
            Identity holder, @Nullable Prefix requested, List<Lease> leases, boolean isNameShared) {
        List<Compared> own = new ArrayList<>();
        List<Compared> others = new ArrayList<>();
        int otherLines = 0;
        for (Lease lease : leases) {
            LineRule rule = matcher.match(lease.row, isNameShared, requested != null || lease.isFixed, lease.liveness);
            boolean isWanted = requested == null
                    ? !mustEvade(lease.row, lease.liveness) && !isLostAtRedial(lease, rule)
                    : requested.equals(lease.address);
            (lease.row.holder().equals(holder) ? own : others).add(new Compared(lease, rule, isWanted));
            otherLines += isOtherLineOnline(lease.row, isNameShared, lease.liveness) ? 1 : 0;
        }
        boolean isOwnLine = any(own, each -> each.rule.isSameLine());
        // A lagging node may pick a lease that an earlier doubt has left, although the session has a newer one.
        boolean isLeftover = isOwnLine && any(others, this::listsSession) && !any(own, this::listsSession);
        boolean isOwnUnusable = isLeftover || any(own, each -> each.rule.isOtherLine() || !each.isWanted);
        boolean hasOtherIdentity = any(others, each -> each.fits() && (requested != null || canNodeFind(each.lease)));
        for (LoginRule rule : ORDER) {
            boolean applies = switch (rule) {
                case REDIAL -> isOwnLine && !isOwnUnusable;
                case ONE_LINE_POLICY -> login.rejectsSecondLine() && otherLines > 0 && !hasOtherIdentity;
                case WRONG_IDENTITY -> isOwnUnusable || (hasOtherIdentity && own.isEmpty());
                case UNUSED_LEASE -> !own.isEmpty();
                case TOO_MANY_LINES -> otherLines >= LINES_MAX;
                case CHANGED_ADDRESS -> any(others, each -> each.rule.isSameLine() && !each.isWanted);
                case FURTHER_LEASE -> !others.isEmpty();
                case FIRST_LEASE -> false;
            };
            if (applies) {
                return new Decision(rule, closest(own.isEmpty() ? others : own), otherLines);
            }
        }
        return new Decision(LoginRule.FIRST_LEASE, null, 0);
    }

    /** Returns the line's own lease, or else the one that differs least from the login. */
    private static Compared closest(List<Compared> leases) {
        return Collections.max(
                leases,
                Comparator.comparing((Compared each) -> each.rule.isSameLine())
                        .thenComparing(Compared::isWanted)
                        .thenComparing(Compared::rule));
    }

    /** Only a running session keeps a contested address. Another allocator, for example, frees it when the session ends. */
    private boolean isLostAtRedial(Lease lease, LineRule rule) {
        return !lease.isFixed && (lease.isOfOtherUser || (lease.isContested && !reauthenticates(lease.row, rule)));
    }

    /** True if a login for any address must get another one. A running session has the address already, so a change would only end it. */
    public final boolean mustEvade(AllocationRow lease, SessionLiveness liveness) {
        return isDisputed(lease, liveness) && (login.sessionId().isEmpty() || !mayBeRunning(lease, liveness));
    }

    /**
     * True if the lease is the line's, and lists a running session that may be the login's own.
     */
    public boolean mayBeRunning(AllocationRow lease, SessionLiveness liveness) {
        return any(
                        lease.usage().sessions(),
                        session -> !session.isDisplaced() && mayContinue(session, lease.usage(), liveness.nowMillis()))
                && hasSameDeviceOrCircuit(lease.usage().lines().get(0))
                && matcher.match(lease, true, false, liveness).isSameLine();
    }

    /**
     * A login without a session id may belong to any session at its BNG that is within its lease time. One with the id of
     * an overdue session, or of a login whose age or remote id rules out a retransmission, continues it unless
     * another line sends updates.
     */
    private boolean mayContinue(AccountingSession session, LeaseUsage usage, long nowMillis) {
        if (session.state() == AccountingSession.State.OPEN && !session.hasLapsed(nowMillis)) {
            return login.sessionId().isEmpty() ? session.isAt(login.bng()) : hasOwnId(session);
        }
        boolean hasNewRemoteId = any(
                        usage.lines(),
                        line -> AccessLine.differ(
                                line.agentRemote(), login.line().agentRemote()))
                && !any(usage.sessions(), AccountingSession::reportsFromOtherLine);
        return hasOwnId(session)
                && (nowMillis - session.seenAtMillis() >= LineMatcher.START_MILLIS_MAX || hasNewRemoteId)
                && !any(
                        usage.sessions(),
                        other -> other.reportsFromOtherLine()
                                && other.timing().hasUpdated()
                                && !other.hasLapsed(nowMillis));
    }

    /** True if another line reports the address. */
    private static boolean isDisputed(AllocationRow lease, SessionLiveness liveness) {
        return lease.type() != AllocType.PERMANENT
                && any(lease.usage().sessions(), session -> session.reportsFromOtherLine() && liveness.isLive(session));
    }

    /**
     * True if the lease counts against the one-line policy. An overdue lease only keeps its address: a gateway that has lost
     * the Stop of its last session would otherwise lock the subscriber out for days.
     * For the same reason, the policy does not wait for a login whose Start may have been missed.
     */
    public final boolean isOtherLineOnline(AllocationRow lease, boolean isNameShared, SessionLiveness liveness) {
        boolean isOverdue = lease.usage().binding() != null
                && !lease.usage().isInUse(session -> !session.isMark() && !session.hasLapsed(liveness.nowMillis()));
        return !isOverdue
                && matcher.match(lease, isNameShared, true, liveness.withoutMissedStarts())
                        .isOtherLine();
    }

    /** True if the login authenticates a session of this lease again. */
    protected boolean listsSession(Compared compared) {
        return compared.fits()
                && any(
                        compared.lease.row.usage().sessions(),
                        session -> hasOwnId(session) && session.loginAtMillis() != 0);
    }

    /**
     * False if a node might never propose the identity of this lease of the line, so that the login may take a new one.
     * The lease of an anonymous login has a random identity. A node may also see further leases of the name in a pool
     * group, and then rejects a match that needs an unshared name.
     */
    protected boolean canNodeFind(Lease lease) {
        AccessLine line = login.line();
        boolean isAnonymous = login.login() == 0
                && login.sessionId().isEmpty()
                && line.mac() == 0
                && line.agentCircuit() == 0
                && line.imsi() == 0;
        return !isAnonymous
                && (login.rejectsSecondLine()
                        || matcher.match(lease.row, true, lease.isFixed, lease.liveness)
                                .isSameLine());
    }

    /** True if a leader that has suspended expiry takes the lease for the line's. A node does not know of the suspension. */
    public boolean isOwnWhileSuspended(AllocationRow lease, boolean isNameShared, SessionLiveness liveness) {
        return matcher.match(lease, isNameShared, false, liveness.withoutInference())
                .isSameLine();
    }

    /** Returns the line that the login's rollback restores, or null; see {@link LineMoves}. */
    public @Nullable AccessLine rollbackLine(AccessLine bound, SessionList sessions) {
        return LineMoves.rollbackLine(login, bound, sessions);
    }

    /** True if the login takes the lease from another line; see {@link DisplacedSessions}. */
    public boolean displaces(AllocationRow lease, SessionLiveness liveness) {
        LineRule rule = matcher.match(lease, true, true, liveness);
        return rule == LineRule.ABANDONED_LOGIN || rule == LineRule.NEWER_LOGIN;
    }

    /**
     * True if a login that shows no line leaves a lease in use bound to its line. At a gateway that sends only NAS-Port,
     * such a login is on port 0, and may reuse the id of a session on another port. The lease forgets that port, whose
     * next user would otherwise count as a likely redial.
     */
    public boolean keepsBoundLine(AccessLine bound, SessionList sessions) {
        return continuesSession(sessions) && !bound.equals(new AccessLine(0, 0, 0, 0, 0, bound.nasPort()));
    }

    /**
     * Orders the leases that the same report has extended last. A cloned MAC address makes a report extend the clone's lease
     * too, but only the line's own lease has its login.
     */
    public long preference(LeaseUsage usage) {
        long latest = 0;
        for (AccountingSession session : usage.sessions()) {
            latest = session.isUser() ? Math.max(latest, session.loginAtMillis()) : latest;
        }
        return latest;
    }

    /**
     * Decides how the login stands to a suspect address of its user name.
     *
     * @param isNameShared the name has a lease, another suspect address or a {@linkplain #isLaterHold later hold}
     */
    public final SuspectMatch matchOf(FormerRow suspect, boolean isNameShared, SessionLiveness liveness) {
        Suspicion suspicion = Objects.requireNonNull(suspect.suspicion());
        AllocationRow lease = suspicion.lease();
        LineRule rule = matcher.match(lease, isNameShared, false, liveness.withoutInference());
        if (suspicion.isFromRelease()) {
            // An operator may release a lease to move the line, so a new session returns only as it would after a Stop.
            boolean returns = rule == LineRule.SAME_SESSION_ID
                    || (rule.isSameLine() && suspect.isHeldOrQuarantined(liveness.nowMillis()));
            return returns ? SuspectMatch.OWN_LINE : SuspectMatch.POSSIBLY_OWN;
        }
        boolean isOnlyLine = !isNameShared && lease.holder().iaid() == 0;
        AccessLine line = lease.usage().lines().get(0);
        if (rule == LineRule.SAME_SESSION_ID
                && suspicion.cause() == Suspicion.Cause.RESTART
                && mayHaveReusedId(lease)) {
            return SuspectMatch.OTHER_LINE;
        }
        boolean isAlike = rule == LineRule.NO_PROOF
                && line.equals(login.line())
                && suspicion.bng().mayBe(login.bng());
        if (rule.isSameLine() || (isAlike && isOnlyLine && suspicion.cause().isStop())) {
            return SuspectMatch.OWN_LINE;
        }
        boolean hasSameId = (isOnlyLine && line.hasSameDevice(login.line()))
                || AccessLine.agree(line.agentCircuit(), login.line().agentCircuit());
        boolean isHeldForName = isOnlyLine
                && suspicion.cause() == Suspicion.Cause.STOP_WITHOUT_CLASS
                && suspect.isHeldOrQuarantined(liveness.nowMillis());
        if (suspicion.isFromUnprovenStop() && rule != LineRule.TWIN_DEVICES && (hasSameId || isHeldForName)) {
            return SuspectMatch.OWN_LINE; // the line has stopped, so it may have another port, BNG or router by now
        }
        if (rule == LineRule.UNUSED
                && suspicion.isOfClaims()
                && lease.usage().binding() != null
                && !lease.claims().has(claim -> claim.otherHolder() != null)
                && (hasSameId || (line.equals(login.line()) && (isOnlyLine || line.mac() != 0)))) {
            return SuspectMatch
                    .OWN_LINE; // the line has stopped, and only its earlier session on the API keeps the address
            // suspect
        }
        boolean isRelabelled = rule == LineRule.OTHER_PORT || rule == LineRule.OTHER_REMOTE_ID;
        return rule == LineRule.NO_PROOF
                        || suspicion.cause() == Suspicion.Cause.STOP_WITHOUT_CLASS
                        || (isRelabelled && hasSameId)
                        || (!isNameShared && mayBeLinkOf(lease))
                ? SuspectMatch.POSSIBLY_OWN
                : SuspectMatch.OTHER_LINE;
    }

    /** A lease is bound to the line of only one link of its bundle, and any link may be the first to return. */
    protected boolean mayBeLinkOf(AllocationRow lease) {
        return any(lease.usage().sessions(), session -> session.links() > 1 && session.isAt(login.bng()));
    }

    /** A restarted BNG numbers its sessions and NAS-Ports anew, so a session id alone proves no line on another NAS-Port-Id. */
    private boolean mayHaveReusedId(AllocationRow lease) {
        AccessLine line = lease.usage().lines().get(0);
        return AccessLine.differ(line.portId(), login.line().portId()) && !hasSameDeviceOrCircuit(line);
    }

    private boolean hasSameDeviceOrCircuit(AccessLine line) {
        return line.hasSameDevice(login.line())
                || AccessLine.agree(line.agentCircuit(), login.line().agentCircuit());
    }

    /**
     * True if the login authenticates a session of a suspect address again. That address is then its line's, and any lease of
     * the name counts as one of several.
     */
    public final boolean continuesSuspect(@Nullable Suspicion suspicion) {
        return suspicion != null && any(suspicion.lease().usage().sessions(), this::hasOwnId);
    }

    /**
     * True if the row holds an address for the user name, whose lease ended after that of the suspect address. The name may then
     * have two lines, and a redial more likely comes from the line that has stopped.
     */
    public static boolean isLaterHold(@Nullable UnitRow row, FormerRow suspect) {
        return row instanceof FormerRow hold
                && hold.kind().isForItsOwner()
                && hold.endedAtMillis() > suspect.endedAtMillis();
    }

    /** True if the login belongs to a running session of the lease, even one that Nexus knows only from its reports. */
    public final boolean reauthenticates(AllocationRow lease, LineRule rule) {
        return rule == LineRule.SAME_SESSION_ID
                || rule == LineRule.SAME_ADDRESS
                || (rule.isSameLine()
                        && any(
                                lease.usage().sessions(),
                                session -> hasOwnId(session) && session.timing().namesAddress()));
    }

    /**
     * Like {@link #reauthenticates}, for a lease whose BNG may have restarted unseen. An id alone then proves nothing if its session had a
     * login without this lease and never named the address. A named address proves nothing either: the session may have ended in the lost
     * writes, and a new login may name the address as a hint after another subscriber has got it.
     */
    public final boolean reauthenticatesAfterLostWrites(AllocationRow lease, LineRule rule) {
        List<AccountingSession> own = filter(lease.usage().sessions(), this::hasOwnId);
        boolean isStray = !own.isEmpty()
                && !hasSameDeviceOrCircuit(lease.usage().lines().get(0))
                && all(
                        own,
                        session -> session.login() != 0
                                && session.loginAtMillis() == 0
                                && !session.timing().namesAddress());
        return reauthenticates(lease, rule) && !login.isRenewal() && !mayHaveReusedId(lease) && !isStray;
    }

    protected final boolean continuesSession(SessionList sessions) {
        return sessions.has(session -> hasOwnId(session) && !session.isDisplaced());
    }

    private boolean hasOwnId(AccountingSession session) {
        return session.isUser()
                && !session.id().isEmpty()
                && session.id().equals(login.sessionId())
                && session.isAt(login.bng());
    }
}
