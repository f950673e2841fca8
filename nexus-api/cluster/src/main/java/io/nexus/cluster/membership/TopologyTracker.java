package io.nexus.cluster.membership;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.ChangesCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.ratis.StepListener;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the cluster's current topology ({@link ClusterPlan}). It starts with the one in {@code node.json} and then
 * follows the change sets of the meta group. A node that receives no change sets can also obtain the topology from a
 * peer. The version only ever increases.
 *
 * <p>Threads: any thread may read. {@link #onStep} runs on the thread that writes the meta segment. Listeners and disk
 * access run on the given executor.
 */
public final class TopologyTracker implements StepListener {
    private static final Logger log = LoggerFactory.getLogger(TopologyTracker.class);
    private static final byte[] PLAN_KEY = CatalogueKeys.plan();
    private static final byte[] CHANGES_KEY = CatalogueKeys.changes();

    private final NodeIdentity identity;
    private final SegmentStore metaStore;
    private final Executor disk;
    private final List<Consumer<ClusterPlan>> listeners = new CopyOnWriteArrayList<>();
    private volatile Snapshot snapshot;
    private volatile boolean recorded;
    private volatile @Nullable Long lastDepartureNanos;
    private @Nullable Position lastReadPosition;

    /**
     * @param identity the identity of a node whose topology is committed
     * @param metaStore the store of segment 0
     * @param disk runs one task at a time; tasks may block
     */
    public TopologyTracker(NodeIdentity identity, SegmentStore metaStore, Executor disk) {
        this.identity = identity;
        this.metaStore = metaStore;
        this.disk = disk;
        this.snapshot = new Snapshot(identity.requirePlan(), ClusterChanges.NONE);
    }

    /** The topology and the changes in progress, both as of the same entry in the meta group's log. */
    public record Snapshot(ClusterPlan plan, ClusterChanges changes) {
        private List<String> memberIds() {
            return plan.nodes().stream()
                    .map(NodeEntry::nodeId)
                    .filter(nodeId -> changes.membershipState(nodeId) != MembershipState.REMOVED)
                    .toList();
        }
    }

    /**
     * Returns the topology and the changes together. A caller that compares them must use this method: with separate
     * reads, a replica could appear in neither, because its move ended in between.
     */
    public Snapshot snapshot() {
        return snapshot;
    }

    public ClusterPlan current() {
        return snapshot.plan;
    }

    /**
     * Returns the membership changes and replica moves in progress. They are at least as recent as the topology, except
     * before the store has been read and while the topology has come only from a peer.
     */
    public ClusterChanges changes() {
        return snapshot.changes;
    }

    /** See {@link ClusterView#lostMemberWithin}. */
    public boolean lostMemberWithin(Duration time) {
        Long departure = lastDepartureNanos;
        return departure != null && System.nanoTime() - departure < time.toNanos();
    }

    /**
     * Returns whether the meta group is known to have recorded the topology, which completes the cluster's bootstrap.
     */
    public boolean isRecorded() {
        return recorded;
    }

    /**
     * Registers a listener that receives each newer topology after it has become current. The listener must not throw.
     */
    public void addListener(Consumer<ClusterPlan> listener) {
        listeners.add(listener);
    }

    /**
     * Reads the topology from the store if the store has changed since the last call. This is needed because installing
     * a snapshot produces no change sets. Blocks on disk; call it on the disk executor.
     */
    public void refresh() {
        Position position = metaStore.position();
        if (position == null || position.equals(lastReadPosition)) {
            return;
        }
        byte[] planRow = metaStore.get(PLAN_KEY);
        byte[] changesRow = metaStore.get(CHANGES_KEY);
        if (position.equals(metaStore.position())) { // otherwise the rows may not match; the next call retries
            lastReadPosition = position;
            update(planRow, changesRow);
        }
    }

    /**
     * Adopts a topology from a peer if it is newer. Only the meta group creates versions after the initial one, so a
     * newer topology is known to be recorded there.
     */
    public void adoptFromPeer(ClusterPlan plan) {
        if (plan.version() > current().version()) {
            update(PlanCodec.encode(plan), null);
        }
    }

    @Override
    public void onStep(Step changeSet) {
        if (changeSet.stream() != META_SEGMENT) {
            return;
        }
        update(rowOf(changeSet, PLAN_KEY), rowOf(changeSet, CHANGES_KEY));
    }

    private static byte @Nullable [] rowOf(Step changeSet, byte[] key) {
        return changeSet.changes().stream()
                .filter(change -> Arrays.equals(change.key(), key))
                .findFirst()
                .map(RowChange::value)
                .orElse(null);
    }

    private void update(byte @Nullable [] planRow, byte @Nullable [] changesRow) {
        Snapshot next;
        boolean newer;
        synchronized (this) {
            Snapshot before = snapshot;
            ClusterPlan plan = planRow == null ? before.plan : PlanCodec.decode(ByteBuffer.wrap(planRow));
            ClusterChanges changes =
                    changesRow == null ? before.changes : ChangesCodec.decode(ByteBuffer.wrap(changesRow));
            newer = plan.version() > before.plan.version();
            boolean newerChanges = changes.version() > before.changes.version();
            next = new Snapshot(newer ? plan : before.plan, newerChanges ? changes : before.changes);
            if ((newer || newerChanges) && !next.memberIds().containsAll(before.memberIds())) {
                lastDepartureNanos = System.nanoTime();
            }
            snapshot = next;
        }
        if (planRow != null) {
            recorded = true;
        }
        if (newer) {
            disk.execute(() -> publish(next.plan));
        }
    }

    private void publish(ClusterPlan plan) {
        log.atInfo()
                .addKeyValue("version", plan.version())
                .addKeyValue("nodes", plan.nodes().size())
                .log("Cluster topology changed");
        identity.storeTopology(plan);
        listeners.forEach(listener -> listener.accept(plan));
    }
}
