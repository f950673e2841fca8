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
 * Keeps the terms and votes of this node's groups through a full disk. Ratis 3.3.0 writes them to a temporary file and
 * renames it even if the write failed, so that a vote asked for on a full disk leaves an empty file in place of the last
 * one. Ratis still has the last durable vote in memory, and each group's directory has a block on disk that was written
 * before: that block takes the vote and replaces the empty file, which needs no free space on file systems that write in
 * place (ext4, XFS).
 *
 * <p>Thread-safe. Its lock is held while it writes, so that a spare block is not filled by two; nothing else waits for it.
 */
public final class VoteGuard {
    private static final Logger LOG = LoggerFactory.getLogger(VoteGuard.class);
    private static final String SPARE = "spare-vote";
    private static final int BLOCK = 4096;
    private static final int TRIES = 3;

    private final RaftGroupDirectory directory;
    private final Supplier<Collection<HostedGroup>> hosted;

    public VoteGuard(RaftGroupDirectory directory, Supplier<Collection<HostedGroup>> hosted) {
        this.directory = directory;
        this.hosted = hosted;
    }

    /** Makes missing spare blocks, as far as there is space. Tells whether some vote is not on disk any more. Blocks. */
    public synchronized boolean lost() {
        boolean lost = false;
        for (HostedGroup group : hosted.get()) {
            Path root = directory.of(group.division().getGroup().getGroupId());
            try {
                if (!Files.exists(RaftMeta.in(root))) {
                    continue; // the group is being made or removed
                }
                lost |= RaftMeta.read(RaftMeta.in(root)) == null;
                prepare(root);
            } catch (IOException e) {
                LOG.atDebug().addKeyValue("group", root).setCause(e).log("no spare block for a vote");
            }
        }
        return lost;
    }

    /**
     * Puts back the votes that are not on disk any more. The process must end after it, or Ratis have been closed before:
     * a vote that Ratis writes at the same time could be replaced by the one before. Blocks on the disk for as long as
     * told at most.
     */
    public void keep(Duration atMost) {
        Thread keeping = Threads.daemons("nexus-votes").start(this::keepAll);
        try {
            keeping.join(TimeUnit.NANOSECONDS.toMillis(atMost.toNanos()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void keepAll() {
        for (HostedGroup group : hosted.get()) {
            Path root = directory.of(group.division().getGroup().getGroupId());
            try {
                if (Files.exists(RaftMeta.in(root)) && RaftMeta.read(RaftMeta.in(root)) == null) {
                    keep(group, root);
                }
            } catch (IOException | RuntimeException e) {
                LOG.atError().addKeyValue("group", root).setCause(e).log("a vote could not be put back");
            }
        }
    }

    private static void keep(HostedGroup group, Path root) throws IOException {
        for (int i = 0; i < TRIES; i++) {
            RaftStorageMetadata last = group.vote();
            putBack(root, new RaftMeta(last.getTerm(), last.getVotedFor().toString()));
            LOG.atWarn()
                    .addKeyValue("segment", group.segment())
                    .addKeyValue("term", last.getTerm())
                    .log("put a vote back that a full disk had emptied");
            if (last.equals(group.vote())) {
                return;
            }
        }
    }

    /** Writes a block that takes no new space later. Does nothing where there is one. */
    static void prepare(Path group) throws IOException {
        Path spare = group.resolve(SPARE);
        if (Files.exists(spare) && Files.size(spare) == BLOCK) {
            return;
        }
        write(spare, new byte[BLOCK], Set.of(CREATE, WRITE));
    }

    /** Needs no free space if {@link #prepare} was called before. */
    static void putBack(Path group, RaftMeta vote) throws IOException {
        Path spare = group.resolve(SPARE);
        write(spare, vote.bytes(BLOCK), Set.of(CREATE, WRITE));
        Path file = RaftMeta.in(group);
        Files.move(spare, file, ATOMIC_MOVE, REPLACE_EXISTING);
        try (FileChannel parent = FileChannel.open(file.resolveSibling("."), READ)) {
            parent.force(true);
        }
    }

    private static void write(Path file, byte[] bytes, Set<StandardOpenOption> how) throws IOException {
        try (FileChannel channel = FileChannel.open(file, how)) {
            ByteBuffer rest = ByteBuffer.wrap(bytes);
            while (rest.hasRemaining()) {
                channel.write(rest, rest.position());
            }
            channel.force(true);
        }
    }
}
