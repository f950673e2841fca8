package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.Claimant;

/**
 * Value of a RESERVATION row: the claimant for which a unit is reserved. When the reservation ends, the same value
 * moves to a PAST_RESERVATION row, whose key contains the end time.
 *
 * <pre>
 * +---------+----------+--------------------------+----------------+
 * | version | kind: u8 | name: vint length, UTF-8 | since ms: vint |
 * +---------+----------+--------------------------+----------------+
 * </pre>
 *
 * @param sinceMillis the start of the reservation, or 0 if unknown because a version 1 row does not store it
 */
public record ReservationRow(Claimant claimant, long sinceMillis) {
    private static final int VERSION_WITHOUT_SINCE = 1;
    private static final int VERSION = 2;
    private static final int NAME_BYTES_MAX = 512;

    public byte[] encode() {
        return new ByteWriter()
                .u8(VERSION)
                .u8(claimant.kind().ordinal())
                .string(claimant.name())
                .vint(sinceMillis)
                .toByteArray();
    }

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytes} if the value is invalid.
     */
    public static ReservationRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION && version != VERSION_WITHOUT_SINCE) {
            throw in.malformed("reservation row has unknown version " + version);
        }
        int kind = in.u8();
        if (kind >= Claimant.Kind.values().length) {
            throw in.malformed("reservation has unknown kind " + kind);
        }
        Claimant claimant = new Claimant(Claimant.Kind.values()[kind], in.string(NAME_BYTES_MAX));
        long sinceMillis = version == VERSION ? in.vint() : 0;
        in.end();
        return new ReservationRow(claimant, sinceMillis);
    }
}
