package io.nexus.statemachine.ratis;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;

/**
 * How far a group's log is on disk, also while it is cut. When a new leader replaces entries, Ratis 3.3.0 replaces them in
 * memory at once and on disk when its log worker gets to it; until then its own index still counts those before them.
 *
 * <p>Ratis tells of a cut under the log's lock, and its worker waits for the answer when the cut is on disk. The next
 * sync is of entries after it. Thread-safe, never blocks.
 */
public class SyncedLog implements StateMachine.DataApi {
    private long end = Long.MAX_VALUE;
    private int pendingTruncations;

    /** Index of the last entry of the group's log that is on disk; -1 if none is. */
    public static long end(RaftServer.Division division) {
        // In this order: a cut that ends between the two must not leave what Ratis said before it.
        long end = division.getStateMachine().data() instanceof SyncedLog log ? log.end() : Long.MAX_VALUE;
        return Math.min(end, division.getRaftLog().getFlushIndex());
    }

    private synchronized long end() {
        return end;
    }

    /** The log begins anew after a snapshot, and Ratis forgets what it still wanted to cut. */
    synchronized void restart() {
        end = Long.MAX_VALUE;
        pendingTruncations = 0;
    }

    /** All from this entry on are replaced. */
    @Override
    public synchronized CompletableFuture<Void> truncate(long index) {
        end = Math.min(end, index - 1);
        pendingTruncations++;
        return new TruncationFuture();
    }

    /** Called by the log's worker before it syncs what it wrote. */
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

    /** Complete from the start; whoever gets it has cut the files. */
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
