package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.BlockLayout;

/**
 * Value of a BLOCK row: a {@linkplain BlockLayout block} that is bound to a BNG or has been released. A block that was never
 * bound has no row. The row needs feature level 2.
 *
 * <pre>
 * | version | gateway id | released at | own leases | other leases |          numbers are vints, the time is in ms
 * </pre>
 *
 * @param gateway the gateway id of the BNG; empty after a release
 * @param releasedAtMillis 0 while the block is bound
 * @param ownLeases the leases in the block that have the BNG's gateway id; 0 after a release
 * @param otherLeases the other leases in the block; 0 after a release
 */
public record BlockRow(String gateway, long releasedAtMillis, long ownLeases, long otherLeases) {
    private static final int VERSION = 1;

    public boolean isBound() {
        return !gateway.isEmpty();
    }

    /** Returns the time from which a released block may be bound again. */
    public long restsUntilMillis() {
        return releasedAtMillis + BlockLayout.REST_MILLIS;
    }

    /** True if a BNG may be announcing the block, because it is bound or was released less than an hour ago. */
    public boolean isInUse(long nowMillis) {
        return isBound() || nowMillis < restsUntilMillis();
    }

    public byte[] encode() {
        return new ByteWriter()
                .u8(VERSION)
                .string(gateway)
                .vint(releasedAtMillis)
                .vint(ownLeases)
                .vint(otherLeases)
                .toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} if the value is invalid. */
    public static BlockRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("block row has unknown version " + version);
        }
        BlockRow row = new BlockRow(in.string(), in.vint(), in.vint(), in.vint());
        in.end();
        return row;
    }
}
