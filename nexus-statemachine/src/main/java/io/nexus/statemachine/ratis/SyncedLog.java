package io.nexus.statemachine.ratis;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;

/**
 * Tracks how far a group's log is on disk, even during truncation. When a new leader replaces entries, Ratis 3.3.0
 * replaces them in memory at once and on disk later; until then its flush index still counts the old entries.
 *
 * <p>Ratis announces a truncation under the log's lock, and its log worker waits on the returned future once the
 * truncation is on disk. The next sync covers later entries. Thread-safe; never blocks.
 */
public class SyncedLog implements StateMachine.DataApi {
    private long end = Long.MAX_VALUE;
    private int pendingTruncations;

    /** Returns the index of the group's last log entry that is on disk, or -1 if there is none. */
    public static long end(RaftServer.Division division) {
        // Read in this order, or a truncation that ends between the reads could yield a stale flush index.
        long end = division.getStateMachine().data() instanceof SyncedLog log ? log.end() : Long.MAX_VALUE;
        return Math.min(end, division.getRaftLog().getFlushIndex());
    }

    private synchronized long end() {
        return end;
    }

    /** Resets the state after a snapshot install, when Ratis drops its pending truncations. */
    synchronized void restart() {
        end = Long.MAX_VALUE;
        pendingTruncations = 0;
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
    public synchronized CompletableFuture<Void> flush(long index) {
        if (pendingTruncations == 0) {
            end = Long.MAX_VALUE;
        }
        return CompletableFuture.completedFuture(null);
    }

    private synchronized void truncationDone() {
        pendingTruncations = Math.max(0, pendingTruncations - 1);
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
