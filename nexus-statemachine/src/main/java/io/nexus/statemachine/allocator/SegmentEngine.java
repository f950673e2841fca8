package io.nexus.statemachine.allocator;

import io.nexus.crdt.Internal;
import io.nexus.crdt.Position;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.SeatCommand;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one segment: it decides which subscriber holds which address in the segment's pools. It passes
 * each command of a batch to a handler and returns the outcomes with the row updates.
 *
 * <p>All in-memory state (bitmaps, counters, deadlines and recent command ids) is derived from the rows, and
 * {@link #load} rebuilds it. The engine is single-threaded, except that any thread may call {@link #due} and
 * {@link #dedupWindowMillis}.
 */
public final class SegmentEngine implements Engine {
    private static final byte[] EVERYTHING = new byte[0];

    private final int segment;
    private final NavigableMap<Integer, PoolState> pools = new TreeMap<>();
    private final ExpiryIndex expiry = new ExpiryIndex();
    private final ExpiryGuard guard = new ExpiryGuard(pools, expiry);
    private final CrowdedNames crowds = new CrowdedNames(pools);
    private final RecentCommands recent = new RecentCommands();

    private final HistorySweeper sweeper = new HistorySweeper();
    private final RecoveryHandler recovery = new RecoveryHandler();
    private final Set<Integer> poolsWithCutoffs =
            ConcurrentHashMap.newKeySet(); // pool instances with pending BNG releases
    private final int releasedPerBatch;

    private volatile @Nullable Rows rows;
    private volatile boolean hasPools;
    private long clockMillis;

    /**
     * Creates an engine, which must be loaded before it applies a batch.
     *
     * @param segment the segment number, starting at 1
     */
    public SegmentEngine(int segment) {
        this(segment, BngReleaseHandler.ROWS_PER_BATCH);
    }

    /**
     * Creates an engine for tests.
     *
     * @param releasedPerBatch the most rows that BNG releases change in a batch; must be the same on every replica
     */
    SegmentEngine(int segment, int releasedPerBatch) {
        this.segment = segment;
        this.releasedPerBatch = releasedPerBatch;
    }

    /* --------------- loading --------------- */

    @Override
    public void load(Rows stored, @Nullable Position position) {
        Invariant.check(
                position == null || position.stream() == segment, "the rows do not belong to segment %d", segment);
        pools.clear();
        expiry.clear();
        guard.load(null);
        crowds.clear();
        recent.clear();
        sweeper.clear();
        recovery.clear();
        poolsWithCutoffs.clear();
        rows = stored;
        clockMillis = position == null ? 0 : position.clockMillis();
        // The scan is in key order: pools, then their counters, then their allocations, then the recent commands.
        stored.scan(EVERYTHING, this::loadRow);
        pools.values().forEach(PoolState::checkLoaded);
        hasPools = !pools.isEmpty();
    }

    private void loadRow(byte[] key, byte[] value) {
        switch (RowKeys.kind(key)) {
            case RowKeys.POOL -> {
                PoolRow row = PoolRow.decode(value);
                pools.put(row.entry().instance(), new PoolState(row.entry(), row.sealed()));
                setHistoryRetention(row.entry());
            }
            case RowKeys.COUNTERS -> poolOf(key).load(CountersRow.decode(value));
            case RowKeys.ALLOCATION -> loadUnit(poolOf(key), RowKeys.unit(key), UnitRow.decode(value));
            case RowKeys.RESERVATION ->
                poolOf(key).load(RowKeys.unit(key), ReservationRow.decode(value).claimant());
            case RowKeys.CUTOFFS -> {
                poolOf(key).gatewayIds().load(CutoffsRow.decode(value));
                poolsWithCutoffs.add(RowKeys.instance(key));
            }
            case RowKeys.HISTORY, RowKeys.PAST_RESERVATION, RowKeys.SEAT -> {} // no derived state
            case RowKeys.RECENT -> recent.add(RowKeys.seq(key), RecentRow.decode(value));
            case RowKeys.BNG -> poolOf(key).bngTable().load(BngRow.decode(value));
            case RowKeys.EXPIRY_GUARD -> guard.load(value);
            case RowKeys.RECOVERY -> recovery.load(value);
            case RowKeys.RESTORATION -> recovery.restoreProgress().load(poolOf(key), value);
            case RowKeys.BRANCHES -> BranchesRow.decode(value); // only validated; readers use this row
            default -> Invariant.check(false, "a row has unknown kind %d in segment %d", RowKeys.kind(key), segment);
        }
    }

    private void setHistoryRetention(PoolEntry pool) {
        sweeper.setRetention(pool.instance(), pool.spec().terms().historySeconds());
    }

    private PoolState poolOf(byte[] key) {
        int instance = RowKeys.instance(key);
        return Invariant.present(pools.get(instance), "a row refers to unknown pool instance %d", instance);
    }

    private void loadUnit(PoolState pool, long unit, UnitRow row) {
        if (row instanceof FormerRow former) {
            pool.load(unit, former);
            expiry.put(pool.instance(), unit, pool.isSealed() ? 0 : former.freeAtMillis());
        } else if (row instanceof AllocationRow allocation) {
            pool.load(unit, allocation);
            if (allocation.expiresAtMillis() != 0) {
                expiry.put(pool.instance(), unit, allocation.expiresAtMillis());
            }
        }
    }

    @Override
    public @Nullable Belief belief(int instance, long unit) {
        PoolState pool = pools.get(instance);
        if (pool != null && pool.isInside(unit)) {
            return pool.snapshot(unit);
        }
        var next = pool == null ? pools.ceilingEntry(instance) : pools.higherEntry(instance);
        return next == null ? null : next.getValue().snapshot(0);
    }

    /* --------------- accessors for tests --------------- */

    @Nullable
    PoolState pool(int instance) {
        return pools.get(instance);
    }

    ExpiryIndex expiry() {
        return expiry;
    }

    RecentCommands recent() {
        return recent;
    }

    /* --------------- applying commands --------------- */

    @Override
    public Applied apply(Batch batch, int incarnation, long seq) {
        Rows stored = Invariant.present(rows, "segment %d is not loaded", segment);
        long previousMillis = clockMillis;
        clockMillis = Math.max(clockMillis, batch.stampMillis());
        guard.advance(previousMillis, clockMillis);
        try (BatchTransaction transaction =
                new BatchTransaction(stored, expiry, guard, crowds, clockMillis, incarnation, seq)) {
            BatchDispatcher dispatcher = new BatchDispatcher(stored, transaction);
            List<Outcome> outcomes = new ArrayList<>(batch.commands().size());
            for (Envelope envelope : batch.commands()) {
                outcomes.add(dispatcher.apply(envelope.commandId(), envelope.command()));
                dispatcher.handOverDisputed();
            }
            return new Applied(clockMillis, outcomes, dispatcher.updates());
        }
    }

    /**
     * Keeps the addresses of these leases from other subscribers. Recovery calls this on its private copy of the rows;
     * no log entry does. The caller commits the updates as it does those of {@link #apply}.
     */
    public List<RowUpdate> hold(List<LeaseHold> leases, int incarnation, long seq) {
        Rows stored = Invariant.present(rows, "segment %d is not loaded", segment);
        try (BatchTransaction transaction =
                new BatchTransaction(stored, expiry, guard, crowds, clockMillis, incarnation, seq)) {
            for (LeaseHold lease : leases) {
                PoolState pool = pools.get(lease.instance());
                if (pool != null) {
                    lease.apply(transaction, pool);
                }
            }
            return transaction.updates();
        }
    }

    @Override
    public List<Command> due(long nowMillis, int limit) {
        ExpiryGuardRow guarded = guard.row();
        List<Command> due = new ArrayList<>(expiry.due(
                nowMillis, limit, guarded == null ? 0 : guarded.limits().silenceMillis()));
        if (guarded != null && guarded.graceEndsMillis() != 0 && guarded.graceEndsMillis() <= nowMillis) {
            due.add(new Command.Tick()); // any entry ends the grace period
        }
        due.addAll(sweeper.due(rows, nowMillis));
        poolsWithCutoffs.forEach(instance -> due.add(new Command.FinishRelease(instance)));
        return due;
    }

    @Override
    @Internal
    public List<Command> due(long nowMillis, int limit, ExpiryLimits limits) {
        ExpiryGuardRow guarded = guard.row();
        boolean isOutdated = hasPools && (guarded == null || !guarded.limits().equals(limits));
        return isOutdated ? List.of(new ExpiryCommand.SetLimits(limits)) : due(nowMillis, limit);
    }

    @Override
    public long dedupWindowMillis(long nowMillis) {
        return recent.windowMillis(nowMillis);
    }

    /** The handlers of one batch, and the dispatch of its commands to them. */
    private final class BatchDispatcher {
        private final BatchTransaction transaction;
        private final CommandDeduplicator deduplicator;
        private final AllocateHandler allocateHandler;
        private final RenewHandler renewHandler;
        private final ReleaseHandler releaseHandler;
        private final ReserveHandler reserveHandler;
        private final BngReleaseHandler bngReleases;
        private final SealHandler sealHandler;
        private final ShrinkHandler shrinkHandler;
        private final BindingTable bindings;
        private final PoolGroupBindingHandler bindingHandler;
        private final SegmentDeduplicator retryHandler;
        private final LoginHandler logins;
        private final ReportHandler.Context reports;
        private final BngRestartHandler restarts;

        BatchDispatcher(Rows stored, BatchTransaction transaction) {
            this.transaction = transaction;
            deduplicator = new CommandDeduplicator(stored, recent);
            bngReleases = new BngReleaseHandler(transaction, deduplicator, releasedPerBatch, poolsWithCutoffs);
            renewHandler = new RenewHandler(transaction, deduplicator);
            releaseHandler = new ReleaseHandler(transaction, deduplicator);
            allocateHandler = new AllocateHandler(transaction, deduplicator, bngReleases, renewHandler, releaseHandler);
            reserveHandler = new ReserveHandler(transaction);
            sealHandler = new SealHandler(transaction, deduplicator, bngReleases, expiry, recovery.restoreProgress());
            shrinkHandler = new ShrinkHandler(transaction, deduplicator, bngReleases, recovery.restoreProgress());
            bindings = new BindingTable(stored);
            bindingHandler = new PoolGroupBindingHandler(
                    pools, bindings, transaction, deduplicator, allocateHandler, renewHandler, releaseHandler);
            retryHandler = new SegmentDeduplicator(pools, transaction, deduplicator, recent.windowMillis(clockMillis));
            LeaseUsageWriter usages = new LeaseUsageWriter(transaction, deduplicator);
            logins = new LoginHandler(pools, transaction, bngReleases, usages);
            reports = new ReportHandler.Context(
                    transaction,
                    deduplicator,
                    bngReleases,
                    renewHandler,
                    usages,
                    new AddressReclaimer(transaction, allocateHandler),
                    recovery);
            restarts = new BngRestartHandler(transaction, bngReleases, usages);
        }

        Outcome apply(long commandId, Command proposed) {
            Command command = DedupCommand.unwrap(proposed);
            Command step = SessionCommand.Login.unwrap(command);
            if (command.requiredFeatureLevel() >= FeatureLevel.LEVEL_2) {
                guard.activate(transaction, command);
            }
            if (!poolsWithCutoffs.isEmpty()) { // first, so that no command sees a released allocation as live
                for (CommandScope scope : CommandScope.allOf(step)) {
                    bngReleases.applyCutoff(scope, pools.get(scope.instance()));
                }
                handOverDisputed();
            }
            Command checked = command instanceof Command.Foresee foresee ? foresee.wish() : step;
            Rejected recovering = recovery.rejection(checked, transaction, pools);
            if (recovering != null) {
                return recovering;
            }
            return proposed instanceof DedupCommand
                    ? retryHandler.apply(commandId, proposed, inner -> dispatch(commandId, inner))
                    : dispatch(commandId, command);
        }

        void handOverDisputed() {
            transaction.takeDisputed().forEach(reports.reclaimer()::handOver);
        }

        private Outcome dispatch(long commandId, Command command) {
            if (command instanceof Command.Allocate allocate) {
                return allocateHandler.allocate(commandId, allocate, pools.get(allocate.instance()));
            } else if (command instanceof Command.Foresee foresee) {
                return allocateHandler.dryRun(
                        foresee.wish(), pools.get(foresee.wish().instance()));
            } else if (command instanceof Command.Renew renew) {
                return renewHandler.renew(commandId, renew, pools.get(renew.instance()));
            } else if (command instanceof Command.Release release) {
                return releaseHandler.release(commandId, release, pools.get(release.instance()));
            } else if (command instanceof Command.Offer offer) {
                return allocateHandler.offer(commandId, offer, pools.get(offer.instance()));
            } else if (command instanceof Command.Confirm confirm) {
                return renewHandler.confirm(commandId, confirm, pools.get(confirm.instance()));
            } else if (command instanceof Command.Decline decline) {
                return releaseHandler.decline(commandId, decline, pools.get(decline.instance()));
            } else if (command instanceof Command.Expire expire) {
                return releaseHandler.expire(expire, pools.get(expire.instance()));
            } else if (command instanceof Command.Reserve reserve) {
                return reserveHandler.reserve(reserve, pools.get(reserve.instance()));
            } else if (command instanceof Command.Unreserve unreserve) {
                return reserveHandler.unreserve(unreserve, pools.get(unreserve.instance()));
            } else if (command instanceof Command.ForgetHistory forget) {
                return transaction.history().delete(forget, pools.get(forget.instance()));
            } else if (command instanceof Command.ReleaseGateway release) {
                return bngReleases.release(commandId, release, pools.get(release.instance()));
            } else if (command instanceof Command.FinishRelease finish) {
                return bngReleases.finish(finish, pools.get(finish.instance()));
            } else if (command instanceof SeatCommand seat) {
                return bindingHandler.apply(commandId, seat);
            } else if (command instanceof SessionCommand session) {
                return dispatchSession(commandId, session);
            } else if (command instanceof ExpiryCommand expiryCommand) {
                return guard.apply(expiryCommand);
            } else if (command instanceof DedupCommand.Pin pin) {
                return new Outcome.Pinned(pin.targets());
            } else if (command instanceof Command.Tick) {
                return Accepted.UNCHANGED;
            } else if (command instanceof Command.BeginIncarnation begin) {
                return recovery.begin(begin.incarnation());
            } else if (command instanceof Command.AdoptOrphans adopt) {
                return recovery.adopt(adopt, transaction, pools);
            } else if (command instanceof RestoreCommand restore) {
                return new RestoreHandler(recovery.restoreProgress(), transaction, reserveHandler, pools)
                        .apply(restore, this::openPool, old -> sealHandler.seal(commandId, old, pools.get(old)));
            } else if (command instanceof Command.OpenPool open) {
                return openPool(open.pool());
            } else if (command instanceof ShrinkPool shrink) {
                return shrinkHandler.apply(shrink, pools.get(shrink.instance()));
            } else if (command instanceof Command.SealPool seal) {
                return sealHandler.seal(commandId, seal.instance(), pools.get(seal.instance()));
            } else if (command instanceof Command.EndPool end) {
                return endPool(commandId, pools.get(end.instance()));
            }
            return Rejected.because(
                    Reason.INVARIANT_BROKEN,
                    "Command %s cannot be applied in segment %d.",
                    command.getClass().getSimpleName(),
                    segment);
        }

        private Outcome dispatchSession(long commandId, SessionCommand command) {
            if (command instanceof SessionCommand.Login login) {
                return logins.login(login, step -> dispatch(commandId, step));
            } else if (command instanceof SessionCommand.RollBackLogin rollback) {
                return logins.rollBack(rollback);
            } else if (command instanceof SessionCommand.Report report) {
                return ReportHandler.apply(reports, commandId, report, pools.get(report.instance()));
            }
            int instance = command instanceof SessionCommand.FindBngs find
                    ? find.instance()
                    : ((SessionCommand.EndBngSessions) command).instance();
            Rejected recovering = recovery.rejectionForPool(instance);
            if (recovering != null) {
                return recovering;
            }
            return command instanceof SessionCommand.FindBngs find
                    ? restarts.find(find, pools.get(instance))
                    : restarts.end((SessionCommand.EndBngSessions) command, pools.get(instance));
        }

        private Outcome openPool(PoolEntry entry) {
            PoolState existing = pools.get(entry.instance());
            boolean contradicts = existing != null
                    && existing.entry().revision() == entry.revision()
                    && !existing.entry().equals(entry)
                    && !existing.entry().equals(entry.shrunk());
            if (entry.segment() != segment || contradicts) {
                return Rejected.because(
                        Reason.INVARIANT_BROKEN,
                        "Pool instance %d of segment %d conflicts with the state of segment %d.",
                        entry.instance(),
                        entry.segment(),
                        segment);
            }
            if (existing != null) {
                return existing.isSealed() ? Rejections.sealed(existing) : updatePool(existing, entry);
            }
            PoolState pool;
            try {
                pool = new PoolState(entry, false);
            } catch (IllegalArgumentException e) { // the catalogue should have rejected this pool
                return Rejections.invalid("cidr", String.valueOf(e.getMessage()));
            }
            pools.put(entry.instance(), pool);
            hasPools = true;
            setHistoryRetention(entry);
            transaction.pools().put(pool, false, clockMillis);
            recovery.restoreProgress().onPoolOpened(pool);
            return Accepted.of(true, entry);
        }

        private Outcome endPool(long commandId, @Nullable PoolState pool) {
            if (pool == null || pool.isSealed()) {
                return Accepted.UNCHANGED;
            }
            shrinkHandler.endAllocations(pool);
            return pool.allocated() == 0
                    ? sealHandler.seal(commandId, pool.instance(), pool)
                    : Rejected.because(
                            Reason.OVERLOADED,
                            "Pool instance %d still has %s. Send the command again.",
                            pool.instance(),
                            Rejections.allocations(pool.allocated()));
        }

        private Outcome updatePool(PoolState pool, PoolEntry next) {
            if (pool.entry().revision() >= next.revision()) {
                return Accepted.of(false, pool.entry());
            }
            boolean leavesLru = pool.terms().policy() == AllocPolicy.LRU
                    && next.spec().terms().policy() != AllocPolicy.LRU;
            try {
                pool.update(next);
            } catch (IllegalArgumentException e) { // the catalogue should have rejected this pool
                return Rejections.invalid("cidr", String.valueOf(e.getMessage()));
            }
            setHistoryRetention(next);
            transaction.pools().put(pool, false, clockMillis);
            if (leavesLru) {
                transaction.trackHolds(pool, pool.holds().units());
            }
            shrinkHandler.clearRemovedRange(pool);
            return Accepted.of(true, next);
        }

        List<RowUpdate> updates() {
            bngReleases.removeCompletedPools(pools);
            List<RowUpdate> updates = transaction.updates();
            recovery.write(updates);
            guard.write(updates);
            updates.addAll(bindings.updates());
            if (!updates.isEmpty() || deduplicator.hasNewEntries()) {
                deduplicator.write(clockMillis, transaction.seq(), updates);
            }
            return updates;
        }
    }
}
