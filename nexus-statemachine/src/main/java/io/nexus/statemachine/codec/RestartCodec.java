package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.QueuedRestart;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;
import java.util.List;

/**
 * Encodes the queued part of a BNG's restart, in a command and in the segment's RESTARTS row. Both need feature level 3.
 *
 * <pre>
 * part: | instance | bng | is unbound: bool | restarted at | next unit | event time | is doubtful: bool |   numbers are vints
 * row:  | version | count | oldest first: part, queued at, is disproved: bool |
 * </pre>
 */
public final class RestartCodec {
    private static final int VERSION = 1;
    private static final int PART_BYTES_MIN = 6;

    private RestartCodec() {}

    public static byte[] encodeRow(List<QueuedRestart> parts) {
        ByteWriter writer = new ByteWriter().u8(VERSION);
        ListCodec.write(writer, parts, (out, part) -> {
            write(out, part.rest());
            out.vint(part.queuedAtMillis()).bool(part.isDisproved());
        });
        return writer.toByteArray();
    }

    /** Throws {@link MalformedBytesException} or IllegalArgumentException if the value is invalid. */
    public static List<QueuedRestart> decodeRow(byte[] value) {
        ByteReader reader = new ByteReader(value);
        int version = reader.u8();
        if (version != VERSION) {
            throw reader.malformed("RESTARTS row has unknown version " + version);
        }
        List<QueuedRestart> parts =
                ListCodec.read(reader, PART_BYTES_MIN, in -> new QueuedRestart(read(in), in.vint(), in.bool()));
        reader.end();
        return parts;
    }

    static void write(ByteWriter writer, EndBngSessions part) {
        LeaseUsageCodec.writeBng(writer.vint31(part.instance()), part.bng());
        writer.bool(part.isUnbound())
                .vint(part.restartedAtMillis())
                .vint(part.fromUnit())
                .vint(part.eventMillis())
                .bool(part.isDoubtful());
    }

    static EndBngSessions read(ByteReader reader) {
        return new EndBngSessions(
                reader.vint31(),
                LeaseUsageCodec.readBng(reader),
                reader.bool(),
                reader.vint(),
                reader.vint(),
                reader.vint(),
                reader.bool());
    }
}
