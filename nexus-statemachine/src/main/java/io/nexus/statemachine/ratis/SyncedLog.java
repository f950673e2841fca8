package io.nexus.statemachine.ratis;

import io.nexus.statemachine.files.DurableFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far a group's log is on disk, even during truncation. When a new leader replaces entries, Ratis 3.3.0
 * replaces them in memory at once and on disk later; until then its flush index still counts the old entries.
 *
 * <p>Ratis announces a truncation under the log's lock, and its log worker waits on the returned future once the
 * truncation is on disk. The next sync covers later entries.
 *
 * <p>Ratis creates, renames and deletes log files without syncing their directory. This class syncs it before the first
 * entries in a new file count as durable.
 *
 * <p>Both workarounds can go when Ratis syncs the directory, and lowers its flush index as soon as it replaces entries.
 * Thread-safe; only {@link #flush} blocks.
 */
public class SyncedLog implements StateMachine.DataApi {
    private long end = Long.MAX_VALUE;
    private int pendingTruncations;
    private volatile long lastFlushRequest = -1;
    private volatile @Nullable Path directory;
    /** The open log file whose directory entry is durable; null if that is not known. */
    private volatile @Nullable Path durableFile;

    /** Returns the index of the group's last log entry that is on disk, or -1 if there is none. */
    public static long end(RaftServer.Division division) {
        // Read in this order, or a truncation that ends between the reads could yield a stale flush index.
        long end = division.getStateMachine().data() instanceof SyncedLog log ? log.end() : Long.MAX_VALUE;
        return Math.min(end, division.getRaftLog().getFlushIndex());
    }

    /** Returns the index up to which the group's log is being synced at the moment, or -1 if no sync is in progress. */
    public static long syncInProgress(RaftServer.Division division) {
        long requested = division.getStateMachine().data() instanceof SyncedLog log ? log.lastFlushRequest : -1;
        return requested > division.getRaftLog().getFlushIndex() ? requested : -1;
    }

    /** Names the directory of the log files. Must be called before Ratis opens the log. */
    void open(Path logDirectory) {
        directory = logDirectory;
    }

    private synchronized long end() {
        return end;
    }

    /** Resets the state after a snapshot install, when Ratis drops its pending truncations. */
    synchronized void restart() {
        end = Long.MAX_VALUE;
        pendingTruncations = 0;
        filesReplaced();
    }

    /** Called when all entries from this index on are replaced. */
    @Override
    public synchronized CompletableFuture<Void> truncate(long index) {
        end = Math.min(end, index - 1);
        pendingTruncations++;
        return new TruncationFuture();
    }

    /** Called by the Ratis log worker before it syncs the entries that it has written. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        lastFlushRequest = index;
        try {
            syncDirectoryIfChanged();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        synchronized (this) {
            if (pendingTruncations == 0) {
                end = Long.MAX_VALUE;
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Ratis renames or deletes the open file before it starts the next one. */
    private void syncDirectoryIfChanged() throws IOException {
        Path files = directory;
        Path known = durableFile;
        if (files == null || (known != null && Files.exists(known))) {
            return;
        }
        DurableFile.sync(files);
        try (DirectoryStream<Path> open = Files.newDirectoryStream(files, "log_inprogress_*")) {
            open.forEach(file -> durableFile = file);
        }
    }

    /** After a truncation, a new open file may have the name of the old one, and the flush index may be lower. */
    private void filesReplaced() {
        durableFile = null;
        lastFlushRequest = -1;
    }

    private synchronized void truncationDone() {
        pendingTruncations = Math.max(0, pendingTruncations - 1);
        filesReplaced();
    }

    /** An already completed future. The log worker calls {@code get} after it has truncated the files. */
    private final class TruncationFuture extends CompletableFuture<Void> {
        TruncationFuture() {
            complete(null);
        }

        @Override
        public Void get() {
            truncationDone();
            return join();
        }
    }
}
