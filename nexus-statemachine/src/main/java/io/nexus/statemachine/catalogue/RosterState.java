package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ChangesCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.codec.TokenCodec;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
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
record RosterState(@Nullable ClusterPlan plan, ClusterChanges changes, List<JoinToken> tokens) {
    static final RosterState UNFOUNDED = new RosterState(null, ClusterChanges.NONE, List.of());

    RosterState {
        tokens = List.copyOf(tokens);
    }

    static RosterState read(Rows rows) {
        byte[] plan = rows.get(CatalogueKeys.plan());
        byte[] changes = rows.get(CatalogueKeys.changes());
        byte[] tokens = rows.get(CatalogueKeys.tokens());
        return new RosterState(
                plan == null ? null : PlanCodec.decode(ByteBuffer.wrap(plan)),
                changes == null ? ClusterChanges.NONE : ChangesCodec.decode(ByteBuffer.wrap(changes)),
                tokens == null ? List.of() : TokenCodec.decode(ByteBuffer.wrap(tokens)));
    }

    /** Writes the rows that differ from the previous state. */
    void write(RosterState before, PendingRows pending) {
        ClusterPlan now = plan;
        if (now != null && !now.equals(before.plan)) {
            pending.put(CatalogueKeys.plan(), PlanCodec.encode(now));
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

    RosterState with(ClusterPlan newPlan) {
        return new RosterState(newPlan, changes, tokens);
    }

    RosterState with(ClusterChanges newChanges) {
        return new RosterState(plan, newChanges, tokens);
    }

    RosterState with(List<JoinToken> newTokens) {
        return new RosterState(plan, changes, newTokens);
    }
}
