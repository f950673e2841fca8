package io.nexus.cli.bench;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.DataDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The directory that holds the data of a benchmark's nodes. It may contain the user's own files, so only what the run
 * created is removed.
 *
 * @param isNew whether the run created the directory itself
 */
record NodesDirectory(Path path, int nodes, boolean isNew) {

    /**
     * Prepares {@code dir}, or a temporary directory if it is null. Refuses a directory that already holds node data.
     */
    static NodesDirectory prepare(@Nullable Path dir, int nodes) {
        try {
            if (dir == null) {
                return new NodesDirectory(Files.createTempDirectory("nexus-bench"), nodes, true);
            }
            Path absolute = dir.toAbsolutePath();
            for (int i = 1; i <= nodes; i++) {
                if (Files.exists(DataDirectories.node(absolute, i))) {
                    throw new CommandException(
                            ExitCode.REFUSED,
                            "The directory " + absolute + " already contains a node's data. Choose another --dir.");
                }
            }
            boolean isNew = !Files.exists(absolute);
            return new NodesDirectory(Files.createDirectories(absolute), nodes, isNew);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create a directory for the nodes", e);
        }
    }

    /** Creates a directory whose name starts with the prefix and is not in use. The caller removes it. */
    Path createSubdirectory(String prefix) {
        try {
            return Files.createTempDirectory(path, prefix);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create a directory in " + path, e);
        }
    }

    void remove() {
        try {
            DataDirectories.removeNodes(path, nodes);
            if (isNew) {
                Files.deleteIfExists(path);
            }
        } catch (DirectoryNotEmptyException e) {
            return; // Another process added files in the meantime.
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot remove " + path, e);
        }
    }
}
