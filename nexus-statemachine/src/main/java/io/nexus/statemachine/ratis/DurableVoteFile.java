package io.nexus.statemachine.ratis;

import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes a replica's term and vote to {@code current/raft-meta}, in the format of Ratis. It replaces the writer of Ratis
 * 3.3.0, which has three defects:
 *
 * <ul>
 *   <li>It renames its temporary file without syncing the directory. A power failure can then bring back the previous
 *       vote, and the replica can vote twice in one term.
 *   <li>It renames the file even if the write has failed, so a full disk erases the vote.
 *   <li>After a failed write, the replica goes on in a term that is not on disk.
 * </ul>
 *
 * <p>Thread-safe. {@link #getMetadata} never blocks, and returns only what is durable. This class can be removed when
 * Ratis has fixed all three defects.
 */
final class DurableVoteFile implements RaftStorageMetadataFile {
    private final Path directory;
    private final Consumer<IOException> onFailure;
    private volatile RaftStorageMetadata durable;

    private DurableVoteFile(Path directory, RaftStorageMetadata durable, Consumer<IOException> onFailure) {
        this.directory = directory;
        this.durable = durable;
        this.onFailure = onFailure;
    }

    /**
     * Makes the storage use this writer. The caller must do so before the replica starts. This method also syncs the
     * group's directories, because Ratis may have just created them, or an earlier process may have ended between a
     * rename and its sync.
     *
     * @param onFailure called if a term or vote cannot be written; the replica must not go on
     */
    static void install(RaftStorage storage, Consumer<IOException> onFailure) throws IOException {
        Path current = storage.getStorageDir().getCurrentDir().toPath();
        FileSync.sync(current);
        FileSync.sync(current.resolve(".."));
        FileSync.sync(current.resolve("../.."));
        DurableVoteFile file =
                new DurableVoteFile(current, storage.getMetadataFile().getMetadata(), onFailure);
        try {
            @SuppressWarnings("unchecked") // Ratis reads the reference only as a RaftStorageMetadataFile.
            AtomicReference<Object> writer = (AtomicReference<Object>) field(field(storage, "metaFile"), "ref");
            writer.set(file);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("This version of Ratis keeps its term and vote in another way", e);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Override
    public RaftStorageMetadata getMetadata() {
        return durable;
    }

    @Override
    public synchronized void persist(RaftStorageMetadata vote) throws IOException {
        if (vote.equals(durable)) {
            return;
        }
        try {
            write(vote);
        } catch (IOException e) {
            IOException failure = new IOException("cannot write the term and vote in " + directory + ": " + e, e);
            onFailure.accept(failure);
            throw failure;
        }
        durable = vote;
    }

    private void write(RaftStorageMetadata vote) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("term", Long.toString(vote.getTerm()));
        properties.setProperty("votedFor", vote.getVotedFor().toString());
        Path temporary = directory.resolve("raft-meta.tmp"); // Ratis deletes a leftover file of this name at startup.
        try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
            properties.store(out, null);
            out.getFD().sync();
        }
        Files.move(temporary, directory.resolve("raft-meta"), StandardCopyOption.ATOMIC_MOVE);
        FileSync.sync(directory);
    }
}
