package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.Restoration.Stage;
import io.nexus.statemachine.rows.RestorationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far each pool has been restored from a backup. While a pool's allocations are incomplete, the segment
 * neither allocates from it nor reports that a subscriber has no allocation in it. An instance lives as long as the
 * engine and is single-threaded.
 */
public final class RestoreProgress {
    private final Map<Integer, Restoration> pools = new TreeMap<>(); // by instance
    private final Set<Integer> restoringPools = new HashSet<>(); // never iterated
    private final Map<Integer, Change> changes = new TreeMap<>(); // of this batch

    @SuppressWarnings("ArrayRecordComponent")
    private record Change(byte @Nullable [] before) {}

    void clear() {
        pools.clear();
        restoringPools.clear();
        changes.clear();
    }

    /** Loads a stored restoration row. The pool's own row is loaded first. */
    void load(PoolState pool, byte[] value) {
        track(pool, RestorationRow.decode(value).restoration());
    }

    /** Returns the progress of a pool instance, or null if it has never been restored into. */
    public @Nullable Restoration of(int instance) {
        return pools.get(instance);
    }

    public void put(PoolState pool, Restoration next) {
        Restoration before = pools.get(pool.instance());
        if (!next.equals(before)) {
            byte[] row = before == null ? null : new RestorationRow(before).encode();
            changes.putIfAbsent(pool.instance(), new Change(row));
            track(pool, next);
        }
    }

    /** Blocks a pool that awaits a restore, if OpenPool reaches the segment before BeginRestore does. */
    public void onPoolOpened(PoolState pool) {
        if (pool.entry().returning()) {
            put(pool, Restoration.AWAITED);
        }
    }

    /** Unblocks a pool that was sealed during its restore, because no allocation can be restored into it any more. */
    public void onPoolSealed(PoolState pool) {
        Restoration progress = pools.get(pool.instance());
        if (progress != null && progress.stage() == Stage.FILLING) {
            put(pool, progress.in(Stage.SERVING));
        }
    }

    private void track(PoolState pool, Restoration restoration) {
        pools.put(pool.instance(), restoration);
        boolean isRestoring = restoration.stage() == Stage.FILLING;
        pool.setRestoring(isRestoring);
        if (isRestoring) {
            restoringPools.add(pool.instance());
        } else {
            restoringPools.remove(pool.instance());
        }
    }

    /** Returns the rejection for a command that must wait until the allocations are restored, or null. */
    @Nullable
    Rejected rejection(Command command, BatchTransaction transaction, Map<Integer, PoolState> states) {
        if (restoringPools.isEmpty()) {
            return null;
        }
        boolean isAffected =
                command instanceof Command.ReleaseGateway release && restoringPools.contains(release.instance());
        for (CommandScope scope : CommandScope.allOf(command)) {
            PoolState pool = states.get(scope.instance());
            if (pool != null
                    && scope.holder() != null
                    && transaction.subscribers().find(pool, scope.holder()) != null) {
                return null;
            }
            boolean namesHolderOrAddress = scope.holder() != null || scope.prefix() != null;
            isAffected |= namesHolderOrAddress && restoringPools.contains(scope.instance());
        }
        return isAffected ? restoring() : null;
    }

    /** Null unless the pool's leases are still being restored. */
    @Nullable
    Rejected rejectionForPool(int instance) {
        return restoringPools.contains(instance) ? restoring() : null;
    }

    private static Rejected restoring() {
        return Rejected.because(
                Reason.SEGMENT_RECOVERING, "The pool is being restored from a backup. Try again shortly.");
    }

    /** Appends this batch's changes to the restoration rows. */
    void write(List<RowUpdate> to) {
        changes.forEach((instance, change) -> {
            Restoration now = Invariant.present(pools.get(instance), "the restoration of pool %d is missing", instance);
            to.add(new RowUpdate(RowKeys.restoration(instance), change.before, new RestorationRow(now).encode()));
        });
        changes.clear();
    }
}
