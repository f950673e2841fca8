package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.AllocationCodec;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.Allocation;
import java.nio.ByteBuffer;

/**
 * Value of a GROUP_BINDING row in a pool group's home segment. It binds a holder to an allocation in another segment, and
 * stores that allocation as it was when the holder claimed it.
 *
 * <pre>
 * +---------+---------------------------------------------+
 * | version | allocation, see {@link AllocationCodec}     |
 * +---------+---------------------------------------------+
 * </pre>
 */
public record BindingRow(Allocation claimed) {
    private static final int VERSION = 1;

    public byte[] encode() {
        return new ByteWriter(96)
                .u8(VERSION)
                .raw(AllocationCodec.encode(claimed))
                .toByteArray();
    }

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} if the value is invalid.
     */
    public static BindingRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("pool group binding row has unknown version " + version);
        }
        return new BindingRow(AllocationCodec.decode(ByteBuffer.wrap(value, 1, value.length - 1)));
    }
}
