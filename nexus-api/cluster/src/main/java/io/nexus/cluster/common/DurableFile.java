package io.nexus.cluster.common;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Replaces small files atomically, so that even a power failure leaves either the old or the new content. */
public final class DurableFile {
    private DurableFile() {}

    /** Returns once the new content is durable. Blocks on disk. Only one thread at a time may write a given file. */
    public static void replace(Path file, byte[] content) throws IOException {
        write(file, content);
    }

    /** Like {@link #replace}, but the file has mode 0600 from its creation. */
    public static void replaceSecret(Path file, byte[] content) throws IOException {
        // A leftover temporary file would keep its permissions.
        Files.deleteIfExists(temporary(file));
        write(file, content, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    private static Path temporary(Path file) {
        return file.resolveSibling(file.getFileName() + ".new");
    }

    private static void write(Path file, byte[] content, FileAttribute<?>... attributes) throws IOException {
        Path temporary = temporary(file);
        Set<StandardOpenOption> options =
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        try (FileChannel out = FileChannel.open(temporary, options, attributes)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncParent(file);
    }

    /** Renames a file or directory within its parent, atomically and durably. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        syncParent(to);
    }

    private static void syncParent(Path file) throws IOException {
        try (FileChannel directory = FileChannel.open(file.toAbsolutePath().getParent(), StandardOpenOption.READ)) {
            directory.force(true);
        }
    }
}
