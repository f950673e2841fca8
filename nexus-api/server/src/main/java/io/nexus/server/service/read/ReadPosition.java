package io.nexus.server.service.read;

import io.nexus.cluster.replication.records.RecordAge;
import io.nexus.cluster.replication.records.Records;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The position and staleness of one segment, or of the records, at the time of a read. Responses report it as
 * {@code as_of}.
 *
 * @param stalenessMillis an upper bound on the age of the data when the response was built; -1 if this node has had no
 *     bound since it started, or if its replica is not intact
 * @param recordsPosition the position of the records, which belong to no segment; null for a segment
 */
public record ReadPosition(
        int segment,
        int incarnation,
        long seq,
        long stalenessMillis,
        ReplicaRole role,
        @Nullable String recordsPosition) {
    public ReadPosition(int segment, int incarnation, long seq, long stalenessMillis, ReplicaRole role) {
        this(segment, incarnation, seq, stalenessMillis, role, null);
    }

    /** Returns the position of this node's records. Call it before reading them. */
    public static ReadPosition of(Records records) {
        RecordAge age = records.age();
        return new ReadPosition(0, 0, 0, age.stalenessMillis(), ReplicaRole.REPLICA, age.position());
    }

    /** Returns {@code segment.incarnation.seq}, or the position of the records. */
    public String position() {
        return recordsPosition == null ? segment + "." + incarnation + "." + seq : recordsPosition;
    }

    /** Returns the largest staleness, or -1 if any is unknown. */
    public static long stalenessMillis(List<ReadPosition> all) {
        long max = 0;
        for (ReadPosition part : all) {
            if (part.stalenessMillis < 0) {
                return -1;
            }
            max = Math.max(max, part.stalenessMillis);
        }
        return max;
    }

    /** Returns all positions, separated by spaces. */
    public static String position(List<ReadPosition> all) {
        if (all.size() == 1) {
            return all.get(0).position();
        }
        StringBuilder positions = new StringBuilder(16 * all.size());
        for (ReadPosition part : all) {
            positions.append(positions.isEmpty() ? "" : " ").append(part.position());
        }
        return positions.toString();
    }
}
