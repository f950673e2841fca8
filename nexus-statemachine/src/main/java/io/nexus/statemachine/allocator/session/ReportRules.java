package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.allocator.session.ReportMatcher.Reference;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.Objects;
import java.util.function.Function;

/**
 * Decides what a report may do to a lease that the {@link ReportMatcher} has compared it with. Pure.
 *
 * <p>A Stop without Class can follow a missed Start. For example, a line's IPv6 session starts while the IPv4 pool has no leader,
 * and its IPv4 session stops a minute later. The IPv4 lease knows of no other session, although the line still has the address. If
 * the lease dates from a period in which accounting may have been missed, or from the ten minutes before it, such a Stop up to one
 * lease time after that period keeps the address even from the other lines of the user name, and the history has a warning. Two
 * such periods count as one if they are less than {@code leases.silent_bng_max} apart.
 *
 * <p>For ten minutes after a session's first Stop, any further packet of that session counts as late, and creates no lease.
 */
public class ReportRules {
    protected final SessionReport report;
    private final ReportMatcher matcher;

    public ReportRules(ReportMatcher matcher) {
        this.report = matcher.report;
        this.matcher = matcher;
    }

    public final ReportMatcher matcher() {
        return matcher;
    }

    public SessionTimer timer(Function<ReportTiming, SessionTimer> create) {
        return create.apply(Objects.requireNonNull(report.timing()));
    }

    /** A report reads only the related rows of a name with many lines. */
    public boolean readsAllLines() {
        return false;
    }

    /** A reported address is kept from other lines even if no login could get it, as when it is reserved. */
    public boolean protectsUnavailableAddresses() {
        return true;
    }

    /**
     * True if the session may claim a login that waits in the lease. A session has one login in a pool, so a login that
     * waits in a second lease is the line's next one.
     */
    public boolean mayClaim(AccessLine line, Reference reference, boolean isPortShared, boolean hasOtherLease) {
        return !hasOtherLease && matcher.singlesOut(line, reference, isPortShared);
    }

    /** A first report that fits the waiting logins of two leases claims neither, because one is the line's next. */
    public boolean claimsInOneLease() {
        return true;
    }

    /**
     * True for a Stop that only a lease in another pool ties to this one. The session's login may have got no lease here,
     * so a waiting login may be the line's next one.
     */
    protected boolean isUntiedStop() {
        return report.is(Flag.STOP) && report.is(Flag.RESOLVED) && report.login() == 0;
    }

    /**
     * A session that has taken over a disputed address holds it without a line, because a foreign entry stores none. Its
     * next report supplies the line, so that a redial keeps the address.
     */
    public boolean revealsLine(Binding binding, SessionList sessions, Reference reference) {
        return binding.line().isUnknown()
                && reference == Reference.NAMED
                && !report.is(Flag.RESOLVED)
                && !report.sessionId().isEmpty()
                && sessions.has(AccountingSession::isUser)
                && !sessions.has(session ->
                        session.isUser() && (session.loginAtMillis() != 0 || !matcher.isSameSession(session)));
    }

    /** True if the report follows the Stop of its own session, and not that of an earlier one with the same id. */
    public boolean isLate(boolean hasIdStopped, boolean beganAfterStop) {
        return hasIdStopped && !beganAfterStop;
    }

    /** A report that keeps a lease under a stopped id may still be late, so it must claim no login in other pools. */
    public boolean mayBeLateElsewhere(boolean hasIdStopped) {
        return hasIdStopped;
    }

    /** A replayed report shows that its session was up when it was sent, not when it arrived. */
    public long lastKnownUpMillis(long sentAtMillis, long arrivedAtMillis) {
        return sentAtMillis;
    }

    /** A session that has reported on time stores the path of each report. */
    public boolean tracksPath() {
        return true;
    }

    /** A quiet segment may never evict a remembered Stop, so an Interim-Update disregards one that is due for eviction. */
    public boolean disregardsOldStop() {
        return !report.is(Flag.STOP) && Objects.requireNonNull(report.timing()).isUpdate();
    }

    /** The history shows the time in which a session reported an address without having its lease. */
    public boolean recordsUseWithoutLease() {
        return true;
    }

