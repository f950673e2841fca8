package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ChangesCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.codec.TokenCodec;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.JoinToken;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the meta group's cluster state: the topology, the changes in progress and the join tokens.
 *
 * @param plan null until the cluster is bootstrapped
 */
record ClusterState(@Nullable ClusterPlan plan, ClusterChanges changes, List<JoinToken> tokens) {
    static final ClusterState NOT_BOOTSTRAPPED = new ClusterState(null, ClusterChanges.NONE, List.of());

    ClusterState {
        tokens = List.copyOf(tokens);
    }

    int featureLevel() {
        return plan == null ? FeatureLevel.BASE : plan.featureLevel();
    }

    static ClusterState read(Rows rows) {
        byte[] plan = rows.get(CatalogueKeys.plan());
        byte[] changes = rows.get(CatalogueKeys.changes());
        byte[] tokens = rows.get(CatalogueKeys.tokens());
        return new ClusterState(
                plan == null ? null : PlanCodec.decode(ByteBuffer.wrap(plan)),
                changes == null ? ClusterChanges.NONE : ChangesCodec.decode(ByteBuffer.wrap(changes)),
                tokens == null ? List.of() : TokenCodec.decode(ByteBuffer.wrap(tokens)));
    }

    /** Writes the rows that differ from the previous state. */
    void write(ClusterState before, PendingRows pending) {
        ClusterPlan current = plan;
        if (current != null && !current.equals(before.plan)) {
            pending.put(CatalogueKeys.plan(), PlanCodec.encode(current));
        }
        if (!changes.equals(before.changes)) {
            pending.put(CatalogueKeys.changes(), ChangesCodec.encode(changes));
        }
        if (!tokens.equals(before.tokens)) {
            pending.put(CatalogueKeys.tokens(), TokenCodec.encode(tokens));
        }
    }

    boolean has(int segment) {
        return plan != null && plan.has(segment);
    }

    ClusterState with(ClusterPlan newPlan) {
        return new ClusterState(newPlan, changes, tokens);
    }

    ClusterState with(ClusterChanges newChanges) {
        return new ClusterState(plan, newChanges, tokens);
    }

    ClusterState with(List<JoinToken> newTokens) {
        return new ClusterState(plan, changes, newTokens);
    }
}
