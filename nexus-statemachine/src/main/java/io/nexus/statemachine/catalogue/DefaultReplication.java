package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.storage.RowReader;

/**
 * The voters per segment for nodes that do not set {@code hashring.replication}. The meta group records the number at
 * bootstrap, so a cluster that shrinks or is recovered grows back to it, and an upgraded cluster keeps three.
 */
public final class DefaultReplication {
    public static final int SMALL = 3;
    public static final int LARGE = 5;

    private DefaultReplication() {}

    /** Returns the default of a cluster that is bootstrapped with this topology. */
    public static int of(ClusterPlan initial) {
        return initial.featureLevel() >= FeatureLevel.LEVEL_3
                        && initial.voters(1).size() >= LARGE
                ? LARGE
                : SMALL;
    }

    /** Returns the recorded default, or 0 if this replica of the meta group has no topology yet. */
    public static int read(RowReader meta) {
        if (meta.get(CatalogueKeys.plan()) == null) {
            return 0;
        }
        return meta.get(CatalogueKeys.prefix(CatalogueKeys.FIVE_VOTERS)) == null ? SMALL : LARGE;
    }

    static void record(ClusterPlan initial, PendingRows pending) {
        if (of(initial) == LARGE) {
            pending.put(CatalogueKeys.prefix(CatalogueKeys.FIVE_VOTERS), new byte[] {1});
        }
    }
}
