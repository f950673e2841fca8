package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.command.CatalogueCommand.BeginRemoval;
import io.nexus.statemachine.command.CatalogueCommand.CreateGroup;
import io.nexus.statemachine.command.CatalogueCommand.FindGroup;
import io.nexus.statemachine.command.CatalogueCommand.FindIsp;
import io.nexus.statemachine.command.CatalogueCommand.GiveUpRemoval;
import io.nexus.statemachine.command.CatalogueCommand.MergeIsp;
import io.nexus.statemachine.command.CatalogueCommand.PutIsp;
import io.nexus.statemachine.command.CatalogueCommand.RemoveGroup;
import io.nexus.statemachine.command.CatalogueCommand.RemoveIsp;
import io.nexus.statemachine.command.CatalogueCommand.UpdateGroup;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.storage.Rows;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages the catalogue entries that refer to pools (pool groups and ISPs), and prevents the deletion of a pool or
 * group that is still referenced. Single-threaded, like the engine.
 */
final class PoolReferences {
    private final PoolIndex pools;
    private final PendingRemovals removals = new PendingRemovals();
    private final PoolGroupRegistry groups;
    private final IspRegistry isps;

    PoolReferences(PoolIndex pools, IntSupplier featureLevel) {
        this.pools = pools;
        groups = new PoolGroupRegistry(pools, removals, featureLevel);
        isps = new IspRegistry(pools, groups, removals);
    }

    void load(Rows rows) {
        removals.load(rows);
        groups.load(rows);
        isps.load(rows);
    }

    boolean isGroup(String id) {
        return groups.byId(id) != null;
    }

    /** Why a group of the pool does not allow this change to it; null if every group does. */
    @Nullable
    Rejected groupConflict(PoolSpec changed) {
        return groups.attributeConflict(changed);
    }

    /** Removes a pool from the catalogue after its segment has sealed it. */
    Outcome remove(int instance, PendingRows pending) {
        PoolEntry pool = pools.byInstance(instance);
        if (pool == null) {
            return Accepted.UNCHANGED;
        }
        Rejected inUse = rejectIfInUse(pool.spec().id());
        if (inUse != null) {
            return inUse;
        }
        removals.end(instance, pending);
        pools.remove(pool);
        pending.delete(CatalogueKeys.entry(instance));
        return Accepted.of(true, pool);
    }

    private Outcome beginRemoval(BeginRemoval command, long clockMillis, PendingRows pending) {
        PoolEntry pool = pools.byInstance(command.instance());
        Rejected inUse = pool == null ? null : rejectIfInUse(pool.spec().id());
        if (pool == null || inUse != null) {
            return inUse == null ? Accepted.UNCHANGED : inUse;
        }
        removals.begin(command.instance(), command.request(), clockMillis, pending);
        return Accepted.CHANGED;
    }

    private Outcome abortRemoval(GiveUpRemoval command, long clockMillis, PendingRows pending) {
        if (pools.byInstance(command.instance()) == null) {
            return Accepted.UNCHANGED;
        }
        removals.abort(command, clockMillis, pending);
        return Accepted.CHANGED;
    }

    private @Nullable Rejected rejectIfInUse(String poolId) {
        Rejected inGroup = groups.rejectIfInUse(poolId);
        return inGroup == null ? isps.rejectIfInUse(poolId) : inGroup;
    }

    /**
     * Drops references to pools and groups that no longer exist. Called once a rebuilt catalogue, which may come from a
     * stale replica, has reconciled its pools with the segments.
     */
    void reconcile(PendingRows pending) {
        groups.reconcile(pending);
        isps.reconcile(pending);
    }

    /** Restores a pool group from a backup. It keeps its instance, revision and home segment if that segment exists. */
    Outcome restore(GroupEntry group, List<Integer> ringSegments, PendingRows pending) {
        boolean hasHome = ringSegments.contains(group.home());
        return groups.create(group.id(), group.pools(), hasHome ? group : null, pending);
    }

    /** Restores an ISP configuration from a backup. */
    Outcome restore(IspEntry isp, PendingRows pending) {
        return isps.put(new PutIsp(isp.spec(), 0), isp.revision(), pending);
    }

    Outcome decide(CatalogueCommand command, long clockMillis, PendingRows pending) {
        if (command instanceof BeginRemoval begin) {
            return beginRemoval(begin, clockMillis, pending);
        } else if (command instanceof GiveUpRemoval giveUp) {
            return abortRemoval(giveUp, clockMillis, pending);
        } else if (command instanceof CreateGroup create) {
            return groups.create(create.id(), create.pools(), null, pending);
        } else if (command instanceof UpdateGroup update) {
            return groups.update(update, pending);
        } else if (command instanceof RemoveGroup remove) {
            GroupEntry group = groups.byInstance(remove.instance());
            Rejected inUse = group == null ? null : isps.rejectIfInUse(group.id());
            return inUse == null ? groups.remove(remove.instance(), pending) : inUse;
        } else if (command instanceof FindGroup find) {
            return groups.find(find.id());
        } else if (command instanceof PutIsp put) {
            return isps.put(put, 1, pending);
        } else if (command instanceof MergeIsp merge) {
            return isps.merge(merge, pending);
        } else if (command instanceof RemoveIsp remove) {
            return isps.remove(remove, pending);
        }
        return isps.find(((FindIsp) command).id());
    }
}
