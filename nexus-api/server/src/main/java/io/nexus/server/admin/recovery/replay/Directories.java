package io.nexus.server.admin.recovery.replay;

import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Operations on whole directories below {@code recovery/}. They block on disk. */
public final class Directories {
    private Directories() {}

    /** Empty if the directory does not exist. */
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> children = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            return children.toList();
        }
    }

    /** Renames a directory to {@code parent/name}, atomically and durably. */
    static void move(Path source, Path parent, String name) throws IOException {
        PrivateFiles.createDirectories(parent);
        DurableFile.rename(source, parent.resolve(name));
        // The two directories above may be new as well.
        DurableFile.sync(parent.resolve(".."));
        DurableFile.sync(parent.resolve("../.."));
    }

    /** Does nothing if the directory does not exist. */
    public static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.exists(tree) ? Files.walk(tree) : Stream.empty()) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
