package io.nexus.cli.system.nemesis;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The content of the Raft log file that a stopped node was appending to. The file holds an 8-byte header, the entries and
 * then preallocated zeros. An entry is a varint length, the data, and a CRC32C of both.
 */
final class OpenLog {
    private static final int HEADER_BYTES = 8;

    private final Path file;
    private final byte[] bytes;

    private OpenLog(Path file) throws IOException {
        this.file = file;
        this.bytes = Files.readAllBytes(file);
    }

    /** Reads the open file of every Raft group in a data directory. */
    static List<OpenLog> below(Path data) throws IOException {
        List<OpenLog> logs = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(data)) {
            for (Path path : tree.toList()) {
                if (path.getFileName().toString().startsWith("log_inprogress_")) {
                    logs.add(new OpenLog(path));
                }
            }
        }
        return logs;
    }

    Path file() {
        return file;
    }

    /** Returns the offset after the last byte that is not zero. */
    int end() {
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    boolean contains(String text) {
        return new String(bytes, StandardCharsets.ISO_8859_1).contains(text);
    }

    /** Returns whether anything but zeros follows the last of the consecutive intact entries. */
    boolean isTorn() {
        int offset = HEADER_BYTES;
        for (int size = intactEntrySize(offset); size > 0; size = intactEntrySize(offset)) {
            offset += size;
        }
        return end() > offset;
    }

    /** Returns 0 if no intact entry starts at the offset. */
    private int intactEntrySize(int offset) {
        if (offset >= bytes.length) {
            return 0;
        }
        CodedInputStream entry = CodedInputStream.newInstance(bytes, offset, bytes.length - offset);
        try {
            entry.skipRawBytes(entry.readRawVarint32());
            int checked = entry.getTotalBytesRead();
            CRC32C crc = new CRC32C();
            crc.update(bytes, offset, checked);
            int stored = ByteBuffer.wrap(entry.readRawBytes(Integer.BYTES)).getInt();
            return stored == (int) crc.getValue() ? entry.getTotalBytesRead() : 0;
        } catch (IOException pastTheEnd) {
            return 0;
        }
    }
}
