package io.nexus.cluster.membership.ring;

import io.nexus.statemachine.catalogue.DefaultReplication;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.storage.RowReader;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The voters per segment that this node aims for: {@code hashring.replication}, or else the cluster's
 * {@link DefaultReplication}. Thread-safe; reads the store only until it has found the default.
 */
public final class ReplicationFactor {
    private final int configured;
    private final RowReader meta;
    private final Supplier<@Nullable ClusterPlan> topology;
    private volatile int recorded;

    /**
     * @param configured 0 for the cluster's default
     * @param topology decides until the meta group has recorded the default; supplies null on a blank node
     */
    public ReplicationFactor(int configured, RowReader meta, Supplier<@Nullable ClusterPlan> topology) {
        this.configured = configured;
        this.meta = meta;
        this.topology = topology;
    }

    public static ReplicationFactor fixed(int voters) {
        return new ReplicationFactor(voters, key -> null, () -> null);
    }

    public int get() {
        return resolve(configured);
    }

    /** Returns what a value of {@code hashring.replication} means in this cluster. */
    public int resolve(int setting) {
        if (setting != 0) {
            return setting;
        }
        int known = recorded != 0 ? recorded : DefaultReplication.read(meta);
        if (known != 0) {
            recorded = known;
            return known;
        }
        ClusterPlan initial = topology.get();
        return initial == null ? DefaultReplication.SMALL : DefaultReplication.of(initial);
    }
}
