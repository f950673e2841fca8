package io.nexus.crdt;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes a change set as: version, position ({@link PositionCodec}), rows ({@link RowCodec}), CRC-32C of all preceding
 * bytes. The encoding is unique, so a relay forwards the same bytes that it would produce. Stateless.
 */
public final class StepCodec {
    static final byte VERSION = 1;
    private static final int HEADER_BYTES = 1 + PositionCodec.BYTES;
    private static final int CRC_BYTES = 4;

    private StepCodec() {}

    public static int size(Step step) {
        return HEADER_BYTES + RowCodec.size(step.changes()) + CRC_BYTES;
    }

    public static byte[] encode(Step step) {
        byte[] bytes = new byte[size(step)];
        ByteBuffer out = ByteBuffer.wrap(bytes);
        out.put(VERSION);
        PositionCodec.put(out, step.after());
        RowCodec.put(out, step.changes());
        out.putInt(crc(bytes));
        return bytes;
    }

    /** Decodes a change set, or throws {@link CorruptBytesException} if it is truncated, corrupt or of an unknown version. */
    public static Step decode(byte[] bytes) {
        if (bytes.length < HEADER_BYTES + CRC_BYTES) {
            throw new CorruptBytesException("change set is truncated at " + bytes.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (in.getInt(bytes.length - CRC_BYTES) != crc(bytes)) {
            throw new CorruptBytesException("change set has a wrong checksum");
        }
        in.limit(bytes.length - CRC_BYTES);
        byte version = in.get();
        if (version != VERSION) {
            throw new CorruptBytesException("change set has unknown version " + version + ", expected " + VERSION);
        }
        Position after = PositionCodec.read(in);
        List<RowChange> changes = RowCodec.read(in);
        return new Step(after, changes);
    }

    private static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - CRC_BYTES);
        return (int) crc.getValue();
    }
}
