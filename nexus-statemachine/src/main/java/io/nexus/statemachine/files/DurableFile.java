package io.nexus.statemachine.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** Replaces, renames and syncs files, so that even a power failure leaves either the old or the new content. */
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

    /** Renames a file or directory atomically, and returns once its new name is durable. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        sync(Objects.requireNonNull(to.toAbsolutePath().getParent()));
    }

    /**
     * Blocks until the file, or the entries of the directory, are durable. Ratis interrupts its threads when a replica
     * changes its role, which must not look like a failed disk, so this method defers an interrupt until it returns.
     */
    public static void sync(Path path) throws IOException {
        force(path, true);
    }

    /** Like {@link #sync}, but leaves out the file's timestamps, which would cost a commit of the journal. */
    public static void syncContent(Path file) throws IOException {
        force(file, false);
    }

    private static void force(Path path, boolean metadata) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
                    channel.force(metadata);
                    return;
                } catch (ClosedByInterruptException e) {
                    interrupted |= Thread.interrupted();
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
