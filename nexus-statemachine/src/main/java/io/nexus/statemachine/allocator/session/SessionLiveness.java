package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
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
 *       live session would have reported twice in that time.
 *   <li>The deadline is longer ago than {@link ExpiryLimits#silenceMillis}, so that the addresses of a dead BNG return.
 * </ul>
 */
@Internal
public class SessionLiveness {
    public static final int REPORTS_PER_LEASE = 3;

    private static final ExpiryGuardRow UNLIMITED =
            new ExpiryGuardRow(new ExpiryLimits(ExpiryLimits.MILLIS_MAX, 0), 0, 0, 0);

    private final long nowMillis;
    private final ExpiryGuardRow guard;
    private final Function<Bng, @Nullable BngRow> bngs;

    /** @param bngs returns the pool's row for a BNG */
    public SessionLiveness(long nowMillis, ExpiryGuardRow guard, Function<Bng, @Nullable BngRow> bngs) {
        this.nowMillis = nowMillis;
        this.guard = guard;
        this.bngs = bngs;
    }

    /** Creates the estimate of a node, which knows the BNG rows but not the leader's limits. */
    public SessionLiveness(long nowMillis, Function<Bng, @Nullable BngRow> bngs) {
        this(nowMillis, UNLIMITED, bngs);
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
        boolean isOverLimit =
                nowMillis - session.expiresAtMillis() >= guard.limits().silenceMillis()
                        && nowMillis - guard.outageEndedMillis() >= leaseMillis;
        return !isOverLimit && (bng == null || !hasMissedReports(session, bng, leaseMillis));
    }

    private static boolean hasMissedReports(AccountingSession session, BngRow bng, long leaseMillis) {
        BngRow.Heard heard = bng.heard();
        // A service extends its parent's deadline without a report of the parent.
        boolean isHeardUpToDeadline = heard.untilMillis() >= session.expiresAtMillis() - bng.expectedMillis() / 2;
        long heardMillis = heard.untilMillis() - Math.max(heard.sinceMillis(), session.seenAtMillis());
        return isHeardUpToDeadline
                && heardMillis >= evidenceMillis(Math.max(bng.expectedMillis(), leaseMillis / REPORTS_PER_LEASE));
    }

    /** How long a BNG must be heard before the silence of one session counts. */
    public static long evidenceMillis(long intervalMillis) {
        return 2 * intervalMillis + intervalMillis / 2;
    }

    /** True if the session's BNG has stopped reporting. */
    boolean isAtSilentBng(AccountingSession session) {
        BngRow bng = bngs.apply(session.bng());
        return bng == null ? session.hasLapsed(nowMillis) : bng.isSilent(nowMillis);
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
