package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.IncarnationCodec;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides and records the new incarnations of Raft groups that have lost their quorum. Single-threaded. */
final class CatalogueRecovery {
    static final Rejected RECONCILIATION_PENDING = Rejected.because(
            Reason.SEGMENT_RECOVERING,
            "The catalogue was rebuilt and has not yet been reconciled with the segments. Try again.");

    /** A rebuilt catalogue's topology version starts at its incarnation shifted by this, above all earlier versions. */
    private static final int VERSION_BITS = 32;

    private boolean reconciliationPending;

    void load(Rows rows) {
        reconciliationPending = rows.get(CatalogueKeys.unsettled()) != null;
    }

    /**
     * Returns whether the catalogue was rebuilt and does not know yet which instance numbers the segments use. No pool
     * or pool group can be created in that state.
     */
    boolean isReconciliationPending() {
        return reconciliationPending;
    }

    /** Records a segment's new incarnation. A repeat of the same decision is accepted without a change. */
    Outcome recoverSegment(Incarnation next, ClusterPlan plan, PendingRows pending, PlanStore store) {
        byte[] stored = pending.get(CatalogueKeys.incarnation(next.segment()));
        Incarnation current = stored == null ? null : IncarnationCodec.decode(ByteBuffer.wrap(stored));
        if (next.equals(current)) {
            return Accepted.UNCHANGED;
        }
        Rejected refusal = validate(next, current, plan);
        if (refusal != null) {
            return refusal;
        }
        recordIncarnation(next, plan, plan.version() + 1, pending, store);
        return Accepted.CHANGED;
    }

    /**
     * Starts a new incarnation of the meta group itself, with the replicas that the survivors agreed on. The topology
     * version jumps, because nodes accept only higher versions and some may have one from the lost branch.
     */
    Outcome recoverMetaGroup(Incarnation next, ClusterPlan plan, PendingRows pending, PlanStore store) {
        byte[] stored = pending.get(CatalogueKeys.incarnation(next.segment()));
        if (stored != null && IncarnationCodec.decode(ByteBuffer.wrap(stored)).number() >= next.number()) {
            return Accepted.UNCHANGED; // a duplicate, proposed before the first was applied
        }
        recordIncarnation(
                next, plan, Math.max(plan.version() + 1, (long) next.number() << VERSION_BITS), pending, store);
        if (next.holding()) {
            reconciliationPending = true;
            pending.put(
                    CatalogueKeys.unsettled(),
                    new ByteWriter().u32(next.number()).toByteArray());
        }
        return Accepted.CHANGED;
    }

    /**
     * Adds the segments that pools refer to but that a rebuilt catalogue has lost. Each is assigned to surviving nodes. If the
     * segment's Raft group still has a leader, the leader hands the group over to those nodes; otherwise the segment is rebuilt like
     * any other. A lost segment that has no replicated pool becomes a single-replica segment.
     */
    static ClusterState addMissingSegments(ClusterState state, List<PoolEntry> pools) {
        ClusterPlan plan = state.plan();
        if (plan == null) {
            return state;
        }
        boolean mayHaveGrown = plan.featureLevel() >= FeatureLevel.LEVEL_6;
        int end = mayHaveGrown
                ? ClusterPlan.streamsMax(plan.segmentCount())
                : plan.segmentCount() + 1 + ClusterPlan.LONE_MAX;
        int last = pools.stream()
                .mapToInt(PoolEntry::segment)
                .filter(segment -> segment < end)
                .max()
                .orElse(0);
        List<String> survivors = plan.voters(ClusterPlan.META_SEGMENT);
        for (int next = plan.groupCount(); next <= last; next++) {
            int segment = next;
            boolean isOnRing = !SingleReplicaPlacement.canAddSegment(plan)
                    || pools.stream()
                            .anyMatch(pool ->
                                    pool.segment() == segment && !pool.spec().isSingleReplica());
            if (isOnRing && mayHaveGrown && plan.ringSegments().size() < ClusterPlan.NODES_MAX) {
                plan = plan.withRingSegment(survivors);
            } else if (SingleReplicaPlacement.canAddSegment(plan)) {
                plan = plan.withSingleReplicaSegment(survivors.get(0));
            }
        }
        return state.with(plan);
    }

    void markReconciled(PendingRows pending) {
        reconciliationPending = false;
        pending.delete(CatalogueKeys.unsettled());
    }

    private static void recordIncarnation(
            Incarnation next, ClusterPlan plan, long version, PendingRows pending, PlanStore store) {
        pending.put(CatalogueKeys.incarnation(next.segment()), IncarnationCodec.encode(next));
        List<List<String>> assignments = new ArrayList<>(plan.votersBySegment());
        assignments.set(next.segment(), next.members());
        store.store(
                next.segment(),
                new ClusterPlan(
                        version,
                        plan.clusterId(),
                        plan.nodes(),
                        plan.segmentCount(),
                        plan.hashSeed(),
                        plan.formatVersion(),
                        plan.virtualNodes(),
                        assignments,
                        plan.addedRingSegments()),
                pending);
    }

    private static @Nullable Rejected validate(Incarnation next, @Nullable Incarnation current, ClusterPlan plan) {
        int last = current == null ? 1 : current.number();
        if (next.segment() < 1 || !plan.has(next.segment())) {
            return Rejected.because(
                    Reason.INVALID_FIELD, "Segment %d is not a segment with pools in this cluster.", next.segment());
        }
        if (next.number() <= last) {
            return Rejected.because(
                    Reason.INVALID_FIELD,
                    "Segment %d is already in incarnation %d and cannot be recovered as incarnation %d.",
                    next.segment(),
                    last,
                    next.number());
        }
        Set<String> nodeIds = plan.nodes().stream().map(NodeEntry::nodeId).collect(Collectors.toSet());
        return nodeIds.containsAll(next.members())
                ? null
                : Rejected.because(
                        Reason.INVALID_FIELD, "At least one of the nodes %s is not in the cluster.", next.members());
    }

    /** Stores a topology as the current one. */
    @FunctionalInterface
    interface PlanStore {
        void store(int segment, ClusterPlan plan, PendingRows pending);
    }
}
