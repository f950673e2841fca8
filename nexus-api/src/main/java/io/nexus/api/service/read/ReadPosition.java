package io.nexus.api.service.read;

import io.nexus.api.replication.records.RecordAge;
import io.nexus.api.replication.records.Records;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * @param stalenessMillis what was read is at most this old now that it is answered; -1: not known since this node
 *     started, or because the copy here is not to be trusted
 * @param records position of the records, which lie in no segment; null: it is a segment's row
 */
public record ReadPosition(
        int segment,
        int incarnation,
        long seq,
        long stalenessMillis,
        ReplicaRole role,
        @Nullable String records) {
    public ReadPosition(int segment, int incarnation, long seq, long stalenessMillis, ReplicaRole role) {
        this(segment, incarnation, seq, stalenessMillis, role, null);
    }

    /** Of this node's records. To be asked before they are read. */
    public static ReadPosition of(Records records) {
        RecordAge age = records.age();
        return new ReadPosition(0, 0, 0, age.stalenessMillis(), ReplicaRole.REPLICA, age.position());
    }

    /** {@code segment.incarnation.seq}, or that of the records. */
    public String position() {
        return records == null ? segment + "." + incarnation + "." + seq : records;
    }

    /** Of what was read from all of them: at most this old, in milliseconds; -1: not known. */
    public static long stalenessMillis(List<ReadPosition> all) {
        long worst = 0;
        for (ReadPosition part : all) {
            if (part.stalenessMillis < 0) {
                return -1;
            }
            worst = Math.max(worst, part.stalenessMillis);
        }
        return worst;
    }

    /** The positions of all of them, separated by spaces. */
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
