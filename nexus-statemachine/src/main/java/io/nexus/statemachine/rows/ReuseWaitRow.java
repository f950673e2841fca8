package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;

/**
 * Value of a REUSE_WAIT row: a session may still use this address, until the tables of the pool's BNGs show otherwise. The row is
 * independent of the address's ALLOCATION row, so no accounting report can remove it. Needs feature level 5.
 *
 * <pre>
 * | version | since: vint | subscriber: vint length, UTF-8 |
 * </pre>
 *
 * @param sinceMillis when the last lease ended, or when a table last showed the address
 * @param subscriber the only subscriber who may be using the address; empty if that is unknown
 */
public record ReuseWaitRow(long sinceMillis, String subscriber) {
    private static final int VERSION = 1;

    public byte[] encode() {
        return new ByteWriter().u8(VERSION).vint(sinceMillis).string(subscriber).toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} if the value is invalid. */
    public static ReuseWaitRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        if (in.u8() != VERSION) {
            throw in.malformed("reuse wait row has an unknown version");
        }
        ReuseWaitRow row = new ReuseWaitRow(in.vint(), in.string(AllocationRow.SUBSCRIBER_BYTES_MAX));
        in.end();
        return row;
    }
}
