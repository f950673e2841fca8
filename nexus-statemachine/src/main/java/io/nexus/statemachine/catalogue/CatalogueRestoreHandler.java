package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.RestoreCommand.NoteRecords;
import io.nexus.statemachine.command.RestoreCommand.PlacePool;
import io.nexus.statemachine.command.RestoreCommand.RestoreGroup;
import io.nexus.statemachine.command.RestoreCommand.RestoreIsp;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Reason;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Restores the pools, pool groups and ISPs of a backup into the catalogue. A restored pool is marked
 * {@link PoolEntry#returning}, so its segment allocates nothing in it until the backup's allocations are loaded,
 * whichever command reaches the segment first. Single-threaded, like the engine.
 */
final class CatalogueRestoreHandler {
    private static final byte[] DONE = {1};

    private final PoolIndex pools;
    private final PoolReferences references;
    private final CatalogueRecovery recovery;
    private final PoolCheck check;
    private final PoolInstanceCounter instances;
    private final SingleReplicaPlacer singleReplicaPlacer;

    /** Returns the reason why a pool with a new id cannot be added now, or null if it can. */
    @FunctionalInterface
    interface PoolCheck {
        @Nullable
        Outcome checkNewPool(PoolSpec spec);
    }

    /** Chooses the node and segment for a single-replica pool. */
    @FunctionalInterface
    interface SingleReplicaPlacer {
        /**
         * Returns the placement of one pool.
         *
         * @param nodes the ids of the candidate nodes; empty for all nodes
         */
        SingleReplicaPlacement choose(List<String> nodes, ClusterPlan plan, PendingRows pending);
    }

    CatalogueRestoreHandler(
            PoolIndex pools,
            PoolReferences references,
            CatalogueRecovery recovery,
            PoolCheck check,
            PoolInstanceCounter instances,
            SingleReplicaPlacer singleReplicaPlacer) {
        this.pools = pools;
        this.references = references;
        this.recovery = recovery;
        this.check = check;
        this.instances = instances;
        this.singleReplicaPlacer = singleReplicaPlacer;
    }

    Outcome decide(RestoreCommand command, ClusterPlan plan, PendingRows pending) {
        if (command instanceof PlacePool place) {
            return place(place, plan, pending);
        } else if (command instanceof RestoreGroup restore) {
            return references.restore(restore.group(), plan.ringSegments(), pending);
        } else if (command instanceof RestoreIsp restore) {
            return references.restore(restore.isp(), pending);
        } else if (command instanceof NoteRecords note) {
            return noteRecords(note, pending);
        }
        return Rejected.because(
                Reason.INVARIANT_BROKEN, "The meta group cannot restore the rows of a pool; only its segment can.");
    }

    /**
     * Adds a pool from a backup. The pool keeps its segment number if the ring has that segment, so that pool groups
     * keep their home segments and bindings stay valid. A single-replica pool goes to the reachable node that has the
     * fewest such pools.
     */
    private Outcome place(PlacePool place, ClusterPlan plan, PendingRows pending) {
        PoolSpec spec = place.pool().spec();
        PoolEntry existing = place.ended() ? null : pools.byId(spec.id());
        if (existing != null) {
            return Accepted.of(false, existing);
        }
        byte[] key = CatalogueKeys.deletedPool(place.origin(), place.pool().instance());
        byte[] stored = place.ended() ? pending.get(key) : null;
        if (stored != null) {
            return Accepted.of(false, PoolEntryCodec.decode(ByteBuffer.wrap(stored)));
        }
        Outcome refusal = recovery.isReconciliationPending()
                ? CatalogueRecovery.RECONCILIATION_PENDING
                : checkNewPool(spec, place.ended());
        if (refusal != null) {
            return refusal;
        }
        int segment = segment(place.pool(), plan);
        if (spec.isSingleReplica() && !place.ended()) {
            SingleReplicaPlacement placement = placeSingleReplica(place, plan, pending);
            if (placement.refusal() != null) {
                return placement.refusal();
            }
            segment = placement.segment();
        }
        int instance = instances.issue(place.pool().instance(), pending);
        PoolEntry entry = new PoolEntry(spec, instance, segment, place.pool().revision(), true);
        if (!place.ended()) {
            pools.add(entry);
        }
        pending.put(place.ended() ? key : CatalogueKeys.entry(instance), PoolEntryCodec.encode(entry));
        return Accepted.of(true, entry);
    }

    /**
     * Places single-replica pools that shared a segment in the backup in one segment again, so that a pool group with
     * several of them finds a subscriber's allocation in any of them.
     */
    private SingleReplicaPlacement placeSingleReplica(PlacePool place, ClusterPlan plan, PendingRows pending) {
        byte[] key = CatalogueKeys.segmentMap(place.origin(), place.pool().segment());
        byte[] stored = pending.get(key);
        int segment = stored == null ? 0 : new ByteReader(stored).u16();
        if (plan.has(segment) && plan.isSingleReplica(segment)) {
            return SingleReplicaPlacement.existing(plan, segment);
        }
        SingleReplicaPlacement chosen = singleReplicaPlacer.choose(place.nodes(), plan, pending);
        if (chosen.refusal() == null) {
            pending.put(key, new ByteWriter(2).u16(chosen.segment()).toByteArray());
        }
        return chosen;
    }

    private int segment(PoolEntry backupEntry, ClusterPlan plan) {
        return plan.ringSegments().contains(backupEntry.segment())
                ? backupEntry.segment()
                : PoolPlacement.segment(plan, backupEntry.spec().id(), pools::countOf);
    }

    private @Nullable Outcome checkNewPool(PoolSpec spec, boolean ended) {
        if (ended) {
            return CatalogueEngine.checkAddressPlan(spec);
        }
        return references.isGroup(spec.id()) ? PoolGroupRegistry.idTaken(spec.id(), "group") : check.checkNewPool(spec);
    }

    private static Outcome noteRecords(NoteRecords note, PendingRows pending) {
        byte[] key = CatalogueKeys.records(note.backup());
        if (pending.get(key) != null) {
            return Accepted.UNCHANGED;
        }
        if (note.complete()) {
            pending.put(key, DONE);
        }
        return Accepted.CHANGED;
    }
}
