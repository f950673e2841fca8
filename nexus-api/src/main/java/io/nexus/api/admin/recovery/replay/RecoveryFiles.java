package io.nexus.api.admin.recovery.replay;

import io.nexus.api.common.DurableFile;
import io.nexus.statemachine.codec.IncarnationCodec;
import io.nexus.statemachine.model.Incarnation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a node must remember of rebuilt segments that no log can tell it: how the meta group itself goes on, and which
 * groups of newer incarnations it has made, because a group is made once. Below {@code recovery/} in the data
 * directory, with the reports. Thread-safe; blocks on disk; a disk that fails throws {@link UncheckedIOException}.
 */
public final class RecoveryFiles {
    private static final String SCRATCH = "scratch";

    private final Path directory;
    private final Path metaFile;
    private final Path groupsFile;
    private final Map<Integer, Integer> groups = new TreeMap<>();
    private @Nullable Incarnation meta;

    /** @param directory made when something is to be remembered */
    public RecoveryFiles(Path directory) {
        this.directory = directory;
        this.metaFile = directory.resolve("meta-incarnation");
        this.groupsFile = directory.resolve("groups");
        try {
            meta = Files.exists(metaFile)
                    ? IncarnationCodec.decode(ByteBuffer.wrap(Files.readAllBytes(metaFile)))
                    : null;
            for (String line : Files.exists(groupsFile) ? Files.readAllLines(groupsFile) : List.<String>of()) {
                String[] words = line.split(" ");
                groups.put(Integer.parseInt(words[0]), Integer.parseInt(words[1]));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + directory, e);
        } catch (RuntimeException e) {
            throw new IllegalStateException(directory + " is damaged: replace this node", e);
        }
    }

    public Path directory() {
        return directory;
    }

    /** A new empty directory for temporary data, on the same file system. */
    public Path newScratchDirectory() throws IOException {
        return Files.createTempDirectory(Files.createDirectories(directory.resolve(SCRATCH)), "");
    }

    /** Deletes the temporary data that a crash left behind. */
    public void deleteScratchDirectories() throws IOException {
        Directories.delete(directory.resolve(SCRATCH));
    }

    /** How the meta group goes on, as this node agreed; null if it never had to. */
    public synchronized @Nullable Incarnation meta() {
        return meta;
    }

    /**
     * Agrees to how the meta group goes on. Durable on return.
     *
     * @return why not; null if this node agrees, now or before
     */
    public synchronized @Nullable String agree(Incarnation next) {
        Incarnation known = meta;
        if (next.equals(known)) {
            return null;
        }
        if (known != null && known.number() >= next.number()) {
            return "this node agreed to incarnation " + known.number() + " of the meta group already";
        }
        write(metaFile, IncarnationCodec.encode(next));
        meta = next;
        return null;
    }

    /** True if this node made the first group of a lone segment, whatever became of it. */
    public synchronized boolean founded(int segment) {
        return groups.containsKey(segment);
    }

    /** The first group of a lone segment exists; durable on return. */
    public synchronized void found(int segment) {
        if (!founded(segment)) {
            keep(segment, 1);
        }
    }

    /** True if this node made its member of that incarnation's group. */
    public synchronized boolean made(int segment, int incarnation) {
        return groups.getOrDefault(segment, 1) >= incarnation;
    }

    /** The member exists; durable on return. */
    public synchronized void make(int segment, int incarnation) {
        if (!made(segment, incarnation)) {
            keep(segment, incarnation);
        }
    }

    private void keep(int segment, int incarnation) {
        groups.put(segment, incarnation);
        StringBuilder text = new StringBuilder();
        groups.forEach(
                (of, number) -> text.append(of).append(' ').append(number).append('\n'));
        write(groupsFile, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a file beside these, whole or not at all. */
    public Path write(String name, byte[] content) {
        Path file = directory.resolve(name);
        write(file, content);
        return file;
    }

    private void write(Path file, byte[] content) {
        try {
            Files.createDirectories(directory);
            DurableFile.replace(file, content);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }
}
