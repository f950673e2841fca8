package io.nexus.cli.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** What nodes that ran for a while leave on the disk. */
public final class DataDirectories {
    private DataDirectories() {}

    /** Removes the directory with all that is in it; does nothing where it is not. */
    public static void remove(Path dir) {
        if (!Files.exists(dir)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(dir)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + dir + ": " + e, e);
        }
    }

    /** Where the node of this number, from 1, has its data in the directory of a cluster. */
    public static Path node(Path dir, int number) {
        return dir.resolve("n" + number);
    }

    /** Removes what the first nodes have in the directory of their cluster; whatever else is there is not ours. */
    public static void removeNodes(Path dir, int count) {
        for (int i = 1; i <= count; i++) {
            remove(node(dir, i));
        }
    }
}
