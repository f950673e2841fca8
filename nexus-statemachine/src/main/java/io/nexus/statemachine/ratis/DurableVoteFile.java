package io.nexus.statemachine.ratis;

import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
 * <p>This class replaces the file once, at startup, with one of exactly one sector, and afterwards overwrites that sector.
 * A disk writes a sector atomically, and the directory entry is already durable. A vote thus costs one sync, where a
 * durable rename would cost two and make elections time out on a slow disk.
 *
 * <p>Thread-safe. {@link #getMetadata} never blocks, and returns only what is durable. This class can be removed when
 * Ratis has fixed all three defects.
 */
final class DurableVoteFile implements RaftStorageMetadataFile {
    private static final int SECTOR_BYTES = 512;

    private final Path file;
    private final Consumer<IOException> onFailure;
    private volatile RaftStorageMetadata durable;

    private DurableVoteFile(Path file, RaftStorageMetadata durable, Consumer<IOException> onFailure) {
        this.file = file;
        this.durable = durable;
        this.onFailure = onFailure;
    }

    /**
     * Makes the storage use this writer. The caller must do so before the replica starts. This method also syncs the
     * group's directories, which Ratis may have just created.
     *
     * @param onFailure called if a term or vote cannot be written; the replica must not go on
     */
    static void install(RaftStorage storage, Consumer<IOException> onFailure) throws IOException {
        Path current = storage.getStorageDir().getCurrentDir().toPath();
        Path file = current.resolve("raft-meta");
        Path temporary = current.resolve("raft-meta.tmp"); // Ratis deletes a leftover file of this name at startup.
        RaftStorageMetadata vote = storage.getMetadataFile().getMetadata();
        write(temporary, vote);
        DurableFile.rename(temporary, file);
        DurableFile.sync(current.resolve(".."));
        DurableFile.sync(current.resolve("../.."));
        try {
            @SuppressWarnings("unchecked") // Ratis reads the reference only as a RaftStorageMetadataFile.
            AtomicReference<Object> writer = (AtomicReference<Object>) field(field(storage, "metaFile"), "ref");
            writer.set(new DurableVoteFile(file, vote, onFailure));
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
            write(file, vote);
        } catch (IOException e) {
            IOException failure = new IOException("cannot write the term and vote to " + file + ": " + e, e);
            onFailure.accept(failure);
            throw failure;
        }
        durable = vote;
    }

    /** Writes Java properties, padded with empty lines. The id in a vote is a UUID, which needs no escaping. */
    private static void write(Path file, RaftStorageMetadata vote) throws IOException {
        String text = "term=" + vote.getTerm() + "\nvotedFor=" + vote.getVotedFor() + "\n";
        try (RandomAccessFile out =
                new RandomAccessFile(PrivateFiles.create(file).toFile(), "rw")) {
            out.write((text + "\n".repeat(SECTOR_BYTES - text.length())).getBytes(StandardCharsets.US_ASCII));
        }
        DurableFile.syncContent(file);
    }
}
