package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.Restoration;

/**
 * Value of a RESTORATION row: the progress of a pool instance's restore. The row remains after the restore, so that the
 * same backup is never applied twice.
 *
 * <pre>
 * +---------+------------+-----------+-------+--------------+---------------+
 * | version | backup u64 | stage: u8 | exact | entered vint | left out vint |
 * +---------+------------+-----------+-------+--------------+---------------+
 * </pre>
 */
public record RestorationRow(Restoration restoration) {
    private static final int VERSION = 1;

    public byte[] encode() {
        return new ByteWriter(24)
                .u8(VERSION)
                .u64(restoration.backup())
                .u8(restoration.stage().ordinal())
                .bool(restoration.exact())
                .vint(restoration.entered())
                .vint(restoration.leftOut())
                .toByteArray();
    }

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if
     * the value is invalid.
     */
    public static RestorationRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("restoration row has unknown version " + version);
        }
        long backup = in.u64();
        int stage = in.u8();
        if (stage >= Restoration.Stage.values().length) {
            throw in.malformed("restoration has unknown stage " + stage);
        }
        Restoration restoration =
                new Restoration(backup, Restoration.Stage.values()[stage], in.bool(), in.vint(), in.vint());
        in.end();
        return new RestorationRow(restoration);
    }
}
