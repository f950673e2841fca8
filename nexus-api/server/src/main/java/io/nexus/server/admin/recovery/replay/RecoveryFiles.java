package io.nexus.server.admin.recovery.replay;

import io.nexus.cluster.common.FileContent;
import io.nexus.cluster.common.UnreadableFileException;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.statemachine.codec.IncarnationCodec;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
import io.nexus.statemachine.model.Incarnation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Manages {@code recovery/} in the data directory, which holds the reports and the recovery state that no Raft log can
 * hold. That state is the meta group incarnation that this node accepted, and the Raft groups that it has created,
 * because it must create each only once.
 *
 * <p>Thread-safe. The methods block on disk, and throw {@link UncheckedIOException} if it fails.
 */
public final class RecoveryFiles {
    private static final String SCRATCH = "scratch";

    private final Path directory;
    private final Path metaFile;
    private final Path groupsFile;
    private final Map<Integer, Integer> createdGroups = new TreeMap<>();
    private @Nullable Incarnation acceptedMeta;

    /**
     * Loads the stored state.
     *
     * @param directory created on the first write
     */
    public RecoveryFiles(Path directory) {
        this.directory = directory;
        this.metaFile = directory.resolve("meta-incarnation");
        this.groupsFile = directory.resolve("groups");
        try {
            acceptedMeta = Files.exists(metaFile)
                    ? IncarnationCodec.decode(ByteBuffer.wrap(FileContent.read(metaFile)))
                    : null;
            String groups =
                    Files.exists(groupsFile) ? new String(FileContent.read(groupsFile), StandardCharsets.UTF_8) : "";
            for (String line : groups.lines().toList()) {
                String[] words = line.split(" ", 0);
                createdGroups.put(Integer.parseInt(words[0]), Integer.parseInt(words[1]));
            }
        } catch (UnreadableFileException | RuntimeException e) {
            throw new DataDirectoryException(directory + " is corrupt (" + e
                    + "). Check the disk. Replace this node, as described in docs/operations/membership.md.");
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + directory, e);
        }
    }

    public Path directory() {
        return directory;
    }

    /** A new empty directory for temporary data, on the same file system. */
    public Path newScratchDirectory() throws IOException {
        return Files.createTempDirectory(PrivateFiles.createDirectories(directory.resolve(SCRATCH)), "");
    }

    /** Deletes the temporary data that a crash left behind. */
    public void deleteScratchDirectories() throws IOException {
        Directories.delete(directory.resolve(SCRATCH));
    }

    /** Returns the latest meta group incarnation that this node accepted, or null if there is none. */
    public synchronized @Nullable Incarnation acceptedMetaIncarnation() {
        return acceptedMeta;
    }

    /**
     * Durably accepts a new incarnation of the meta group. As with a Raft vote, the node accepts at most one proposal
     * per number, and none below the number that it has accepted.
     *
     * @return null if the node accepts the proposal or already has; otherwise the reason for refusing
     */
    public synchronized @Nullable String acceptMetaIncarnation(Incarnation next) {
        Incarnation known = acceptedMeta;
        if (next.equals(known)) {
            return null;
        }
        if (known != null && known.number() >= next.number()) {
            return "it has already accepted incarnation " + known.number() + " of the meta group";
        }
        write(metaFile, IncarnationCodec.encode(next));
        acceptedMeta = next;
        return null;
    }

    /** True if this node ever bootstrapped the added segment, even if the Raft group is gone. */
    public synchronized boolean isBootstrapped(int segment) {
        return createdGroups.containsKey(segment);
    }

    /** Durably records that this node has bootstrapped an added segment. */
    public synchronized void markBootstrapped(int segment) {
        if (!isBootstrapped(segment)) {
            saveGroup(segment, 1);
        }
    }

    /** True if this node has created its Raft group member for this incarnation or a later one. */
    public synchronized boolean isGroupCreated(int segment, int incarnation) {
        return createdGroups.getOrDefault(segment, 1) >= incarnation;
    }

    /** Durably records that this node has created its Raft group member for the incarnation. */
    public synchronized void markGroupCreated(int segment, int incarnation) {
        if (!isGroupCreated(segment, incarnation)) {
            saveGroup(segment, incarnation);
        }
    }

    private void saveGroup(int segment, int incarnation) {
        createdGroups.put(segment, incarnation);
        StringBuilder text = new StringBuilder();
        createdGroups.forEach((createdSegment, number) ->
                text.append(createdSegment).append(' ').append(number).append('\n'));
        write(groupsFile, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a file in the directory, atomically and durably. */
    public Path write(String name, byte[] content) {
        Path file = directory.resolve(name);
        write(file, content);
        return file;
    }

    private void write(Path file, byte[] content) {
        try {
            PrivateFiles.createDirectories(directory);
            DurableFile.replace(file, content);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + file, e);
        }
    }
}
