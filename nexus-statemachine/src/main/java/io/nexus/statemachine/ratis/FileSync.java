package io.nexus.statemachine.ratis;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Forces a file or a directory to disk. */
final class FileSync {
    private FileSync() {}

    /**
     * Blocks until the file, or the entries of the directory, are durable. Ratis interrupts its threads when a replica
     * changes its role, which must not look like a failed disk, so this method defers an interrupt until it returns.
     */
    static void sync(Path path) throws IOException {
        force(path, true);
    }

    /** Like {@link #sync}, but leaves out the file's timestamps, which would cost a commit of the journal. */
    static void syncContent(Path file) throws IOException {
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
