package io.nexus.statemachine.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Replaces small files atomically, so that even a power failure leaves either the old or the new content. */
public final class DurableFile {
    private DurableFile() {}

    /**
     * Returns once the new content is durable, in a file that only its owner can read. Blocks on disk. Only one thread
     * at a time may write a given file.
     */
    public static void replace(Path file, byte[] content) throws IOException {
        Path temporary = unusedTemporary(file);
        write(PrivateFiles.open(temporary), content);
        rename(temporary, file);
    }

    /** Like {@link #replace}, but the umask decides who can read the file. It is for certificates and settings. */
    public static void replacePublic(Path file, byte[] content) throws IOException {
        Path temporary = unusedTemporary(file);
        write(FileChannel.open(temporary, StandardOpenOption.CREATE, StandardOpenOption.WRITE), content);
        rename(temporary, file);
    }

    /** Deletes a leftover temporary file, which another user may have open. */
    private static Path unusedTemporary(Path file) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        return temporary;
    }

    private static void write(FileChannel out, byte[] content) throws IOException {
        try (out) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        }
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
