package io.nexus.cluster.membership;

import io.nexus.statemachine.model.ClusterPlan;
import java.util.function.LongSupplier;

/** A cluster in which all nodes answer, and every copy is of this moment, or as old as the test says. */
public record SteadyCluster(String selfId, ClusterPlan plan, LongSupplier ageMillis) implements ClusterView {
    public SteadyCluster(String selfId, ClusterPlan plan) {
        this(selfId, plan, () -> 0);
    }

    @Override
    public Liveness liveness(String nodeId) {
        return new Liveness(State.UP, 0);
    }

    @Override
    public long stalenessMillis(int segment) {
        return ageMillis.getAsLong();
    }
}
