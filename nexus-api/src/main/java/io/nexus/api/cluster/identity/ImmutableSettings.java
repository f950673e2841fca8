package io.nexus.api.cluster.identity;

import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settings that a cluster is founded with and that can never change afterwards.
 *
 * @param clusterId UUID text; null: drawn by the founder
 * @param segmentCount 1 to 64
 * @param hashSeed of the ring
 * @param formatVersion {@link #FORMAT_VERSION} for every {@link FeatureLevel} that this build supports: the level may
 *     rise in the life of a cluster, so nodes negotiate it separately
 * @param virtualNodes points of each node on the ring, positive
 */
public record ImmutableSettings(
        @Nullable String clusterId, int segmentCount, long hashSeed, int formatVersion, int virtualNodes) {
    public static final int FORMAT_VERSION = 2;
    public static final int SEGMENTS_MAX = 64;

    public ImmutableSettings {
        if (clusterId != null) {
            clusterId = NodeIdentity.uuidText("cluster id", clusterId);
        }
        if (segmentCount < 1 || segmentCount > SEGMENTS_MAX) {
            throw new IllegalArgumentException("segment count " + segmentCount + " is not within 1 to " + SEGMENTS_MAX);
        }
        if (virtualNodes < 1) {
            throw new IllegalArgumentException("virtual nodes " + virtualNodes + " is not positive");
        }
    }

    /** Those of a founded cluster. */
    public static ImmutableSettings of(ClusterPlan plan) {
        int format = FeatureLevel.isSupported(plan.featureLevel()) ? FORMAT_VERSION : plan.formatVersion();
        return new ImmutableSettings(
                plan.clusterId(), plan.segmentCount(), plan.hashSeed(), format, plan.virtualNodes());
    }

    /** Each setting in which the two differ, with both values; a cluster id that one leaves open does not differ. */
    public List<Difference> differences(ImmutableSettings other) {
        List<Difference> found = new ArrayList<>();
        if (clusterId != null && other.clusterId != null) {
            compare(found, "cluster id", clusterId, other.clusterId);
        }
        compare(found, "cluster.segments", segmentCount, other.segmentCount);
        compare(found, "hash seed", hashSeed, other.hashSeed);
        compare(found, "hashring.virtual_nodes", virtualNodes, other.virtualNodes);
        compare(found, "format version", formatVersion, other.formatVersion);
        return found;
    }

    private static void compare(List<Difference> found, String key, Object mine, Object other) {
        if (!mine.equals(other)) {
            found.add(new Difference(key, mine.toString(), other.toString()));
        }
    }

    /**
     * A setting in which two nodes differ.
     *
     * @param key as the configuration spells it, or what it is called where it is no key
     */
    public record Difference(String key, String mine, String other) {}
}
