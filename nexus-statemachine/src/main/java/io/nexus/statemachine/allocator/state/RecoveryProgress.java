package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.command.BindingCommand.KeepBinding;
import io.nexus.statemachine.command.BindingCommand.TakeBinding;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.RecoveryRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the recovery of a rebuilt segment, and rejects the commands that could conflict with an <em>orphan</em>: an
 * allocation that the lost Raft group committed and that the segment has yet to adopt. An instance lives as long as the
 * engine and is single-threaded.
 */
public final class RecoveryProgress {
    /**
     * Commands that are rejected during recovery, because an orphan adopted later may lie in the units that they
     * affect.
     */
    private static final Set<Class<? extends Command>> BLOCKED_COMMANDS =
            Set.of(Command.Reserve.class, ShrinkPool.class, Command.SealPool.class, Command.ReleaseGateway.class);

    /** Commands that are rejected during recovery if the segment has no row for their subscriber. */
    private static final Set<Class<? extends Command>> SUBSCRIBER_COMMANDS = Set.of(
            Command.Allocate.class,
            Command.Offer.class,
            Command.Release.class,
            Command.Decline.class,
            Command.Renew.class,
            Command.Confirm.class,
            KeepBinding.class);

    private final RestoreProgress restoreProgress = new RestoreProgress();
    private @Nullable RecoveryRow stored;
    private @Nullable RecoveryRow row;

    /** Returns the progress of backup restores. */
    public RestoreProgress restoreProgress() {
        return restoreProgress;
    }

    void clear() {
        restoreProgress.clear();
        stored = null;
        row = null;
    }

    void load(byte[] value) {
        stored = RecoveryRow.decode(value);
        row = stored;
    }

    /* --------------- blocking commands during recovery --------------- */

    /** Starts an incarnation. A duplicate changes nothing: the command may be proposed again before it is applied. */
    public Outcome begin(Incarnation incarnation) {
        if (row != null && row.incarnation() >= incarnation.number()) {
            return Accepted.UNCHANGED;
        }
        row = new RecoveryRow(incarnation.number(), !incarnation.holding(), 0, 0, 0, 0);
        return Accepted.CHANGED;
    }

    /**
     * Pauses the blocks of a pool if the segment was rebuilt, because a BNG may still announce a binding that was lost. The
     * hour begins with the first call after the recovery, so it also covers a pool that reaches the segment later.
     */
    public void pauseBlocks(PoolState pool, BatchTransaction transaction) {
        RecoveryRow now = row;
        if (now == null || pool.blocks().index() == null) {
            return;
        }
        long since =
                now.blocksPausedAtMillis() == 0 ? Math.max(1, transaction.clockMillis()) : now.blocksPausedAtMillis();
        row = new RecoveryRow(
                now.incarnation(), now.settled(), now.adopted(), now.quarantined(), now.collided(), since);
        pool.blocks().pauseUntil(since + BlockLayout.REST_MILLIS);
        transaction.pools().touch(pool);
    }

    /** True if {@link #pauseBlocks} has yet to be called for one of the pools. */
    public boolean needsBlockPause(Collection<PoolState> pools) {
        return row != null
                && row.blocksPausedAtMillis() == 0
                && pools.stream().anyMatch(pool -> pool.blocks().index() != null);
    }

    /** Returns the rejection for a command that must wait until recovery or a restore is complete, or null. */
    public @Nullable Rejected rejection(Command command, BatchTransaction transaction, Map<Integer, PoolState> pools) {
        RecoveryRow now = row;
        if (now == null || now.settled()) {
            return restoreProgress.rejection(command, transaction, pools);
        }
        boolean mustWait = BLOCKED_COMMANDS.contains(command.getClass())
                || (SUBSCRIBER_COMMANDS.contains(command.getClass())
                        && hasNoAllocation(
                                transaction, pools, CommandScope.allOf(command).get(0)))
                || (command instanceof TakeBinding take && hasNoAllocation(transaction, pools, take));
        return mustWait ? recovering() : restoreProgress.rejection(command, transaction, pools);
    }

    /** Like {@link #rejection}, for a BNG on the API. It begins no session on a lease whose address lost writes may have given away. */
    public @Nullable Rejected rejectionForBng(
            Command command, boolean hasBngRole, BatchTransaction transaction, Map<Integer, PoolState> pools) {
        boolean beginsSession = command instanceof Command.Allocate
                || command instanceof Command.Offer
                || command instanceof Command.Confirm
                || command instanceof TakeBinding
                || command instanceof KeepBinding;
        // Until the pool knows of the loss, it would take the release of an earlier session for proof.
        boolean endsSession = command instanceof Command.Release release
                && (hasBngRole || !release.gateway().isEmpty());
        return (beginsSession || endsSession) && row != null && !row.settled()
                ? recovering()
                : rejection(command, transaction, pools);
    }

    /** Why a command that needs all of the pool's leases has to wait; null if it need not. */
    public @Nullable Rejected rejectionForPool(int instance) {
        return rejectsAllPools() ? recovering() : restoreProgress.rejectionForPool(instance);
    }

    public boolean rejectsAllPools() {
        return row != null && !row.settled();
    }

    private static Rejected recovering() {
        return Rejected.because(
                Reason.SEGMENT_RECOVERING,
                "The segment was rebuilt and is still recovering its allocations. Try again shortly.");
    }

    private static boolean hasNoAllocation(
            BatchTransaction transaction, Map<Integer, PoolState> pools, TakeBinding take) {
        for (int instance : take.group().locals()) {
            PoolState pool = pools.get(instance);
            if (pool != null && transaction.subscribers().find(pool, take.holder()) != null) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasNoAllocation(
            BatchTransaction transaction, Map<Integer, PoolState> pools, CommandScope scope) {
        PoolState pool = pools.get(scope.instance());
        return pool != null
                && scope.holder() != null
                && transaction.subscribers().find(pool, scope.holder()) == null;
    }

    /** True until the last orphans of this incarnation have been adopted. */
    public boolean awaitsOrphans(int incarnation) {
        return row != null && row.incarnation() == incarnation && !row.settled();
    }

    public void countOrphans(long adopted, long quarantined, long collided, boolean areLast) {
        RecoveryRow now = Objects.requireNonNull(row);
        row = new RecoveryRow(
                now.incarnation(),
                areLast,
                now.adopted() + adopted,
                now.quarantined() + quarantined,
                now.collided() + collided,
                now.blocksPausedAtMillis());
    }

    /** Appends this batch's changes to the recovery and restoration rows. */
    public void write(List<RowUpdate> to) {
        restoreProgress.write(to);
        RecoveryRow now = row;
        if (now != null && !now.equals(stored)) {
            to.add(new RowUpdate(RowKeys.recovery(), stored == null ? null : stored.encode(), now.encode()));
            stored = now;
        }
    }
}
