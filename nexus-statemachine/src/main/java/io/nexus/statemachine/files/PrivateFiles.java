package io.nexus.statemachine.files;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates files and directories that only their owner can use, whatever the umask is. A file has its mode from its
 * creation, because another user who opened it before a later change of mode could keep reading it. RocksDB and Ratis
 * create their own files, so they must be given a directory that was created here. All methods block on disk.
 */
public final class PrivateFiles {
    private static final Set<PosixFilePermission> OWNER = Set.copyOf(PosixFilePermissions.fromString("rwx------"));
    private static final FileAttribute<?> DIRECTORY_MODE = PosixFilePermissions.asFileAttribute(OWNER);
    private static final FileAttribute<?> FILE_MODE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private PrivateFiles() {}

    /** Creates a directory and its missing parents. An existing directory keeps its mode, because others may share it. */
    public static Path createDirectories(Path directory) throws IOException {
        return Files.isDirectory(directory) ? directory : Files.createDirectories(directory, DIRECTORY_MODE);
    }

    /**
     * Opens a file for writing, and creates it if it is missing. An existing file is {@linkplain #restrict restricted}
     * unless it is a {@linkplain #isStream stream}.
     */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        if (Files.isRegularFile(file) && !isStream(file)) {
            restrict(file);
        }
        Set<OpenOption> all = new HashSet<>(List.of(options));
        all.add(StandardOpenOption.CREATE);
        all.add(StandardOpenOption.WRITE);
        return FileChannel.open(file, all, FILE_MODE);
    }

    /** Creates an empty file if it is missing, and otherwise treats it as {@link #open} does. */
    public static Path create(Path file) throws IOException {
        if (!isStream(file)) { // The reader of a FIFO would take the close for the end of its input.
            open(file).close();
        }
        return file;
    }

    /** Like {@link Files#newOutputStream}: without options, it replaces the content. */
    public static OutputStream newOutputStream(Path file, OpenOption... options) throws IOException {
        return Files.newOutputStream(create(file), options);
    }

    /** Replaces the content of a file, neither atomically nor durably. */
    public static Path write(Path file, byte[] content) throws IOException {
        return Files.write(create(file), content);
    }

    /**
     * Returns whether a path names a device, a FIFO or an open file descriptor such as {@code /dev/stdout}. Somebody
     * else has set up such a destination, so a writer must neither replace it nor change its mode.
     */
    public static boolean isStream(Path path) {
        if (!Files.isRegularFile(path)) {
            return Files.exists(path) && !Files.isDirectory(path);
        }
        Path absolute = path.toAbsolutePath().normalize();
        return Files.isSymbolicLink(path) && (absolute.startsWith("/dev") || absolute.startsWith("/proc"));
    }

    /**
     * Takes all permissions from the group and from other users.
     *
     * @return false if the system refuses, because this process does not own the file or the file system has no modes
     */
    public static boolean restrict(Path path) throws IOException {
        try {
            Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
            if (mode.retainAll(OWNER)) {
                Files.setPosixFilePermissions(path, mode);
            }
            return true;
        } catch (FileSystemException refused) {
            return refused instanceof NoSuchFileException;
        }
    }

    /**
     * Restricts a file, or a directory and all that it contains, without following symbolic links.
     *
     * @return the paths that could not be restricted
     */
    public static List<Path> restrictTree(Path top) throws IOException {
        List<Path> refused = new ArrayList<>();
        Files.walkFileTree(top, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
                    throws IOException {
                return visitFile(directory, attributes);
            }

            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
                if (!attributes.isSymbolicLink() && !restrict(path)) {
                    refused.add(path);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path path, IOException failure) {
                refused.add(path);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure) {
                return failure == null ? FileVisitResult.CONTINUE : visitFileFailed(directory, failure);
            }
        });
        return refused;
    }
}
