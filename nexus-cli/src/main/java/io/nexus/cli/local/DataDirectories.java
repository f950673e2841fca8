package io.nexus.cli.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Locates and removes the data directories of local nodes. */
public final class DataDirectories {
    private DataDirectories() {}

    /** Removes the directory recursively, if it exists. */
    public static void remove(Path dir) {
        if (!Files.exists(dir)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(dir)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot remove " + dir + ": " + e, e);
        }
    }

    /** Returns the directory of a node within its cluster's directory. Nodes are numbered from 1. */
    public static Path node(Path dir, int number) {
        return dir.resolve("n" + number);
    }

    /** Removes the directories of nodes 1 to {@code count}, and leaves other files alone. */
    public static void removeNodes(Path dir, int count) {
        for (int i = 1; i <= count; i++) {
            remove(node(dir, i));
        }
    }
}
