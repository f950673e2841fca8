package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.allocator.session.SessionTracker;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;
import io.nexus.statemachine.command.SessionCommand.FindBngs;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionTiming;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Ends the sessions of a BNG that sent Accounting-On or Accounting-Off. Lives for one batch. */
final class BngRestartHandler {
    /** Bounds the size of a batch's change set, and how long other requests wait behind it. */
    private static final int UNITS_PER_BATCH = 1_024;

    private static final int BNGS_MAX = 256;

    /** A younger Event-Timestamp adds nothing to the restart time that the node has derived from the packet. */
    private static final long EVENT_AGE_MILLIS_MIN = 10_000;

    private final BatchTransaction transaction;
    private final BngReleaseHandler bngReleases;
    private final LeaseUsageWriter writer;
    private int visited;

    BngRestartHandler(BatchTransaction transaction, BngReleaseHandler bngReleases, LeaseUsageWriter writer) {
        this.transaction = transaction;
        this.bngReleases = bngReleases;
        this.writer = writer;
    }

    Outcome find(FindBngs command, @Nullable PoolState pool) {
        return pool == null
                ? Rejections.unknownPool(command.instance())
                : new Outcome.BngsFound(pool.bngs().findSimilar(command.like(), BNGS_MAX));
    }

    Outcome end(EndBngSessions command, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        int budget = Math.max(1, UNITS_PER_BATCH - visited);
        List<Long> units = command.isUnbound()
                ? pool.gatewayIds().unitsFrom(command.bng().name(), command.fromUnit(), budget)
                : pool.bngs().unitsFrom(command.bng(), command.fromUnit(), budget);
        visited += units.size();
        long ended = 0;
        for (long unit : units) {
            UnitState lease = transaction.unit(pool, unit);
            if (!bngReleases.applyCutoff(lease)) {
                ended += (command.isUnbound() ? endUnbound(lease, command) : endSessions(lease, command)) ? 1 : 0;
            }
        }
        return new Outcome.ReleasedPart(ended, units.size() < budget ? 0 : units.get(budget - 1) + 1);
    }

    private boolean endUnbound(UnitState lease, EndBngSessions command) {
        AllocationRow row = lease.row();
        boolean ends = row.usage().binding() == null
                && row.type() != AllocType.PERMANENT
                && isBeforeRestart(row.renewedAtMillis(), 0, command);
        if (ends) {
            writer.end(lease, EndReason.GATEWAY_RELEASED, infer(lease, command));
        }
        return ends;
    }

    private boolean endSessions(UnitState lease, EndBngSessions command) {
        Suspicion suspicion = infer(lease, command);
        SessionList sessions = transaction.sessions(lease);
        List<AccountingSession> ended = filter(
                sessions.takeByInference(session -> BngIndex.isIndexed(session)
                        && session.bng().equals(command.bng())
                        && isBeforeRestart(session, command)),
                session -> session.state() != State.FOREIGN);
        boolean endsOwnSession = !ended.isEmpty();
        if (endsOwnSession) { // the ended session confirms at which BNG the unrecorded ones were
            sessions.take(session -> session.state() == State.INHERITED
                    && session.isAt(command.bng())
                    && isBeforeRestart(session, command));
            if (suspicion != null) {
                sessions.take(session -> isLeftBehind(session, ended, lease.row()));
            }
        }
        writer.write(lease, sessions.toUsage(lease.row().usage().binding()));
        return endsOwnSession && writer.endIfUnused(lease, EndReason.GATEWAY_RELEASED, suspicion);
    }

    /** True for an overdue session or login at the line's former BNG, which would keep the address from the line itself. */
    private boolean isLeftBehind(AccountingSession session, List<AccountingSession> ended, AllocationRow lease) {
        // The session of the later login may have stopped, while another of the line went on.
        boolean hasMovedSince = lease.attachedAtMillis() > session.seenAtMillis()
                && ended.get(0).bng().hasLabel(lease.attachment().gateway());
        boolean isEarlier = session.isPending()
                ? hasMovedSince || any(ended, later -> later.loginAtMillis() > session.seenAtMillis())
                : session.timing().path() == SessionTiming.SUPERSEDED;
        return isEarlier && session.hasLapsed(transaction.clockMillis());
    }

    private boolean isBeforeRestart(AccountingSession session, EndBngSessions command) {
        return isBeforeRestart(session.seenAtMillis(), session.timing().clockOffsetMillis(), command);
    }

    /**
     * Compares a time with the restart. An Event-Timestamp of 15 minutes ago spares a session whose BNG had the right
     * time, but not one whose BNG was 15 minutes slow.
     */
    private boolean isBeforeRestart(long millis, long clockOffsetMillis, EndBngSessions command) {
        long now = transaction.clockMillis();
        long byTimestamp = new ReportTiming(0, command.eventMillis(), false).latestMillis(now, clockOffsetMillis);
        boolean isOld = now - byTimestamp >= EVENT_AGE_MILLIS_MIN;
        return millis < command.restartedAtMillis()
                && (!isOld || millis < byTimestamp - SessionTracker.CLOCK_SLACK_MILLIS);
    }

    private @Nullable Suspicion infer(UnitState lease, EndBngSessions command) {
        Suspicion suspicion =
                transaction.suspects().infer(Suspicion.Cause.RESTART, command.bng(), lease.pool(), lease.row());
        return suspicion != null && command.isDoubtful() ? suspicion.reserved() : suspicion;
    }
}
