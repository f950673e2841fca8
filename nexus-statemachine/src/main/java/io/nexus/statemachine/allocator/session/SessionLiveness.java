package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.ListingMark;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngPaths;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.Withholding;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a RADIUS session of one pool may still be up. A BNG is never told of a lease, so its sessions go on
 * when their reports do not get through. Pure.
 *
 * <p>A session lapses when its deadline has passed and one of these holds:
 *
 * <ul>
 *   <li>Interim-Updates of its BNG have arrived without an outage for 2.5 intervals since the session's last report. A
 *       live session would have reported twice in that time. The session must have reported on time once, and the
 *       other reports must have come by the <em>path</em> of its last one: the same node or RADIUS server.
 *   <li>The deadline is longer ago than {@link ExpiryLimits#silenceMillis}, and the BNG sends other accounting. A silent BNG
 *       keeps its sessions, unless the operator has set that limit.
 * </ul>
 *
 * <p>No session lapses while a node is out of touch, or for a lease time afterwards.
 *
 * <p>The other Interim-Updates must belong to the same pool, unless the BNG has at most 32 leases there; those for the other pools
 * of its credential then count too. A pool tracks up to 32 paths for each BNG. For example, with a lease time of an hour, the
 * sessions that ended during an outage of a day lapse 50 to 90 minutes after that outage.
 */
public class SessionLiveness {
    public static final int REPORTS_PER_LEASE = 3;

    /** A replica may lack a login this long before an unheard period begins. */
    private static final long LAG_MILLIS_MAX = 600_000;

    private final long nowMillis;
    private final ExpiryGuardRow guard;
    private final Function<Bng, @Nullable BngRow> bngs;

    /** @param bngs returns the pool's row for a BNG */
    public SessionLiveness(long nowMillis, ExpiryGuardRow guard, Function<Bng, @Nullable BngRow> bngs) {
        this.nowMillis = nowMillis;
        this.guard = guard;
        this.bngs = bngs;
    }

    public long nowMillis() {
        return nowMillis;
    }

    public boolean isLive(AccountingSession session) {
        if (!session.hasLapsed(nowMillis)) {
            return true;
        }
        if (session.state() == AccountingSession.State.INHERITED) {
            return false; // it stands for a lease of the API or of feature level 0, which keeps its deadline
        }
        BngRow bng = bngs.apply(session.bng());
        long leaseMillis = session.expiresAtMillis() - session.seenAtMillis();
        if (guard.limits().isSuspended()
                || (guard.resumedMillis() != 0 && nowMillis - guard.resumedMillis() < leaseMillis)) {
            return true;
        }
        boolean hasWaitedEnough = isOverLimit(session) && nowMillis - guard.outageEndedMillis() >= leaseMillis;
        return !hasWaitedEnough && (bng == null || !hasMissedReports(session, bng, leaseMillis));
    }

    /**
     * True if the session may be up although Nexus takes it for ended. A login may have lost all its reports. For a session
     * that has reported, a redial of its line removes the doubt.
     */
    protected boolean leavesDoubt(AccountingSession session) {
        return session.isPending()
                || session.state() == AccountingSession.State.OVERFLOW
                || (session.isReporting() && !session.timing().isSuperseded());
    }

    /** True if the entry is a repeated login of a session that stays listed, so that its lapse leaves no doubt. */
    protected boolean isRepeatedLogin(AccountingSession login, List<AccountingSession> remaining) {
        return login.isPending()
                && !login.id().isEmpty()
                && any(
                        remaining,
                        session -> session.isUser()
                                && session.id().equals(login.id())
                                && session.isAt(login.bng())
                                && session.login() == login.login());
    }

    /** True if the lease has dropped such a session, within the time for which an address stays suspect. */
    public boolean isInDoubt(LeaseUsage usage) {
        return remainingDoubtMillis(usage) > 0;
    }

    /** True if a command has dropped a lapsed session just before its lease was due to expire. */
    protected boolean hasDroppedSession(LeaseUsage usage) {
        return usage.binding() != null && isInDoubt(usage);
    }

    public long remainingDoubtMillis(LeaseUsage usage) {
        long since = usage.doubtSinceMillis();
        return since == 0 ? 0 : Math.max(0, silenceMillis() - (nowMillis - since));
    }

    long silenceMillis() {
        return guard.limits().silenceMillis();
    }

    /**
     * True if a session of the lease may be up without being listed. A node whose replica lacked the lease may have acknowledged
     * the Start in an {@linkplain ExpiryGuardRow unheard period}. The session has a lease time after that period to report again.
     */
    public boolean mayHaveMissedStart(AllocationRow lease, long leaseMillis) {
        return nowMillis - guard.unheardUntilMillis(nowMillis) < leaseMillis
                && (mayBeUnseen(lease.allocatedAtMillis())
                        || any(lease.usage().sessions(), session -> mayBeUnseen(session.loginAtMillis())));
    }

    /** Returns how much longer a session of the BNG needs to have had this time to report; at most 0 if it has had it. */
    public long millisUntilHeard(Bng bng, long leaseMillis) {
        BngRow row = bngs.apply(bng);
        return guard.limits().isSuspended() || (row != null && row.isSilent(nowMillis))
                ? leaseMillis
                : leaseMillis - (nowMillis - guard.resumedMillis());
    }

    /** True if the login's Start may have been missed, and the session has not yet had 1.5 intervals to report again. */
    boolean awaitsFirstUpdate(AccountingSession login) {
        long leaseMillis = login.expiresAtMillis() - login.seenAtMillis();
        return mayBeUnseen(login.seenAtMillis())
                && nowMillis - Math.max(login.seenAtMillis(), guard.outageEndedMillis()) < leaseMillis / 2;
    }

    /** True if a replica may have lacked a login of this time in the latest unheard period. */
    private boolean mayBeUnseen(long millis) {
        return guard.unheardSinceMillis() != 0
                && guard.unheardSinceMillis() - LAG_MILLIS_MAX <= millis
                && (millis < guard.unheardUntilMillis(nowMillis)
                        || guard.limits().isSuspended());
    }

    /** Returns when a doubt began that lasts until this time. */
    long doubtBeganMillis(long untilMillis) {
        return Math.max(1, Math.min(nowMillis, untilMillis - guard.limits().silenceMillis()));
    }

    /**
     * Backdates a doubt so that a later Stop withholds the address for no longer than this. The day of a {@link Withholding} runs from the
     * beginning of the doubt, but an Accounting-On calls for a shorter wait, and a wait that is over must not begin again.
     */
    protected long withWaitOf(long doubtSinceMillis, long waitMillis) {
        return doubtSinceMillis != 0 && silenceMillis() > Withholding.DAY_MILLIS
                ? Math.max(1, Math.min(doubtSinceMillis, nowMillis + waitMillis - Withholding.DAY_MILLIS))
                : doubtSinceMillis;
    }

    public boolean isOverLimit(AccountingSession session) {
        BngRow bng = bngs.apply(session.bng());
        return nowMillis - session.expiresAtMillis() >= guard.limits().silenceMillis()
                && !(guard.limits().keepsSilentBngs() && bng != null && bng.isSilent(nowMillis));
    }

    /** Returns the view in which every recorded session of a lease may be up, whatever Nexus has inferred. */
    public SessionLiveness withoutInference() {
        return new SessionLiveness(nowMillis, guard, bngs) {
            @Override
            public boolean isLive(AccountingSession session) {
                return true;
            }
        };
    }

    /** Returns the view in which no Start has been missed. */
    SessionLiveness withoutMissedStarts() {
        return new SessionLiveness(nowMillis, guard, bngs) {
            @Override
            boolean awaitsFirstUpdate(AccountingSession login) {
                return false;
            }
        };
    }

    private boolean hasMissedReports(AccountingSession session, BngRow bng, long leaseMillis) {
        BngRow.Heard heard = bng.heard();
        // A service extends its parent's deadline without a report of the parent.
        boolean isHeardUpToDeadline = heard.untilMillis() >= session.expiresAtMillis() - bng.expectedMillis() / 2;
        long heardMillis = heard.untilMillis() - Math.max(heard.sinceMillis(), session.seenAtMillis());
        long needed = evidenceMillis(Math.max(bng.expectedMillis(), leaseMillis / REPORTS_PER_LEASE));
        return isHeardUpToDeadline && heardMillis >= needed && wasPathHeard(session, bng, needed);
    }

    /** True if the session's path has delivered reports for this long since its last one. A login has no path. */
    protected boolean wasPathHeard(AccountingSession session, BngRow bng, long millis) {
        if (!session.isReporting() || session.timing().isSuperseded()) {
            return true;
        }
        BngPaths.Path path = bng.paths().find(session.timing().path());
        return path != null && path.untilMillis() - Math.max(path.sinceMillis(), session.seenAtMillis()) >= millis;
    }

    /** How long a BNG must be heard before the silence of one session counts. */
    public static long evidenceMillis(long intervalMillis) {
        return 2 * intervalMillis + intervalMillis / 2;
    }

    /**
     * True if the session has been silent for 1.5 intervals in which the cluster could take reports. No report is due from a
     * started session until it or its BNG has sent an Interim-Update.
     */
    boolean isReportOverdue(AccountingSession session) {
        BngRow bng = bngs.apply(session.bng());
        if (bng == null || guard.limits().isSuspended()) {
            return false;
        }
        // The holder's mark counts as a report, but its deadline says nothing about the interval.
        ListingMark mark = ListingMark.decode(session);
        boolean isListed = mark != null && mark.isOfHolder();
        boolean isDue = isListed || session.isPending() || session.timing().hasUpdated() || bng.observedMillis() > 0;
        long requested = isListed ? 0 : (session.expiresAtMillis() - session.seenAtMillis()) / REPORTS_PER_LEASE;
        long interval = Math.max(
                Math.max(requested, bng.expectedMillis()), session.timing().intervalMillis());
        long since = Math.max(session.seenAtMillis(), Math.max(guard.resumedMillis(), guard.outageEndedMillis()));
        return isDue && nowMillis - since > interval + interval / 2;
    }

    /** True if the session's BNG has stopped reporting, or counts as failed because its subscribers have moved to other BNGs. */
    boolean isAtSilentBng(AccountingSession session) {
        BngRow bng = bngs.apply(session.bng());
        return bng == null
                ? session.hasLapsed(nowMillis)
                : bng.isSilent(nowMillis) || bng.failover().hasFailed();
    }

    /** True if the session's BNG has reported once, and has stopped. */
    boolean hasLostAccounting(AccountingSession session) {
        BngRow bng = bngs.apply(session.bng());
        return bng != null && bng.reportedAtMillis() != 0 && bng.isSilent(nowMillis);
    }

    /** Returns the lease's live entries that are not foreign. */
    public List<AccountingSession> ownSessions(AllocationRow lease) {
        return filter(
                lease.usage().sessions(),
                session -> session.state() != AccountingSession.State.FOREIGN && isLive(session));
    }

    /** True if a session of the lease's line may still use the address. */
    public boolean isInUse(AllocationRow lease) {
        return lease.usage().isInUse(this::isLive);
    }

    /**
     * Returns the live sessions of other lines that report the lease's address, as foreign entries. After a takeover, these
     * include a session at another BNG than the lease's, because a release of the lease's BNG does not end it.
     */
    public List<AccountingSession> foreignSessions(AllocationRow lease) {
        boolean wasTakenOver = lease.usage().hasDisplacedSession();
        List<AccountingSession> foreign = new ArrayList<>();
        for (AccountingSession session : lease.usage().sessions()) {
            boolean isElsewhere = wasTakenOver
                    && session.state() == AccountingSession.State.OPEN
                    && !session.bng().hasLabel(lease.attachment().gateway());
            if ((session.reportsFromOtherLine() || isElsewhere) && isLive(session)) {
                foreign.add(session.asForeign(lease.holder().subscriber()));
            }
        }
        return foreign;
    }
}
