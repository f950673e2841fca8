package io.nexus.cluster.membership.identity;

import io.nexus.cluster.common.FileContent;
import io.nexus.cluster.common.UnreadableFileException;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Keeps a {@link JoinInstruction} in the data directory until the node has joined, so that a node which restarts
 * halfway does not bootstrap a cluster of its own. The file has two lines, address and token, and only its owner can
 * read it. All methods block on disk and throw {@link UncheckedIOException} if it fails.
 */
public final class JoinInstructionFile {
    private final Path path;

    public JoinInstructionFile(Path directory) {
        this.path = directory.resolve("join");
    }

    public void write(JoinInstruction instruction) {
        try {
            PrivateFiles.createDirectories(Objects.requireNonNull(path.getParent()));
            Files.deleteIfExists(path);
            String lines = instruction.address() + "\n" + instruction.token() + "\n";
            PrivateFiles.write(path, lines.getBytes(StandardCharsets.UTF_8));
            if (Files.getOwner(path).getName().equals("root")) {
                Files.setOwner(path, Files.getOwner(path.getParent())); // the node may run as another user
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + path, e);
        }
    }

    /**
     * Returns the stored instruction, if there is one.
     *
     * @throws DataDirectoryException if the file is unreadable, because the node must not start without the instruction
     */
    public Optional<JoinInstruction> read() {
        try {
            List<String> lines = new String(FileContent.read(path), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return lines.size() < 2 ? Optional.empty() : Optional.of(new JoinInstruction(lines.get(0), lines.get(1)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (UnreadableFileException e) {
            throw new DataDirectoryException(
                    path + " cannot be read: " + e.getMessage()
                            + ". Check the disk, delete the file, and run `nexus join` again before you start the node.",
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path, e);
        }
    }

    /** Deletes the file once the node has joined. */
    public void delete() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + path, e);
        }
    }
}
