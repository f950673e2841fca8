package io.nexus.statemachine.allocator.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.index.BngIndex;
import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.lease.BngReleaseHandler;
import io.nexus.statemachine.allocator.session.LineMatcher;
import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.allocator.session.SessionRenewals;
import io.nexus.statemachine.allocator.session.SessionTracker;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandScope;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.QueuedRestart;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;
import io.nexus.statemachine.command.SessionCommand.FindBngs;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.Withholding;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;

/** Ends the sessions of a BNG that sent Accounting-On or Accounting-Off. Lives for one batch. */
public final class BngRestartHandler {
    /** Bounds the size of a batch's change set, and how long other requests wait behind it. */
    private static final int UNITS_PER_BATCH = 1_024;

    /** Each login ends this many queued leases, so that it finds an address in a full pool. */
    private static final int ENDS_PER_LOGIN = 2;

    /** Bounds that search, because the queue also passes the leases of sessions that began after the restart. */
    private static final int UNITS_PER_LOGIN = 64;

    private static final int BNGS_MAX = 256;

    /** A younger Event-Timestamp adds nothing to the restart time that the node has derived from the packet. */
    private static final long EVENT_AGE_MILLIS_MIN = 10_000;

    private final SegmentState state;
    private final BatchTransaction transaction;
    private final BngReleaseHandler bngReleases;
    private final LeaseUsageWriter writer;
    private int visited;
    private int endedLeases;

    public BngRestartHandler(
            SegmentState state, BatchTransaction transaction, BngReleaseHandler bngReleases, LeaseUsageWriter writer) {
        this.state = state;
        this.transaction = transaction;
        this.bngReleases = bngReleases;
        this.writer = writer;
    }

    /** A BNG also counts if it has no lease left, because its restart shortens the waits of the addresses that are withheld for it. */
    public Outcome find(FindBngs command, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        Stream<Bng> ofWithheld =
                pool.holds().bngsOfWithheld().filter(bng -> !bng.isOnApi() && bng.mayBeSenderOf(command.like()));
        return new Outcome.BngsFound(pool.bngs().findSimilar(command.like(), ofWithheld, BNGS_MAX));
    }

    public Outcome end(EndBngSessions command, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        return endNext(command, pool, Math.max(1, UNITS_PER_BATCH - visited), 0);
    }

    public Outcome queue(EndBngSessions part, int sampleLeases) {
        PoolState pool = state.pools.get(part.instance());
        if (pool == null || state.restarts.isFull()) {
            return end(part, pool);
        }
        long leases = part.isUnbound()
                ? pool.gatewayIds().count(part.bng().name())
                : pool.bngs().unitsOf(part.bng()).getLongCardinality();
        Outcome.ReleasedPart sample = endNext(part, pool, sampleLeases, 0);
        if (sample.nextUnit() == 0) {
            return sample;
        }
        state.restarts.add(new QueuedRestart(part, transaction.clockMillis(), false).from(sample.nextUnit(), false));
        return new Outcome.ReleasedPart(leases * sample.count() / sampleLeases, 0);
    }

    public Outcome continueQueued(int leasesMax) {
        int visitedMax = visited + Math.min(leasesMax, UNITS_PER_BATCH - visited);
        int before = visited;
        state.restarts.replaceAll(part -> continuePart(part, visitedMax));
        return visited > before ? Outcome.Accepted.CHANGED : Outcome.Accepted.UNCHANGED;
    }

    private @Nullable QueuedRestart continuePart(QueuedRestart part, int visitedMax) {
        EndBngSessions rest = part.rest();
        PoolState pool = state.pools.get(rest.instance());
        if (pool == null) {
            return null;
        }
        if (visited >= visitedMax || state.recovery.rejectionForPool(rest.instance()) != null) {
            return part;
        }
        if (part.isDisproved() && !rest.isDoubtful() && transaction.suspects().doubtRestart(pool, rest.bng())) {
            return part; // Reserve the freed addresses before ending more leases.
        }
        long next = endQueued(part, rest.fromUnit(), pool, visitedMax - visited);
        return next == 0 ? null : part.from(next, part.isDisproved());
    }

    /** Ends the queued sessions of a command's subscriber and addresses. The many lines of a crowded name wait for their turn. */
    public void applyQueued(Command command) {
        if (command instanceof SessionCommand.Report report) {
            applyQueued(report.instance(), report.report().subscriber(), report.named(), pool -> report.taggedUnit());
        }
        for (CommandScope scope : CommandScope.allOf(SessionCommand.Login.unwrap(command))) {
            Identity holder = scope.holder();
            applyQueued(
                    scope.instance(),
                    holder == null ? "" : holder.subscriber(),
                    Stream.ofNullable(scope.prefix()).toList(),
                    pool -> holder == null
                            ? UnitBitmap.NONE
                            : pool.reservedFor(holder, scope.mac(), transaction.rules()));
            if (command instanceof SessionCommand.Login) {
                makeRoom(scope.instance());
            }
        }
    }

