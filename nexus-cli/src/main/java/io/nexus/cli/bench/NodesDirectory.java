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
 * Where the nodes of one run have their data. It may be anybody's directory: only what the run made there is removed.
 *
 * @param isNew the run made the directory itself
 */
record NodesDirectory(Path path, int nodes, boolean isNew) {

    /** @param dir null: a temporary one */
    static NodesDirectory take(@Nullable Path dir, int nodes) {
        try {
            if (dir == null) {
                return new NodesDirectory(Files.createTempDirectory("nexus-bench"), nodes, true);
            }
            Path absolute = dir.toAbsolutePath();
            for (int i = 1; i <= nodes; i++) {
                if (Files.exists(DataDirectories.node(absolute, i))) {
                    throw new CommandException(ExitCode.REFUSED, "there is a node's data in " + absolute + " already");
                }
            }
            boolean isNew = !Files.exists(absolute);
            return new NodesDirectory(Files.createDirectories(absolute), nodes, isNew);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot make a directory for the nodes", e);
        }
    }

    void remove() {
        try {
            DataDirectories.removeNodes(path, nodes);
            if (isNew) {
                Files.deleteIfExists(path);
            }
        } catch (DirectoryNotEmptyException e) {
            return; // somebody else put something there meanwhile
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + path, e);
        }
    }
}
