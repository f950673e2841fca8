package io.nexus.statemachine.codec;

import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.statemachine.model.Incarnation;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes an {@link Incarnation}. The format is used in a row of the meta group, in commands, and in the recovery file
 * of a node that has lost its meta group.
 */
public final class IncarnationCodec {
    private static final int VERSION = 1;

    private IncarnationCodec() {}

    public static byte[] encode(Incarnation incarnation) {
        return Framed.encode(VERSION, incarnation, IncarnationCodec::write);
    }

    /** Decodes an incarnation, or throws {@link MalformedBytesException}. */
    public static Incarnation decode(ByteBuffer buffer) {
        return Framed.decode(buffer, VERSION, "an incarnation", IncarnationCodec::read);
    }

    static void write(ByteWriter writer, Incarnation incarnation) {
        writer.u16(incarnation.segment()).vint31(incarnation.number()).u64(incarnation.nonce());
        writer.raw(PositionCodec.encode(incarnation.parent()));
        ListCodec.write(writer, incarnation.members(), ByteWriter::string);
        writer.bool(incarnation.holding());
    }

    static Incarnation read(ByteReader reader) {
        int segment = reader.u16();
        int number = reader.vint31();
        long nonce = reader.u64();
        Position parent = PositionCodec.decode(reader.raw(PositionCodec.BYTES));
        List<String> members = ListCodec.read(reader, 1, ByteReader::string);
        return new Incarnation(segment, number, nonce, parent, members, reader.bool());
    }
}
