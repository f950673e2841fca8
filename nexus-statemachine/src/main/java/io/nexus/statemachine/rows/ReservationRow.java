package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.Claimant;

/**
 * Value of a RESERVATION row: the claimant for which a unit is reserved. Once that is over the same value is a
 * PAST_RESERVATION row, whose key says until when it was.
 *
 * <pre>
 * +---------+----------+--------------------------+----------------+
 * | version | kind: u8 | name: vint length, UTF-8 | since ms: vint |
 * +---------+----------+--------------------------+----------------+
 * </pre>
 *
 * @param sinceMillis 0: it is not known, as of a row of version 1, which does not say it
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

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytes} if it is no such row. */
    public static ReservationRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION && version != VERSION_WITHOUT_SINCE) {
            throw in.malformed("reservation row of unknown version " + version);
        }
        int kind = in.u8();
        if (kind >= Claimant.Kind.values().length) {
            throw in.malformed("reservation of unknown kind " + kind);
        }
        Claimant claimant = new Claimant(Claimant.Kind.values()[kind], in.string(NAME_BYTES_MAX));
        long sinceMillis = version == VERSION ? in.vint() : 0;
        in.end();
        return new ReservationRow(claimant, sinceMillis);
    }
}
