package io.nexus.server.admin.recovery.replay;

import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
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
        Files.move(source, parent.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        // The two directories above may be new as well.
        for (Path directory : List.of(parent, parent.resolve(".."), parent.resolve("../.."))) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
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