    /** The parts that end leases without sessions come last, because most leases that they pass have new sessions. */
    private void makeRoom(int instance) {
        int visitedMax = visited + UNITS_PER_LOGIN;
        int endedMax = endedLeases + ENDS_PER_LOGIN;
        for (boolean isUnbound : List.of(false, true)) {
            state.restarts.replaceAll(
                    part -> part.rest().instance() == instance && part.rest().isUnbound() == isUnbound
                            ? continueUntil(part, endedMax, visitedMax)
                            : part);
        }
    }

    private @Nullable QueuedRestart continueUntil(QueuedRestart part, int endedMax, int visitedMax) {
        QueuedRestart left = part;
        for (int steps = visitedMax - visited; steps > 0 && left != null && endedLeases < endedMax; steps--) {
            left = continuePart(left, visited + 1);
        }
        return left;
    }

    private void applyQueued(
            int instance, String subscriber, List<Prefix> addresses, ToLongFunction<PoolState> furtherUnit) {
        PoolState pool = state.pools.get(instance);
        List<QueuedRestart> parts = filter(
                state.restarts.parts(),
                part -> part.rest().instance() == instance && !part.rest().isUnbound());
        if (pool == null || parts.isEmpty() || state.recovery.rejectionForPool(instance) != null) {
            return;
        }
        Set<Long> units = new TreeSet<>(Set.of(furtherUnit.applyAsLong(pool)));
        addresses.forEach(address -> pool.plan().unitContaining(address).ifPresent(units::add));
        if (!subscriber.isEmpty()) {
            transaction.subscribers().rowsLike(pool, subscriber, LineKeys::new).forEach(row -> units.add(row.unit()));
        }
        for (QueuedRestart part : parts) {
            for (long unit : units) {
                if (unit >= part.rest().fromUnit()
                        && pool.bngs().unitsFrom(part.rest().bng(), unit, 1).contains(unit)) {
                    endQueued(part, unit, pool, 1);
                }
            }
        }
    }

    /** Returns the next unit. A disproof protects only the leases that ended before it, so its time moves on with the queue. */
    private long endQueued(QueuedRestart part, long fromUnit, PoolState pool, int budget) {
        long now = transaction.clockMillis();
        if (part.isDisproved()) {
            transaction.guard().bngs(pool).disproved(part.rest().bng(), now + 1);
        }
        return endNext(
                        part.from(fromUnit, part.isDisproved()).rest(),
                        pool,
                        budget,
                        Math.max(0, now - part.queuedAtMillis()))
                .nextUnit();
    }

    private Outcome.ReleasedPart endNext(EndBngSessions command, PoolState pool, int budget, long queuedMillis) {
        List<Long> units = command.isUnbound()
                ? pool.gatewayIds().unitsFrom(command.bng().name(), command.fromUnit(), budget)
                : unitsFrom(pool, command, budget);
        visited += units.size();
        int before = endedLeases;
        for (long unit : units) {
            UnitState lease = transaction.unit(pool, unit);
            if (!lease.isAllocated()) {
                transaction.withholdings().onRestart(lease, command.restartedAtMillis());
            } else if (!bngReleases.applyCutoff(lease)) {
                Suspicion suspicion = infer(lease, command, queuedMillis);
                boolean hasEnded = command.isUnbound()
                        ? endUnbound(lease, command, suspicion)
                        : endSessions(lease, command, suspicion);
                endedLeases += hasEnded ? 1 : 0;
            }
        }
        return new Outcome.ReleasedPart(endedLeases - before, units.size() < budget ? 0 : units.get(budget - 1) + 1);
    }

    /** Returns the BNG's next leases, and the addresses that are withheld because their sessions at the BNG fell silent. */
    private static List<Long> unitsFrom(PoolState pool, EndBngSessions command, int budget) {
        Set<Long> units = new TreeSet<>(pool.bngs().unitsFrom(command.bng(), command.fromUnit(), budget));
        PeekableIntIterator withheld = pool.holds().withheldFor(command.bng()).getIntIterator();
        withheld.advanceIfNeeded((int) command.fromUnit());
        for (int left = budget; left > 0 && withheld.hasNext(); left--) {
            units.add(Integer.toUnsignedLong(withheld.next()));
        }
        return units.stream().limit(budget).toList();
    }

    private boolean endUnbound(UnitState lease, EndBngSessions command, @Nullable Suspicion suspicion) {
        AllocationRow row = lease.row();
        boolean ends = row.usage().binding() == null
                && row.type() != AllocType.PERMANENT
                && isBeforeRestart(row.renewedAtMillis(), 0, command);
        if (ends) {
            writer.end(lease, EndReason.GATEWAY_RELEASED, suspicion);
        }
        return ends;
    }

