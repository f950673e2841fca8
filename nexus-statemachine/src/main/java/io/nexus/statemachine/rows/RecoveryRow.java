package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.storage.RowReader;

/**
 * Value of the RECOVERY row of a segment that was rebuilt: whether the allocations found on other replicas have been
 * reconciled. A segment that was never rebuilt has no such row.
 *
 * <pre>
 * +---------+-----------------+---------+--------------+------------------+---------------+
 * | version | incarnation u32 | settled | adopted vint | quarantined vint | collided vint |
 * +---------+-----------------+---------+--------------+------------------+---------------+
 * </pre>
 *
 * <p>Version 2 appends the time {@code blocksPausedAtMillis} as a vint. Only a segment with a pool that has blocks writes it.
 *
 * @param incarnation the incarnation with which the recovery began
 * @param settled false while new allocations are blocked
 * @param adopted allocations from other replicas that were added to the segment
 * @param quarantined addresses from other replicas that are quarantined because their holder has another one
 * @param collided allocations from other replicas whose address has a different holder
 * @param blocksPausedAtMillis when the hour began in which the rebuilt segment binds no block; 0 if it has not begun
 */
public record RecoveryRow(
        int incarnation, boolean settled, long adopted, long quarantined, long collided, long blocksPausedAtMillis) {
    private static final int VERSION = 1;
    private static final int VERSION_WITH_PAUSE = 2;

    /** Returns false while a rebuilt segment awaits allocations from other replicas. May block on disk. */
    public static boolean isSettled(RowReader segment) {
        byte[] row = segment.get(RowKeys.recovery());
        return row == null || decode(row).settled();
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter()
                .u8(blocksPausedAtMillis == 0 ? VERSION : VERSION_WITH_PAUSE)
                .u32(incarnation)
                .bool(settled)
                .vint(adopted)
                .vint(quarantined)
                .vint(collided);
        return (blocksPausedAtMillis == 0 ? out : out.vint(blocksPausedAtMillis)).toByteArray();
    }

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} if the value is invalid.
     */
    public static RecoveryRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION && version != VERSION_WITH_PAUSE) {
            throw in.malformed("recovery row has unknown version " + version);
        }
        long incarnation = in.u32();
        if (incarnation > Integer.MAX_VALUE) {
            throw in.malformed("recovery row has incarnation " + incarnation + ", which is out of range");
        }
        RecoveryRow row = new RecoveryRow(
                (int) incarnation, in.bool(), in.vint(), in.vint(), in.vint(), version == VERSION ? 0 : in.vint());
        if (version == VERSION_WITH_PAUSE && row.blocksPausedAtMillis == 0) {
            throw in.malformed("recovery row of version 2 has no time");
        }
        in.end();
        return row;
    }
}
