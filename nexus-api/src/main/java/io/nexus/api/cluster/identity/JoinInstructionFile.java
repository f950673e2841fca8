package io.nexus.api.cluster.identity;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;

/**
 * The order to join, in the data directory until it is carried out: a node that stops on its way into a cluster must
 * not found one of its own when it is started again. Two lines, address and token; readable by its owner alone. Blocks
 * on disk; {@link UncheckedIOException} if that fails.
 */
public final class JoinInstructionFile {
    private final Path path;

    public JoinInstructionFile(Path directory) {
        this.path = directory.resolve("join");
    }

    public void write(JoinInstruction order) {
        try {
            Files.createDirectories(path.getParent());
            Files.deleteIfExists(path);
            if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createFile(
                        path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            Files.write(path, List.of(order.address(), order.token()));
            if (Files.getOwner(path).getName().equals("root")) {
                Files.setOwner(path, Files.getOwner(path.getParent())); // the node may be another user
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + path, e);
        }
    }

    public Optional<JoinInstruction> read() {
        try {
            List<String> lines = Files.readAllLines(path);
            return lines.size() < 2 ? Optional.empty() : Optional.of(new JoinInstruction(lines.get(0), lines.get(1)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path, e);
        }
    }

    /** The order was carried out. */
    public void delete() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + path, e);
        }
    }
}