    private boolean endSessions(UnitState lease, EndBngSessions command, @Nullable Suspicion suspicion) {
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
                sessions.take(session -> isLeftBehind(session, ended, lease.row(), command));
                // An earlier doubt may concern a session at another BNG, so the rest of its day stays.
                long earlierMillis =
                        lease.row().usage().doubtSinceMillis() + Withholding.DAY_MILLIS - transaction.clockMillis();
                sessions.limitWait(Math.max(suspicion.answerMillis(), earlierMillis));
            }
        }
        writer.write(lease, sessions.toUsage(lease.row().usage().binding()));
        return endsOwnSession && writer.endIfUnused(lease, EndReason.GATEWAY_RELEASED, suspicion);
    }

    /** True for an overdue session or login at the line's former BNG, which would keep the address from the line itself. */
    private boolean isLeftBehind(
            AccountingSession session, List<AccountingSession> ended, AllocationRow lease, EndBngSessions command) {
        // The session of the later login may have stopped, while another of the line went on. A move after the
        // restart, or by sessions that were not up since, comes from a replayed report.
        boolean hasMovedSince = lease.attachedAtMillis() > session.seenAtMillis()
                && ((lease.attachedAtMillis() < command.restartedAtMillis()
                                && any(ended, later -> wasUpAfter(later, session)))
                        || !transaction.rules().sparesOvertakingLogins())
                && ended.get(0).bng().hasLabel(lease.attachment().gateway());
        boolean isEarlier = session.isPending()
                ? hasMovedSince || any(ended, later -> later.loginAtMillis() > session.seenAtMillis())
                : session.timing().isSuperseded()
                        || (hasMovedSince
                                && any(ended, AccountingSession::isReporting)
                                && session.state() == State.OPEN
                                && !session.isDisplaced())
                        || any(ended, later -> isLateStart(session, later));
        return isEarlier && session.hasLapsed(transaction.clockMillis());
    }

    /**
     * True if the lease knows the session only from a Start with the Class of a login that it did not serve, and the later
     * session has named the address beyond that Start's deadline. A standby BNG would repeat the later session's Class.
     */
    private static boolean isLateStart(AccountingSession session, AccountingSession later) {
        boolean hasOnlyStarted = session.state() == State.OPEN
                && session.loginAtMillis() == 0
                && !session.timing().hasUpdated();
        boolean isOfOtherLogin = session.login() != 0 && later.login() != 0 && session.login() != later.login();
        return hasOnlyStarted
                && isOfOtherLogin
                && later.timing().namesAddress()
                && session.hasLapsed(later.seenAtMillis());
    }

    private static boolean wasUpAfter(AccountingSession session, AccountingSession other) {
        return Math.max(session.loginAtMillis(), session.timing().measuredAtMillis()) > other.seenAtMillis();
    }

    private boolean isBeforeRestart(AccountingSession session, EndBngSessions command) {
        long seenAtMillis = transaction.rules().tracksRenewals() && SessionRenewals.isUnconfirmed(session)
                ? session.loginAtMillis()
                : session.seenAtMillis();
        // A session that a slow clock has dated may be newer than a restart that is replayed after the correction.
        long skippedMillis = transaction.rules().sparesOvertakingLogins()
                ? transaction.guard().clockSteps().skippedSince(seenAtMillis)
                : 0;
        return isBeforeRestart(seenAtMillis + skippedMillis, session.timing().clockOffsetMillis(), command)
                && !mayHaveOvertaken(session, command);
    }

    /** An Event-Timestamp in the future, as under a slow lease clock, hides how long the packet was under way. */
    private boolean mayHaveOvertaken(AccountingSession session, EndBngSessions command) {
        return transaction.rules().sparesOvertakingLogins()
                && command.eventMillis() > command.restartedAtMillis() + EVENT_AGE_MILLIS_MIN
                && session.loginAtMillis() > command.restartedAtMillis() - LineMatcher.START_MILLIS_MAX;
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

    private @Nullable Suspicion infer(UnitState lease, EndBngSessions command, long queuedMillis) {
        Suspicion suspicion =
                transaction.suspects().infer(Suspicion.Cause.RESTART, command.bng(), lease.pool(), lease.row());
        if (suspicion == null) {
            return null;
        }
        if (command.isDoubtful()) {
            suspicion = transaction.rules().withholdsWithoutProof()
                    ? suspicion.withheldFor(0, suspicion.withholdingMillis())
                    : suspicion.reserved();
        }
        return suspicion.queuedFor(queuedMillis);
    }
}
