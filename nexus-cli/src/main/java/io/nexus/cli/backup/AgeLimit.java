package io.nexus.cli.backup;

import io.nexus.api.v1.DescribeBackupResponse;
import io.nexus.crdt.PositionCodec;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The maximum staleness of the replicas that a backup reads. Without it, a partitioned node would produce a backup that
 * lacks committed writes, and the gap would stay unnoticed until a restore.
 *
 * @param max the limit, or null to accept any staleness
 */
public record AgeLimit(@Nullable Duration max) {
    public static final AgeLimit NONE = new AgeLimit(null);

    /** Returns the staleness of each segment in milliseconds, or -1 where it is unknown or an older node omits it. */
    static Map<Integer, Long> ages(DescribeBackupResponse cluster) {
        Map<Integer, Long> ages = new TreeMap<>();
        for (int i = 0; i < cluster.getPositionsCount(); i++) {
            int segment = PositionCodec.decode(cluster.getPositions(i).toByteArray()).stream();
            ages.put(segment, i < cluster.getAgesMsCount() ? cluster.getAgesMs(i) : -1);
        }
        return ages;
    }

    /** Returns the staleness that came with the rows, or -1 for an older node, whose missing value would read as 0. */
    static long age(DescribeBackupResponse cluster, long reportedMillis) {
        return cluster.getAgesMsCount() < cluster.getPositionsCount() ? -1 : reportedMillis;
    }

    /**
     * Checks the staleness of the given segments.
     *
     * @throws BackupException if a segment may exceed the limit
     */
    void require(Map<Integer, Long> ages) {
        if (max == null) {
            return;
        }
        String staleSegments = ages.entrySet().stream()
                .filter(age -> age.getValue() < 0 || age.getValue() > max.toMillis())
                .map(age -> age.getKey() + (age.getValue() < 0 ? " (unknown)" : " (" + age.getValue() / 1_000 + " s)"))
                .collect(Collectors.joining(", "));
        if (!staleSegments.isEmpty()) {
            throw BackupException.stale("The node's replicas of these segments may be older than " + max.toSeconds()
                    + " s: " + staleSegments
                    + ". The node is partitioned, or the segments have no leader. Use another node, or accept"
                    + " this with --max-age or --any-age.");
        }
    }
}
