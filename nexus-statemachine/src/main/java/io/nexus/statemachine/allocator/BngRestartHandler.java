package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.allocator.session.SessionTracker;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;
import io.nexus.statemachine.command.SessionCommand.FindBngs;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionTiming;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.Suspicion;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Ends the sessions of a BNG that sent Accounting-On or Accounting-Off. Lives for one batch. */
final class BngRestartHandler {
    /** Bounds the size of a batch's change set, and how long other requests wait behind it. */
    private static final int UNITS_PER_BATCH = 1_024;

    /** A queued restart first ends this many leases, which show whether the BNG's sessions are older than the restart. */
    private static final int SAMPLE_UNITS = 4;

    /** Each login advances the queue, so that it finds an address in a full pool. */
    private static final int UNITS_PER_LOGIN = 2;

    private static final int BNGS_MAX = 256;

    /** A younger Event-Timestamp adds nothing to the restart time that the node has derived from the packet. */
    private static final long EVENT_AGE_MILLIS_MIN = 10_000;

    private final SegmentState state;
    private final BatchTransaction transaction;
    private final BngReleaseHandler bngReleases;
    private final LeaseUsageWriter writer;
    private int visited;

    BngRestartHandler(
            SegmentState state, BatchTransaction transaction, BngReleaseHandler bngReleases, LeaseUsageWriter writer) {
        this.state = state;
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
        return endNext(command, pool, Math.max(1, UNITS_PER_BATCH - visited));
    }

    Outcome queue(EndBngSessions part) {
        PoolState pool = state.pools.get(part.instance());
        if (pool == null || state.restarts.isFull()) {
            return end(part, pool);
        }
        long leases = part.isUnbound()
                ? pool.gatewayIds().count(part.bng().name())
                : pool.bngs().unitsOf(part.bng()).getLongCardinality();
        Outcome.ReleasedPart sample = endNext(part, pool, SAMPLE_UNITS);
        if (sample.nextUnit() == 0) {
            return sample;
        }
        state.restarts.add(remainder(part, sample.nextUnit(), part.isDoubtful()));
        return new Outcome.ReleasedPart(leases * sample.count() / SAMPLE_UNITS, 0);
    }

    /** A restart time that is ahead of the log would also end the sessions that start while the part is queued. */
    private EndBngSessions remainder(EndBngSessions part, long fromUnit, boolean isDoubtful) {
        return new EndBngSessions(
                part.instance(),
                part.bng(),
                part.isUnbound(),
                Math.min(part.restartedAtMillis(), transaction.clockMillis()),
                fromUnit,
                part.eventMillis(),
                isDoubtful);
    }

    Outcome continueQueued(int leasesMax) {
        int visitedMax = visited + Math.min(leasesMax, UNITS_PER_BATCH - visited);
        int before = visited;
        state.restarts.replaceAll(part -> continuePart(part, visitedMax));
        return visited > before ? Outcome.Accepted.CHANGED : Outcome.Accepted.UNCHANGED;
    }

    private @Nullable EndBngSessions continuePart(EndBngSessions part, int visitedMax) {
        PoolState pool = state.pools.get(part.instance());
        if (pool == null) {
            return null;
        }
        if (visited >= visitedMax || state.recovery.rejectionForPool(part.instance()) != null) {
            return part;
        }
        boolean isDoubtful = part.isDoubtful() || isDisproved(part, pool);
        if (isDoubtful && !part.isDoubtful() && transaction.suspects().doubtRestart(pool, part.bng())) {
            return part; // the addresses that the part has freed so far come first
        }
        long next = endQueued(part, part.fromUnit(), pool, visitedMax - visited);
        return next == 0 ? null : remainder(part, next, isDoubtful);
    }

    /** Makes a queued restart reserve its remaining addresses too. */
    void doubtQueued(ExpiryCommand.DoubtRestart doubt) {
        state.restarts.replaceAll(
                part -> part.instance() == doubt.instance() && part.bng().sharesAttributeWith(doubt.bng())
                        ? remainder(part, part.fromUnit(), true)
                        : part);
    }

    /** Ends the queued sessions of a command's subscriber and addresses. The many lines of a crowded name wait for their turn. */
    void applyQueued(Command command) {
        if (command instanceof SessionCommand.Report report) {
            applyQueued(report.instance(), report.report().subscriber(), report.named(), pool -> report.taggedUnit());
        }
        for (CommandScope scope : CommandScope.allOf(SessionCommand.Login.unwrap(command))) {
            Identity holder = scope.holder();
            applyQueued(
                    scope.instance(),
                    holder == null ? "" : holder.subscriber(),
                    Stream.ofNullable(scope.prefix()).toList(),
                    pool -> holder == null ? UnitBitmap.NONE : pool.reservedFor(holder, scope.mac()));
            if (command instanceof SessionCommand.Login) {
                int visitedMax = visited + UNITS_PER_LOGIN;
                state.restarts.replaceAll(
                        part -> part.instance() == scope.instance() ? continuePart(part, visitedMax) : part);
            }
        }
    }

    private void applyQueued(
            int instance, String subscriber, List<Prefix> addresses, ToLongFunction<PoolState> furtherUnit) {
        PoolState pool = state.pools.get(instance);
        List<EndBngSessions> parts =
                filter(state.restarts.parts(), part -> part.instance() == instance && !part.isUnbound());
        if (pool == null || parts.isEmpty() || state.recovery.rejectionForPool(instance) != null) {
            return;
        }
        Set<Long> units = new TreeSet<>(Set.of(furtherUnit.applyAsLong(pool)));
        addresses.forEach(address -> pool.plan().unit(address).ifPresent(units::add));
        if (!subscriber.isEmpty()) {
            transaction.subscribers().rowsLike(pool, subscriber, LineKeys::new).forEach(row -> units.add(row.unit()));
        }
        for (EndBngSessions part : parts) {
            for (long unit : units) {
                if (unit >= part.fromUnit()
                        && pool.bngs().unitsFrom(part.bng(), unit, 1).contains(unit)) {
                    endQueued(part, unit, pool, 1);
                }
            }
        }
    }

    /** Returns the next unit. A disproof protects only the leases that ended before it, so its time moves on with the queue. */
    private long endQueued(EndBngSessions part, long fromUnit, PoolState pool, int budget) {
        boolean isDisproved = isDisproved(part, pool);
        if (isDisproved) {
            transaction.guard().bngs(pool).disproved(part.bng(), transaction.clockMillis() + 1);
        }
        return endNext(remainder(part, fromUnit, part.isDoubtful() || isDisproved), pool, budget)
                .nextUnit();
    }

    private static boolean isDisproved(EndBngSessions part, PoolState pool) {
        BngRow row = pool.bngTable().get(part.bng());
        return row != null && row.paths().disprovedAtMillis() >= part.restartedAtMillis();
    }

    private Outcome.ReleasedPart endNext(EndBngSessions command, PoolState pool, int budget) {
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
