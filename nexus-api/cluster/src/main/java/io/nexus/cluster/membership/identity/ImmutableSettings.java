package io.nexus.cluster.membership.identity;

import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings that are fixed when a cluster is bootstrapped. Only a segment count that no node has configured can grow.
 *
 * @param clusterId a UUID; null to generate one at bootstrap
 * @param segmentCount 1 to 64, or {@link #AUTO_SEGMENTS}
 * @param hashSeed the seed of the hash ring
 * @param formatVersion {@link #FORMAT_VERSION} for every {@link FeatureLevel} that this build supports: the level may
 *     rise in the life of a cluster, so nodes negotiate it separately
 * @param virtualNodes the number of points per node on the hash ring; positive
 */
public record ImmutableSettings(
        @Nullable String clusterId, int segmentCount, long hashSeed, int formatVersion, int virtualNodes) {
    public static final int FORMAT_VERSION = 2;
    public static final int MAX_SEGMENTS = 64;
    /** The segment count of a node that accepts its cluster's count. A new cluster gets {@link #defaultSegments}. */
    public static final int AUTO_SEGMENTS = 0;

    private static final int MIN_DEFAULT_SEGMENTS = 3;

    public ImmutableSettings {
        if (clusterId != null) {
            clusterId = NodeIdentity.uuidText("cluster id", clusterId);
        }
        if (segmentCount != AUTO_SEGMENTS) {
            requireSegmentCount(segmentCount);
        }
        if (virtualNodes < 1) {
            throw new IllegalArgumentException("the number of virtual nodes must be positive, but is " + virtualNodes);
        }
    }

    /** Returns the settings of an existing cluster. */
    public static ImmutableSettings of(ClusterPlan plan) {
        int format = FeatureLevel.isSupported(plan.featureLevel()) ? FORMAT_VERSION : plan.formatVersion();
        return new ImmutableSettings(
                plan.clusterId(),
                requireSegmentCount(plan.ringSegments().size()),
                plan.hashSeed(),
                format,
                plan.virtualNodes());
    }

    /** Returns the segment count of a new cluster whose nodes configure none: one leader per node, at least three. */
    public static int defaultSegments(int foundingNodes) {
        return Math.min(MAX_SEGMENTS, Math.max(MIN_DEFAULT_SEGMENTS, foundingNodes));
    }

    private static int requireSegmentCount(int count) {
        if (count < 1 || count > MAX_SEGMENTS) {
            throw new IllegalArgumentException(
                    "segment count must be between 1 and " + MAX_SEGMENTS + ", but is " + count);
        }
        return count;
    }

    public boolean hasAutoSegments() {
        return segmentCount == AUTO_SEGMENTS;
    }

    public ImmutableSettings withSegmentCount(int count) {
        return new ImmutableSettings(clusterId, count, hashSeed, formatVersion, virtualNodes);
    }

    /** Returns the settings that differ, with both values. An unset cluster id or segment count matches any other. */
    public List<Difference> differences(ImmutableSettings other) {
        List<Difference> differences = new ArrayList<>();
        if (clusterId != null && other.clusterId != null) {
            compare(differences, "cluster id", clusterId, other.clusterId);
        }
        if (!hasAutoSegments() && !other.hasAutoSegments()) {
            compare(differences, "cluster.segments", segmentCount, other.segmentCount);
        }
        compare(differences, "hash seed", hashSeed, other.hashSeed);
        compare(differences, "hashring.virtual_nodes", virtualNodes, other.virtualNodes);
        compare(differences, "format version", formatVersion, other.formatVersion);
        return differences;
    }

    private static void compare(List<Difference> differences, String key, Object ours, Object other) {
        if (!ours.equals(other)) {
            differences.add(new Difference(key, ours.toString(), other.toString()));
        }
    }

    /**
     * A setting that has two different values.
     *
     * @param key the configuration key, or a description if the setting has no key
     */
    public record Difference(String key, String ours, String other) {}
}
