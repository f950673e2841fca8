package io.nexus.api.raft.workaround;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.raft.HostedGroup;
import io.nexus.api.raft.log.RaftGroupDirectory;
import io.nexus.api.raft.log.RaftMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preserves the term and vote of each Raft group when the disk is full.
 *
 * <p>Ratis 3.3.0 writes them to a temporary file and renames it even if the write failed, so a vote request on a full
 * disk replaces the last vote with an empty file. Ratis still has the last durable vote in memory. This class
 * preallocates a spare block in each group's directory, writes the vote into it, and renames it over the empty file.
 * That needs no free space on file systems that overwrite in place (ext4, XFS).
 *
 * <p>Thread-safe. The lock keeps two threads from writing the same spare block, and nothing else waits for it.
 *
 * <p>{@code VoteGuardTest} and {@code RatisGroupsIntegrationTest} cover the restore, starting from an emptied file.
 * This class can be removed when Ratis no longer renames the file after a failed write.
 */
public final class VoteGuard {
    private static final Logger LOG = LoggerFactory.getLogger(VoteGuard.class);
    private static final String SPARE_FILE = "spare-vote";
    private static final int BLOCK_BYTES = 4096;
    private static final int MAX_RESTORE_ATTEMPTS = 3;

    private final RaftGroupDirectory directory;
    private final Supplier<Collection<HostedGroup>> hosted;

    public VoteGuard(RaftGroupDirectory directory, Supplier<Collection<HostedGroup>> hosted) {
        this.directory = directory;
        this.hosted = hosted;
    }

    /**
     * Returns whether any vote is missing from the disk. Also creates missing spare blocks, if there is space. Blocks.
     */
    public synchronized boolean checkForLostVotes() {
        boolean lost = false;
        for (HostedGroup group : hosted.get()) {
            Path root = directory.of(group.division().getGroup().getGroupId());
            try {
                if (!Files.exists(RaftMeta.pathIn(root))) {
                    continue; // the group is being created or removed
                }
                lost |= RaftMeta.read(RaftMeta.pathIn(root)) == null;
                allocateSpare(root);
            } catch (IOException e) {
                LOG.atDebug()
                        .addKeyValue("group", root)
                        .setCause(e)
                        .log("Failed to allocate the spare block for a vote");
            }
        }
        return lost;
    }

    /**
     * Restores the votes that are missing from the disk, and blocks for at most the timeout. Ratis must already be
     * closed, or the process must exit afterwards, because the restore could overwrite a newer vote that Ratis writes
     * concurrently.
     */
    public void restore(Duration timeout) {
        Thread restorer = Threads.daemons("nexus-votes").start(this::restoreAll);
        try {
            restorer.join(TimeUnit.NANOSECONDS.toMillis(timeout.toNanos()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void restoreAll() {
        for (HostedGroup group : hosted.get()) {
            Path root = directory.of(group.division().getGroup().getGroupId());
            try {
                if (Files.exists(RaftMeta.pathIn(root)) && RaftMeta.read(RaftMeta.pathIn(root)) == null) {
                    restore(group, root);
                }
            } catch (IOException | RuntimeException e) {
                LOG.atError().addKeyValue("group", root).setCause(e).log("Failed to restore a vote");
            }
        }
    }

    private static void restore(HostedGroup group, Path root) throws IOException {
        for (int i = 0; i < MAX_RESTORE_ATTEMPTS; i++) {
            RaftStorageMetadata last = group.persistedVote();
            replaceWithSpare(
                    root, new RaftMeta(last.getTerm(), last.getVotedFor().toString()));
            LOG.atWarn()
                    .addKeyValue("segment", group.segment())
                    .addKeyValue("term", last.getTerm())
                    .log("Restored a vote that was lost to a full disk");
            if (last.equals(group.persistedVote())) {
                return;
            }
        }
    }

    /** Allocates the spare block, unless it exists. */
    static void allocateSpare(Path group) throws IOException {
        Path spare = group.resolve(SPARE_FILE);
        if (Files.exists(spare) && Files.size(spare) == BLOCK_BYTES) {
            return;
        }
        write(spare, new byte[BLOCK_BYTES], Set.of(CREATE, WRITE));
    }

    /** Replaces the vote file with the spare block. Needs no free space if {@link #allocateSpare} was called before. */
    static void replaceWithSpare(Path group, RaftMeta vote) throws IOException {
        Path spare = group.resolve(SPARE_FILE);
        write(spare, vote.toBytes(BLOCK_BYTES), Set.of(CREATE, WRITE));
        Path file = RaftMeta.pathIn(group);
        Files.move(spare, file, ATOMIC_MOVE, REPLACE_EXISTING);
        try (FileChannel parent = FileChannel.open(file.resolveSibling("."), READ)) {
            parent.force(true);
        }
    }

    private static void write(Path file, byte[] bytes, Set<StandardOpenOption> options) throws IOException {
        try (FileChannel channel = FileChannel.open(file, options)) {
            ByteBuffer rest = ByteBuffer.wrap(bytes);
            while (rest.hasRemaining()) {
                channel.write(rest, rest.position());
            }
            channel.force(true);
        }
    }
}