    /**
     * True if the report comes from a session of a lease that has ended by inference. Without the address or a known id,
     * the session must be older than that end, and have no other lease in the pool.
     */
    public final boolean isOfEndedLease(
            AllocationRow lease, long endedAtMillis, Reference reference, boolean hasOtherLease) {
        Reference refined = matcher.refine(lease, reference);
        ReportRule rule = matcher.match(lease, refined);
        boolean isOld = rule == ReportRule.SAME_CLASS
                || rule == ReportRule.SAME_SESSION_ID
                || report.beganAtMillis() + SessionTracker.CLOCK_SLACK_MILLIS < endedAtMillis;
        return rule.matches() && (refined.isNamed() || (refined != Reference.REPLACED && isOld && !hasOtherLease));
    }

    /**
     * True if a new session names the address of an ended lease, as in shadow mode, where no login announces it. It gets a lease of its
     * own if it follows an everyday Stop, or may be another user's on the same port.
     */
    public boolean isNextUser(Suspicion suspicion, long endedAtMillis, Reference reference, long sentAtMillis) {
        boolean isStart = !report.is(Flag.STOP)
                && !Objects.requireNonNull(report.timing()).isUpdate();
        boolean statesBeginning = isStart || report.beganAtMillis() + SessionTracker.CLOCK_SLACK_MILLIS < sentAtMillis;
        boolean beganLater =
                statesBeginning && report.beganAtMillis() + SessionTracker.CLOCK_SLACK_MILLIS >= endedAtMillis;
        if (reference != Reference.NAMED || report.subscriber().isEmpty()) {
            return false;
        }
        boolean followsStop = suspicion.cause().isStop() && (beganLater || !statesBeginning);
        return switch (matcher.match(suspicion.lease(), reference)) {
            case SAME_SESSION_ID -> followsStop && matcher.mayBeOfOtherUser(suspicion.lease());
            case SAME_LINE, SAME_NAME ->
                matcher.mayBeOfOtherUser(suspicion.lease())
                        ? followsStop || beganLater
                        : suspicion.isFromUnprovenStop() && beganLater;
            default -> false;
        };
    }

    /**
     * True if an unusually short gap between two reports counts as the BNG's interval, which new sessions are asked for.
     * Each session counts once, so that a chatty one cannot outvote the others.
     */
    public boolean countsShortGap(BngRow bng, boolean isFirstOfSession) {
        return isFirstOfSession || bng.observedMillis() == 0 || bng.leases() <= 2;
    }

    /**
     * Judges the Stop of a lease's last listed session. It is proof if it ends a whole connection, names the address and has Nexus'
     * Class. Without Class, the Start of another session of the line may have missed the lease.
     *
     * @param after the lease's usage without that session
     * @param leaseMillis the time within which a live session reports
     */
    public EndEvidence judgeStop(
            Reference reference, AllocationRow before, LeaseUsage after, SessionLiveness liveness, long leaseMillis) {
        boolean isProof = endsConnection(reference) && report.is(Flag.HAS_TAGGED_LEASE);
        if (liveness.isInDoubt(after)) {
            return isProof ? EndEvidence.EARLIER_DOUBT : EndEvidence.UNPROVEN_STOP_IN_DOUBT;
        } else if (isProof) {
            return EndEvidence.PROOF;
        } else if (liveness.mayHaveMissedStart(before, leaseMillis)) {
            return EndEvidence.STOP_AFTER_OUTAGE;
        }
        return endsConnection(reference) ? EndEvidence.STOP_WITHOUT_CLASS : EndEvidence.UNPROVEN_STOP;
    }

    /** False if the Stop may end only another address family, a service, or a link of a bundle whose size is unknown. */
    protected final boolean endsConnection(Reference reference) {
        return reference == Reference.NAMED && !report.is(Flag.SERVICE) && !mayBeSubSession();
    }

    /** True for a session with a parent, unless it is a link of a bundle of known size. */
    public final boolean mayBeSubSession() {
        return !report.parentId().isEmpty() && !report.parentId().equals(report.sessionId()) && report.links() == 0;
    }

    /**
     * True if a session with an unknown parent may claim a login. SR OS, for example, names a queue instance as every session's
     * parent, and that need not report. The session's Stop is no proof.
     */
    protected boolean claimsUnderUnknownParent(Reference reference) {
        return reference.isNamed() || report.is(Flag.RESOLVED);
    }

    /** After lost writes, even a very late report shows a forgotten session, and an unknown Class a forgotten login. */
    public boolean revealsLostWrites() {
        return true;
    }

    /** The time of a session's login exposes a delay that Acct-Delay-Time omits, as of a replay or a retransmission. */
    public boolean detectsHiddenDelays() {
        return true;
    }

    /** The history warns if a report shows that a line without an entry may go on using the address. */
    public boolean warnsOfUnlistedUse() {
        return true;
    }
}
