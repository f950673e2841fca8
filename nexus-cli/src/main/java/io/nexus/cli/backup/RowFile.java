package io.nexus.cli.backup;

import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.RowCodec;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a backup file of rows and deletions in key order. The file is a gzip stream of chunks; each chunk is
 * a 32-bit length followed by rows in the feed's encoding. Only the owner can read it, because it holds subscriber data
 * and the hashes of keys.
 */
final class RowFile {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int CHUNK_BYTES_MAX = 16 << 20;

    private RowFile() {}

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK does not provide SHA-256.", e);
        }
    }

    static String sha256(Path file) throws IOException {
        try (InputStream in = new DigestInputStream(Files.newInputStream(file), sha256())) {
            in.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of()
                    .formatHex(((DigestInputStream) in).getMessageDigest().digest());
        }
    }

    /** Writes a row file. Closing it does not fsync; {@code BackupRun} does that before it publishes the backup. */
    static final class Writer implements AutoCloseable {
        private final DataOutputStream out;
        private final List<RowChange> pending = new ArrayList<>();
        private int bytes;
        private long rows;

        Writer(Path path) throws IOException {
            OutputStream file = PrivateFiles.newOutputStream(path);
            out = new DataOutputStream(new GZIPOutputStream(new BufferedOutputStream(file)));
        }

        void put(RowChange row) throws IOException {
            pending.add(row);
            bytes += RowCodec.size(row);
            rows++;
            if (bytes >= CHUNK_BYTES) {
                flush();
            }
        }

        long rows() {
            return rows;
        }

        private void flush() throws IOException {
            if (!pending.isEmpty()) {
                byte[] chunk = RowCodec.encode(pending);
                out.writeInt(chunk.length);
                out.write(chunk);
                pending.clear();
                bytes = 0;
            }
        }

        @Override
        public void close() throws IOException {
            try (DataOutputStream closing = out) {
                flush();
                closing.flush();
            }
        }
    }

    static final class Reader implements AutoCloseable {
        private final Path path;
        private final DataInputStream in;
        private final Queue<RowChange> rows = new ArrayDeque<>();

        Reader(Path path) throws IOException {
            this.path = path;
            this.in = new DataInputStream(new GZIPInputStream(new BufferedInputStream(Files.newInputStream(path))));
        }

        /** Returns the next row, or null at the end. */
        @Nullable
        RowChange next() throws IOException {
            if (rows.isEmpty()) {
                int length;
                try {
                    length = in.readInt();
                } catch (EOFException e) {
                    return null;
                }
                if (length < 0 || length > CHUNK_BYTES_MAX) {
                    throw new BackupException(path + " is damaged: it has a chunk length of " + length + " bytes.");
                }
                try {
                    rows.addAll(RowCodec.decode(in.readNBytes(length)));
                } catch (CorruptBytesException e) {
                    throw new BackupException(path + " is damaged: " + e.getMessage());
                }
            }
            return rows.poll();
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
