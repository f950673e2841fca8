package io.nexus.api.replication.records;

import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.VersionVector;
import java.util.Locale;
import java.util.zip.CRC32C;

/**
 * How far a node's records are.
 *
 * @param position {@code records.writes.check}: how many writes of all nodes it has, and a checksum of which; copies with
 *     equal positions have the same records
 * @param stalenessMillis at most this old; -1: not known
 */
public record RecordAge(String position, long stalenessMillis) {
    static String position(VersionVector vector) {
        CRC32C crc = new CRC32C();
        crc.update(RevisionCodec.encode(vector));
        return String.format(Locale.ROOT, "records.%d.%08x", vector.size(), crc.getValue());
    }
}
