package io.nexus.statemachine.codec;

import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.GroupEntry;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes a pool group of the catalogue. {@link OutcomeCodec} embeds this format, so a change here changes that format
 * too.
 */
public final class GroupEntryCodec {
    private static final int VERSION = 1;

    private GroupEntryCodec() {}

    public static byte[] encode(GroupEntry entry) {
        return Framed.encode(VERSION, entry, GroupEntryCodec::write);
    }

    /** Decodes a pool group, or throws {@link MalformedBytesException}. */
    public static GroupEntry decode(ByteBuffer buffer) {
        return Framed.decode(buffer, VERSION, "a pool group entry", GroupEntryCodec::read);
    }

    static void write(ByteWriter writer, GroupEntry entry) {
        writer.vint31(entry.instance()).vint31(entry.home()).vint31(entry.revision());
        writer.string(entry.id()).string(entry.space()).bool(entry.family() == Family.IPV6);
        writeNames(writer, entry.pools());
    }

    static GroupEntry read(ByteReader reader) {
        int instance = reader.vint31();
        int home = reader.vint31();
        int revision = reader.vint31();
        String id = reader.string();
        String space = reader.string();
        Family family = reader.bool() ? Family.IPV6 : Family.IPV4;
        return new GroupEntry(id, space, family, readNames(reader), instance, home, revision);
    }

    static void writeNames(ByteWriter writer, List<String> names) {
        ListCodec.write(writer, names, ByteWriter::string);
    }

    static List<String> readNames(ByteReader reader) {
        return ListCodec.read(reader, 1, ByteReader::string);
    }
}
