package io.nexus.api.cluster;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.cluster.identity.NodeIdentity;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.ChangesCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.ratis.StepListener;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's current plan: from {@code node.json} at first, then from the meta group's stream, from which every node
 * learns it; where that does not come, from another node. Only ever moves to higher versions.
 *
 * <p>Threads: reading from any thread; {@link #onStep} on the writer's; listeners and the disk on the executor given.
 */
public final class TopologyTracker implements StepListener {
    private static final Logger log = LoggerFactory.getLogger(TopologyTracker.class);
    private static final byte[] PLAN_KEY = CatalogueKeys.plan();
    private static final byte[] CHANGES_KEY = CatalogueKeys.changes();

    private final NodeIdentity identity;
    private final SegmentStore metaStore;
    private final Executor disk;
    private final List<Consumer<ClusterPlan>> listeners = new CopyOnWriteArrayList<>();
    private volatile Moment moment;
    private volatile boolean recorded;
    private @Nullable Position readAt;

    /**
     * @param identity of a node whose plan is in force
     * @param metaStore of segment 0
     * @param disk runs one task at a time; may block
     */
    public TopologyTracker(NodeIdentity identity, SegmentStore metaStore, Executor disk) {
        this.identity = identity;
        this.metaStore = metaStore;
        this.disk = disk;
        this.moment = new Moment(identity.requirePlan(), ClusterChanges.NONE);
    }

    /** The plan and what is under way beside it, as one entry of the meta group's log left them. */
    public record Moment(ClusterPlan plan, ClusterChanges changes) {}

    /** For whoever holds one against the other: asked apart, a seat may be neither promised any more nor there yet. */
    public Moment moment() {
        return moment;
    }

    public ClusterPlan current() {
        return moment.plan;
    }

    /**
     * What is under way beside the plan; never older than the plan says, except before the store was read, and while only
     * another node told the plan.
     */
    public ClusterChanges changes() {
        return moment.changes;
    }

    /** True once the plan was found in the meta group's state, that is, once the cluster's founding is on record. */
    public boolean recorded() {
        return recorded;
    }

    /** Hears of every newer plan, after it became the current one. A listener must not throw. */
    public void listen(Consumer<ClusterPlan> listener) {
        listeners.add(listener);
    }

    /**
     * Reads the plan's row if the store changed since the last look: an installed segment brings no steps. Blocks on
     * disk; called on the disk executor.
     */
    public void refresh() {
        Position position = metaStore.position();
        if (position == null || position.equals(readAt)) {
            return;
        }
        byte[] planRow = metaStore.get(PLAN_KEY);
        byte[] changesRow = metaStore.get(CHANGES_KEY);
        if (position.equals(metaStore.position())) { // else they may be of two moments: the next look reads them
            readAt = position;
            learn(planRow, changesRow);
        }
    }

    /** From another node, which has it from the meta group: a newer plan than the founding one is on record there. */
    public void hear(ClusterPlan plan) {
        if (plan.version() > current().version()) {
            learn(PlanCodec.encode(plan), null);
        }
    }

    @Override
    public void onStep(Step step) {
        if (step.stream() != META_SEGMENT) {
            return;
        }
        learn(rowOf(step, PLAN_KEY), rowOf(step, CHANGES_KEY));
    }

    private static byte @Nullable [] rowOf(Step step, byte[] key) {
        return step.changes().stream()
                .filter(change -> Arrays.equals(change.key(), key))
                .findFirst()
                .map(RowChange::value)
                .orElse(null);
    }

    private void learn(byte @Nullable [] planRow, byte @Nullable [] changesRow) {
        Moment next;
        boolean newer;
        synchronized (this) {
            Moment before = moment;
            ClusterPlan plan = planRow == null ? before.plan : PlanCodec.decode(ByteBuffer.wrap(planRow));
            ClusterChanges changes =
                    changesRow == null ? before.changes : ChangesCodec.decode(ByteBuffer.wrap(changesRow));
            newer = plan.version() > before.plan.version();
            boolean newerChanges = changes.version() > before.changes.version();
            next = new Moment(newer ? plan : before.plan, newerChanges ? changes : before.changes);
            moment = next;
        }
        if (planRow != null) {
            recorded = true;
        }
        if (newer) {
            disk.execute(() -> changed(next.plan));
        }
    }

    private void changed(ClusterPlan plan) {
        log.atInfo()
                .addKeyValue("version", plan.version())
                .addKeyValue("nodes", plan.nodes().size())
                .log("the cluster's plan changed");
        identity.keep(plan);
        listeners.forEach(listener -> listener.accept(plan));
    }
}
