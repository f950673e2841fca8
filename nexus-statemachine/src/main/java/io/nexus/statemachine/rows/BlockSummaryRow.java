package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.storage.RowReader;

/**
 * Value of a pool's BLOCK_SUMMARY row. Only a pool that has, or once had, a block length has the row.
 *
 * <pre>
 * | version | paused until | bound blocks | outside leases |          vints, the time is in ms
 * </pre>
 *
 * @param pausedUntilMillis until this time, BNGs may announce blocks that differ from the rows, as after a restore. The pool
 *     then binds no block, and no block may be published for routing.
 * @param outsideLeases the leases outside their BNG's blocks, which each need a host route
 */
public record BlockSummaryRow(long pausedUntilMillis, long boundBlocks, long outsideLeases) {
    public static final BlockSummaryRow NONE = new BlockSummaryRow(0, 0, 0);

    private static final int VERSION = 1;

    /**
     * Reads a pool's summary, or returns {@link #NONE}. The pause after a recovery has the end {@link Long#MAX_VALUE} until the
     * segment has applied the command that starts its hour. May block on disk.
     */
    public static BlockSummaryRow of(RowReader segment, int instance) {
        // The recovery row is read first, because the batch that gives it a time also writes the pause.
        byte[] recovery = segment.get(RowKeys.recovery());
        byte[] value = segment.get(RowKeys.blockSummary(instance));
        BlockSummaryRow row = value == null ? NONE : decode(value);
        return value != null && recovery != null && RecoveryRow.decode(recovery).blocksPausedAtMillis() == 0
                ? new BlockSummaryRow(Long.MAX_VALUE, row.boundBlocks, row.outsideLeases)
                : row;
    }

    public byte[] encode() {
        return new ByteWriter()
                .u8(VERSION)
                .vint(pausedUntilMillis)
                .vint(boundBlocks)
                .vint(outsideLeases)
                .toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} if the value is invalid. */
    public static BlockSummaryRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("block summary row has unknown version " + version);
        }
        BlockSummaryRow row = new BlockSummaryRow(in.vint(), in.vint(), in.vint());
        in.end();
        return row;
    }
}
