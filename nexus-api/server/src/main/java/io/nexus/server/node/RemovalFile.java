package io.nexus.server.node;

import io.nexus.cluster.common.FileContent;
import io.nexus.cluster.common.UnreadableFileException;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.statemachine.codec.ChangesCodec;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.MembershipState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the latest removal of a node outside the store. A node whose corrupt store was replaced would otherwise accept the
 * removed node's certificate until it has caught up. Thread-safe.
 */
final class RemovalFile {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalFile.class);

    private final Path file;
    private final AtomicBoolean needsRetry = new AtomicBoolean();
    private volatile ClusterChanges saved;

    /** Blocks on disk. */
    RemovalFile(Path file) {
        this.file = file;
        try {
            saved = Files.exists(file)
                    ? ChangesCodec.decode(ByteBuffer.wrap(FileContent.read(file)))
                    : ClusterChanges.NONE;
        } catch (UnreadableFileException | RuntimeException e) {
            throw new DataDirectoryException(file + " cannot be read: " + e + ". Check the disk, and delete the file.");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /**
     * Returns the newer of these changes and the saved ones. Saves new ones with a removal, on an executor of one thread. If that
     * write fails, the next call repeats it.
     */
    ClusterChanges newest(ClusterChanges stored, Executor disk) {
        ClusterChanges known = saved;
        if (stored.version() > known.version() && stored.standings().containsValue(MembershipState.REMOVED)) {
            save(stored, disk);
        } else if (needsRetry.compareAndSet(true, false)) {
            disk.execute(() -> write(true));
        }
        return stored.version() < known.version() ? known : stored;
    }

    private synchronized void save(ClusterChanges changes, Executor disk) {
        if (changes.version() > saved.version()) {
            saved = changes;
            disk.execute(() -> write(false));
        }
    }

    private void write(boolean isRetry) {
        try {
            DurableFile.replace(file, ChangesCodec.encode(saved));
        } catch (IOException e) {
            needsRetry.set(true);
            if (!isRetry) {
                LOG.error("Cannot write {}. The node keeps trying. Check the disk.", file, e);
            }
        }
    }
}
