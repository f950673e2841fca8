package io.nexus.cluster.replication.records;

import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.VersionVector;
import java.util.Locale;
import java.util.zip.CRC32C;

/**
 * The position and staleness of a node's records.
 *
 * @param position {@code records.<count>.<checksum>}: the number of writes from all nodes that the replica contains,
 *     and a checksum of its version vector. Replicas at equal positions have the same records.
 * @param stalenessMillis an upper bound on the replica's staleness, or -1 if it is unknown
 */
public record RecordAge(String position, long stalenessMillis) {
    static String position(VersionVector vector) {
        CRC32C crc = new CRC32C();
        crc.update(RevisionCodec.encode(vector));
        return String.format(Locale.ROOT, "records.%d.%08x", vector.size(), crc.getValue());
    }
}
