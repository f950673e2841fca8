package io.nexus.statemachine.allocator;

import io.nexus.statemachine.allocator.lease.AllocateHandler;
import io.nexus.statemachine.allocator.lease.BlockHandler;
import io.nexus.statemachine.allocator.lease.BngReleaseHandler;
import io.nexus.statemachine.allocator.lease.PoolGroupBindingHandler;
import io.nexus.statemachine.allocator.lease.ReleaseHandler;
import io.nexus.statemachine.allocator.lease.RenewHandler;
import io.nexus.statemachine.allocator.lease.ReserveHandler;
import io.nexus.statemachine.allocator.lease.SealHandler;
import io.nexus.statemachine.allocator.lease.ShrinkHandler;
import io.nexus.statemachine.allocator.radius.AddressReclaimer;
import io.nexus.statemachine.allocator.radius.BngRestartHandler;
import io.nexus.statemachine.allocator.radius.FailoverHandler;
import io.nexus.statemachine.allocator.radius.LeaseUsageWriter;
import io.nexus.statemachine.allocator.radius.LoginHandler;
import io.nexus.statemachine.allocator.radius.ReportHandler;
import io.nexus.statemachine.allocator.radius.StaticHandler;
import io.nexus.statemachine.allocator.recovery.ClockOffsetHandler;
import io.nexus.statemachine.allocator.recovery.LearningHandler;
import io.nexus.statemachine.allocator.recovery.ReclaimHandler;
import io.nexus.statemachine.allocator.recovery.RecoveryHandler;
import io.nexus.statemachine.allocator.recovery.ReportEvidence;
import io.nexus.statemachine.allocator.recovery.RestoreHandler;
import io.nexus.statemachine.allocator.select.SuspectSelector;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.state.ApiCall;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.BindingTable;
import io.nexus.statemachine.allocator.state.CollisionUpdates;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.CommandScope;
import io.nexus.statemachine.allocator.state.ExpiryGuard;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.RecoveryProgress;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.RestartQueue;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.allocator.sync.SyncHandler;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.BlockCommand;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.DismissCollisions;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.FailoverCommand;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.QueuedRestart;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.ReleaseUnused;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the commands of one batch to their handlers, and opens, updates and ends pools. Every command takes these steps:
 *
 * <ol>
 *   <li>The first command of feature level 2 switches the {@link ExpiryGuard} on. Logs of earlier levels therefore replay
 *       unchanged.
 *   <li>Pending cutoffs are applied to the rows that the command concerns. A <em>cutoff</em> records the release of a whole
 *       BNG whose rows are not all rewritten yet. Without this step, a command could renew a released lease.
 *       The {@link RestartQueue} is applied likewise, so that a dead session keeps no login out.
 *   <li>During a recovery or a restore, a command that could take the address of a missing allocation is rejected.
 *   <li>A retry gets the outcome of its first attempt ({@link SegmentDeduplicator}), so it has no second effect.
 *   <li>The handler decides. A call of a BNG on the API then counts as a report of that BNG.
 *   <li>An address whose lease has ended while another line reports it goes to that line ({@link #handOverDisputed}),
 *       before the next command could allocate it.
 * </ol>
 */
final class BatchDispatcher {
    private final SegmentState state;
    private final NavigableMap<Integer, PoolState> pools;
    private final RecoveryProgress recovery;
    private final BatchTransaction transaction;
    private final CommandDeduplicator deduplicator;
    private final SuspectSelector suspectSelector;
    private final AllocateHandler allocateHandler;
    private final RenewHandler renewHandler;
    private final ReleaseHandler releaseHandler;
    private final ReserveHandler reserveHandler;
    private final BngReleaseHandler bngReleases;
    private final SealHandler sealHandler;
    private final ShrinkHandler shrinkHandler;
    private final BindingTable bindings;
    private final CollisionUpdates collisions;
    private final PoolGroupBindingHandler bindingHandler;
    private final SegmentDeduplicator retryHandler;
    private final LoginHandler logins;
    private final ReportHandler.Context reports;
    private final BngRestartHandler restarts;
    private final LearningHandler learning;
    private final SyncHandler sync;

    BatchDispatcher(
            SegmentState state,
            Rows stored,
            BatchTransaction transaction,
            int releasedPerBatch,
            RuleListener listener) {
        this.state = state;
        this.pools = state.pools;
        this.recovery = state.recovery;
        this.transaction = transaction;
        deduplicator = new CommandDeduplicator(stored, state.recent);
        bngReleases = new BngReleaseHandler(transaction, deduplicator, releasedPerBatch, state.poolsWithCutoffs);
        renewHandler = new RenewHandler(transaction, deduplicator);
        releaseHandler = new ReleaseHandler(transaction, deduplicator);
        suspectSelector = new SuspectSelector(transaction);
        allocateHandler = new AllocateHandler(
                transaction, suspectSelector, deduplicator, bngReleases, renewHandler, releaseHandler);
        reserveHandler = new ReserveHandler(transaction);
        sealHandler = new SealHandler(transaction, deduplicator, bngReleases, state.expiry, recovery.restoreProgress());
        shrinkHandler = new ShrinkHandler(transaction, deduplicator, bngReleases, recovery.restoreProgress());
        bindings = new BindingTable(stored);
        collisions = new CollisionUpdates(stored);
        bindingHandler = new PoolGroupBindingHandler(
                pools,
                bindings,
                transaction,
                suspectSelector,
                deduplicator,
                allocateHandler,
                renewHandler,
                releaseHandler);
        retryHandler = new SegmentDeduplicator(
                pools, transaction, deduplicator, state.recent.windowMillis(transaction.clockMillis()));
        LeaseUsageWriter usages = new LeaseUsageWriter(transaction, deduplicator);
        learning = new LearningHandler(state, transaction);
        sync = new SyncHandler(
                state, stored, learning, new SyncHandler.Context(transaction, deduplicator, bngReleases, renewHandler));
        logins = new LoginHandler(pools, transaction, suspectSelector, bngReleases, usages, learning, listener);
        reports = new ReportHandler.Context(
                transaction,
                deduplicator,
                bngReleases,
                renewHandler,
                usages,
                new AddressReclaimer(transaction, allocateHandler),
                recovery,
                learning,
                state.restarts,
                listener);
        restarts = new BngRestartHandler(state, transaction, bngReleases, usages);
    }

    /** Begins the batch, given the time of the one before. */
    void advance(long previousMillis) {
        learning.advance(previousMillis);
        sync.advance(previousMillis);
        handOverDisputed();
    }

    Outcome apply(long commandId, Command proposed) {
        Command command = DedupCommand.unwrap(proposed);
        Command step = SessionCommand.Login.unwrap(command);
        ClaimCommand.Call wrapper = ClaimCommand.Call.in(proposed);
        state.guard.activate(transaction, wrapper == null ? command : wrapper);
        if (state.needsBlockPause && !(command instanceof Command.BeginIncarnation)) { // whose entry has the old clock
            pools.values().forEach(pool -> recovery.pauseBlocks(pool, transaction));
            state.needsBlockPause = false;
        }
        if (!state.poolsWithCutoffs.isEmpty()) { // first, so that no command sees a released allocation as live
            for (CommandScope scope : CommandScope.allOf(step)) {
                bngReleases.applyCutoff(scope, pools.get(scope.instance()));
            }
            handOverDisputed();
        }
        if (!state.restarts.isEmpty()) {
            restarts.applyQueued(command);
            handOverDisputed();
        }
        Command checked = command instanceof Command.DryRun dryRun ? dryRun.allocate() : step;
        Rejected recovering = wrapper == null
                ? recovery.rejection(checked, transaction, pools)
                : recovery.rejectionForBng(checked, wrapper.caller().hasBngRole(), transaction, pools);
        if (recovering != null) {
            return recovering;
        }
        suspectSelector.beginCommand(checked instanceof Command.Allocate || LastResort.isIn(proposed));
        ClaimCommand.Caller caller = wrapper == null ? ClaimCommand.Caller.PLAIN : wrapper.caller();
        if (wrapper != null && command instanceof Command.ReleaseGateway release) {
            sync.onRelease(release, caller.tenant());
        }
        ApiCall call = transaction.rules().tracksClaims() && !(command instanceof SessionCommand)
                ? new ApiCall(proposed, (pool, gateway) -> sync.onRequest(pool, gateway, caller))
                : ApiCall.NONE;
        if (!state.poolsWithLosses.isEmpty()
                && call.tracksClaims()
                && (wrapper != null || command instanceof Command.Renew)) {
            CommandScope.allOf(command).stream()
                    .map(scope -> pools.get(scope.instance()))
                    .filter(Objects::nonNull)
                    .forEach(pool -> learning.renewals(pool).beforeCall());
        }
        transaction.setCall(call);
        Outcome outcome = retryHandler.apply(commandId, proposed, inner -> dispatch(commandId, command));
        transaction.setCall(ApiCall.NONE);
        ApiCall.Sender sender = call.sender();
        if (sender != null) {
            state.guard.called(sender.pool(), sender.bng(), 0);
            // A release with a gateway id does not state its caller's scope.
            boolean isRelease = command instanceof Command.Release || command instanceof Command.Decline;
            if (caller.recordsScope() && !isRelease && !sender.isInferred()) {
                state.guard.requestedBy(sender.pool(), sender.bng(), caller);
            }
            learning.renewals(sender.pool()).afterCall(sender);
            sync.gained().onCall(sender.pool(), sender.bng(), sender.synchronizes());
        }
        if (outcome instanceof Rejected refusal
                && refusal.reason() == Reason.SEGMENT_RECOVERING
                && !(command instanceof Command.DryRun)) {
            CommandScope.allOf(step).forEach(scope -> sync.gained().onRefusal(pools.get(scope.instance()), refusal));
        }
        return outcome;
    }

    void handOverDisputed() {
        transaction.takeDisputed().forEach(reports.reclaimer()::handOver);
    }

    private Outcome dispatch(long commandId, Command command) {
        if (command instanceof Command.Allocate allocate) {
            return allocateHandler.allocate(commandId, allocate, pools.get(allocate.instance()));
        } else if (command instanceof Command.DryRun dryRun) {
            return allocateHandler.dryRun(
                    dryRun.allocate(), pools.get(dryRun.allocate().instance()));
        } else if (command instanceof Command.Renew renew) {
            return renewHandler.renew(commandId, renew, pools.get(renew.instance()));
        } else if (command instanceof ImportAllocation imported) {
            return allocateHandler.importAllocation(
                    commandId, imported, pools.get(imported.step().instance()));
        } else if (command instanceof Reclaim reclaim) {
            return new ReclaimHandler(transaction, deduplicator, recovery, allocateHandler.forReports(), renewHandler)
                    .apply(commandId, reclaim, pools.get(reclaim.inUse().instance()));
        } else if (command instanceof ReleaseUnused unused) {
            return releaseHandler.releaseUnused(
                    commandId, unused, pools.get(unused.step().instance()));
        } else if (command instanceof Command.Release release) {
            return releaseHandler.release(commandId, release, pools.get(release.instance()));
        } else if (command instanceof Command.Offer offer) {
            return allocateHandler.offer(commandId, offer, pools.get(offer.instance()));
        } else if (command instanceof Command.Confirm confirm) {
            return renewHandler.confirm(commandId, confirm, pools.get(confirm.instance()));
        } else if (command instanceof Command.Decline decline) {
            return releaseHandler.decline(commandId, decline, pools.get(decline.instance()));
        } else if (command instanceof ClaimCommand.Disconnect disconnect) {
            return renewHandler.grants().disconnect(disconnect, pools.get(disconnect.instance()));
        } else if (command instanceof ClaimCommand.ReleaseDeclines release) {
            return releaseHandler.releaseDeclines(release, pools.get(release.instance()));
        } else if (command instanceof SyncCommand.OpenPoolAwaiting open) {
            return openPool(open.pool(), open.listers(), open.isAfterLoss());
        } else if (command instanceof SyncCommand call) {
            return sync.apply(commandId, call);
        } else if (command instanceof Command.Expire expire) {
            return releaseHandler.expire(expire, pools.get(expire.instance()));
        } else if (command instanceof Command.Reserve reserve) {
            return reserveHandler.reserve(reserve, null, pools.get(reserve.instance()));
        } else if (command instanceof StaticCommand change) {
            Rejected recovering = recovery.rejectionForPool(change.instance());
            return recovering != null
                    ? recovering
                    : new StaticHandler(transaction, reserveHandler, reports.writer())
                            .apply(commandId, change, pools.get(change.instance()));
        } else if (command instanceof Command.Unreserve unreserve) {
            return reserveHandler.unreserve(unreserve, pools.get(unreserve.instance()));
        } else if (command instanceof Command.ForgetHistory forget) {
            return transaction.history().delete(forget, pools.get(forget.instance()));
        } else if (command instanceof Command.ReleaseGateway release) {
            return bngReleases.release(commandId, release, pools.get(release.instance()));
        } else if (command instanceof Command.FinishRelease finish) {
            return bngReleases.finish(finish, pools.get(finish.instance()));
        } else if (command instanceof BindingCommand binding) {
            return bindingHandler.apply(commandId, binding);
        } else if (command instanceof SessionCommand session) {
            return dispatchSession(commandId, session);
        } else if (command instanceof FailoverCommand failover) {
            return new FailoverHandler(transaction).apply(failover, pools.get(failover.instance()));
        } else if (command instanceof DismissCollisions dismiss) {
            return collisions.dismiss(dismiss, pools.get(dismiss.instance()), transaction.notes());
        } else if (command instanceof BlockCommand block) {
            return new BlockHandler(transaction).apply(block, pools.get(block.instance()));
        } else if (command instanceof ExpiryCommand.QueueRestart queue) {
            Rejected recovering = recovery.rejectionForPool(queue.part().instance());
            return recovering != null ? recovering : restarts.queue(queue.part(), Math.max(1, queue.sampleLeases()));
        } else if (command instanceof ExpiryCommand.ContinueRestarts next) {
            return restarts.continueQueued(next.leasesMax());
        } else if (command instanceof ExpiryCommand.DoubtRestart doubt) {
            state.restarts.update(doubt.instance(), doubt.bng(), QueuedRestart::doubted);
            PoolState pool = pools.get(doubt.instance());
            return pool != null && transaction.suspects().doubtRestart(pool, doubt.bng())
                    ? Accepted.CHANGED
                    : Accepted.UNCHANGED;
        } else if (command instanceof ExpiryCommand.SetClockOffset offset) {
            return new ClockOffsetHandler(state, transaction).apply(offset);
        } else if (command instanceof ExpiryCommand.SkipTime skip) {
            return new ClockOffsetHandler(state, transaction).apply(skip);
        } else if (command instanceof ExpiryCommand.ReleaseSuspects release) {
            PoolState pool = pools.get(release.instance());
            return pool == null
                    ? Rejections.unknownPool(release.instance())
                    : Accepted.counted(transaction.suspects().release(pool, release.onlyOutside()));
        } else if (command instanceof LearningCommand learn) {
            return learn(learn, pools.get(learn.instance()));
        } else if (command instanceof ExpiryCommand.RaiseLevel) {
            return Accepted.UNCHANGED;
        } else if (command instanceof ExpiryCommand expiryCommand) {
            if (command instanceof ExpiryCommand.RelayHeartbeat relay) {
                PoolState pool = pools.get(relay.instance());
                if (pool != null) {
                    learning.reports(pool).onRelay(relay);
                }
            }
            return state.guard.apply(expiryCommand);
        } else if (command instanceof DedupCommand.Pin pin) {
            return new Outcome.Pinned(pin.targets());
        } else if (command instanceof Command.Tick) {
            return Accepted.UNCHANGED;
        } else if (command instanceof Command.BeginIncarnation begin) {
            state.restarts.replaceAll(part -> null); // lost reports may have disproved them
            Outcome begun = recovery.begin(begin.incarnation());
            state.needsBlockPause = recovery.needsBlockPause(pools.values());
            return begun;
        } else if (command instanceof Command.AdoptOrphans adopt) {
            return addingOldRows(
                    () -> new RecoveryHandler(recovery).adopt(adopt, transaction, pools, collisions), instance -> true);
        } else if (command instanceof RestoreCommand restore) {
            return addingOldRows(
                    () -> new RestoreHandler(recovery.restoreProgress(), transaction, reserveHandler, pools)
                            .apply(
                                    restore,
                                    entry -> openPool(entry, List.of(), false),
                                    old -> sealHandler.sealDeleted(commandId, old)),
                    instance -> restore instanceof RestoreCommand.RestoreRows rows && rows.instance() == instance);
        } else if (command instanceof Command.OpenPool open) {
            return openPool(open.pool(), List.of(), false);
        } else if (command instanceof ShrinkPool shrink) {
            return shrinkHandler.apply(shrink, pools.get(shrink.instance()));
        } else if (command instanceof Command.SealPool seal) {
            Outcome sealed = sealHandler.seal(commandId, seal.instance(), pools.get(seal.instance()));
            learning.finishIfSealed(pools.get(seal.instance()));
            sync.gained().endIfSealed(pools.get(seal.instance()));
            return sealed;
        } else if (command instanceof Command.EndPool end) {
            return endPool(commandId, pools.get(end.instance()));
        }
        return Rejected.because(
                Reason.INVARIANT_BROKEN,
                "Command %s cannot be applied in segment %d.",
                command.getClass().getSimpleName(),
                state.segment);
    }

    private Outcome dispatchSession(long commandId, SessionCommand command) {
        if (command instanceof SessionCommand.Login login) {
            LoginAttempt attempt = login.attempt();
            for (CommandScope scope : CommandScope.allOf(login.step())) {
                onPacket(
                        pools.get(scope.instance()),
                        attempt.leaseSeconds(),
                        attempt.binding().leaseSecondsMin());
            }
            return logins.login(login, step -> dispatch(commandId, step));
        } else if (command instanceof SessionCommand.RollBackLogin rollback) {
            return logins.rollBack(rollback);
        } else if (command instanceof SessionCommand.Report report) {
            onPacket(pools.get(report.instance()), report.leaseSeconds(), 0);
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

    /** Applies a step of a restore or recovery. A pool's leases count once it is complete, because reservations may follow them. */
    private Outcome addingOldRows(Supplier<Outcome> step, IntPredicate concerns) {
        Outcome outcome = learning.addingOldRows(step, concerns);
        state.poolsWithLosses.stream()
                .filter(instance -> concerns.test(instance) && recovery.rejectionForPool(instance) == null)
                .map(pools::get)
                .forEach(sync.gained()::noteProvisioning);
        return outcome;
    }

    /** Applies the command, and begins or ends the wait of the requests without a BNG. */
    private Outcome learn(LearningCommand command, @Nullable PoolState pool) {
        Outcome outcome = learning.apply(command, pool);
        if (pool == null || !(outcome instanceof Accepted accepted)) {
            return outcome;
        } else if (command instanceof LearningCommand.End) {
            return sync.gained().end(pool) ? Accepted.CHANGED : outcome;
        } else if (accepted.changed()
                && !(command instanceof LearningCommand.Begin begin && begin.cause() == LossCause.UNSTATED)) {
            sync.gained().awaitOperator(pool);
        }
        return outcome;
    }

    private void onPacket(@Nullable PoolState pool, long leaseSeconds, long leaseSecondsMin) {
        if (pool != null) {
            sync.gained()
                    .onPacket(
                            pool,
                            ReportEvidence.assumedIntervalMillis(transaction.rules(), leaseSeconds, leaseSecondsMin));
        }
    }

    /** A pool that a restore creates learns as a whole, so its addresses need no second wait. */
    private void onPoolChanged(
            PoolState pool, @Nullable AddressPlan earlier, List<SyncCommand.Lister> listers, boolean isAfterLoss) {
        sync.onPoolChanged(pool, earlier, listers);
        long now = transaction.clockMillis();
        boolean hasOwnLoss = transaction.rules().vouchesAfterLostWrites()
                && (pool.lostWrites().delaysOwnGrowth(now)
                        || state.poolsWithLosses.stream()
                                .map(pools::get)
                                .anyMatch(other -> other.lostWrites().delaysAllGrowth(now)));
        if ((isAfterLoss || hasOwnLoss) && !(earlier == null && pool.entry().returning())) {
            sync.gained().begin(pool, earlier);
        }
    }

    private Outcome openPool(PoolEntry entry, List<SyncCommand.Lister> listers, boolean isAfterLoss) {
        PoolState existing = pools.get(entry.instance());
        boolean contradicts = existing != null
                && existing.entry().revision() == entry.revision()
                && !existing.entry().equals(entry)
                && !existing.entry().equals(entry.shrunk());
        if (entry.segment() != state.segment || contradicts) {
            return Rejected.because(
                    Reason.INVARIANT_BROKEN,
                    "Pool instance %d of segment %d conflicts with the state of segment %d.",
                    entry.instance(),
                    entry.segment(),
                    state.segment);
        }
        if (existing != null) {
            return existing.isSealed()
                    ? Rejections.sealed(existing)
                    : updatePool(existing, entry, listers, isAfterLoss);
        }
        PoolState pool;
        try {
            pool = new PoolState(entry, false);
        } catch (IllegalArgumentException e) { // the catalogue should have rejected this pool
            return Rejections.invalid("cidr", String.valueOf(e.getMessage()));
        }
        state.add(pool);
        state.hasPools = true;
        state.setHistoryRetention(entry);
        transaction.pools().put(pool, false, transaction.clockMillis());
        recovery.restoreProgress().onPoolOpened(pool);
        new ClockOffsetHandler(state, transaction).onPoolOpened(pool);
        recovery.pauseBlocks(pool, transaction);
        onPoolChanged(pool, null, listers, isAfterLoss);
        return Accepted.of(true, entry);
    }

    private Outcome endPool(long commandId, @Nullable PoolState pool) {
        if (pool == null || pool.isSealed()) {
            return Accepted.UNCHANGED;
        }
        shrinkHandler.endAllocations(pool);
        return pool.allocated() == 0
                ? sealHandler.sealDeleted(commandId, pool)
                : Rejected.because(
                        Reason.OVERLOADED,
                        "Pool instance %d still has %s. Send the command again.",
                        pool.instance(),
                        Rejections.allocations(pool.allocated()));
    }

    private Outcome updatePool(PoolState pool, PoolEntry next, List<SyncCommand.Lister> listers, boolean isAfterLoss) {
        if (pool.entry().revision() >= next.revision()) {
            return Accepted.of(false, pool.entry());
        }
        boolean leavesLru =
                pool.terms().policy() == AllocPolicy.LRU && next.spec().terms().policy() != AllocPolicy.LRU;
        AddressPlan earlier = pool.plan();
        try {
            pool.update(next, transaction.clockMillis());
        } catch (IllegalArgumentException e) { // the catalogue should have rejected this pool
            return Rejections.invalid("cidr", String.valueOf(e.getMessage()));
        }
        state.setHistoryRetention(next);
        transaction.pools().put(pool, false, transaction.clockMillis());
        if (leavesLru) {
            transaction.trackHolds(pool, pool.holds().units());
        }
        shrinkHandler.clearRemovedRange(pool);
        recovery.pauseBlocks(pool, transaction);
        onPoolChanged(pool, earlier, listers, isAfterLoss);
        return Accepted.of(true, next);
    }

    List<RowUpdate> updates() {
        bngReleases.removeCompletedPools(pools);
        List<RowUpdate> updates = transaction.updates();
        recovery.write(updates);
        state.guard.write(updates);
        state.restarts.write(updates);
        updates.addAll(bindings.updates());
        collisions.write(updates);
        updates.addAll(sync.updates());
        if (!updates.isEmpty() || deduplicator.hasNewEntries()) {
            deduplicator.write(transaction.clockMillis(), transaction.seq(), updates);
        }
        return updates;
    }
}
