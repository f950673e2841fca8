package io.nexus.cluster.raft.workaround;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Recognises a follower whose log ends before entries that it acknowledged, for instance because it discarded a damaged
 * tail at startup. Ratis 3.3.0 does not resend those entries while the Raft group is idle. Thread-safe.
 *
 * <p>A single rejection that points below matchIndex proves nothing: heartbeats and appends use separate streams, so
 * the rejection may be older than the acknowledgement. Only a rejection that persists counts.
 *
 * <p>This class can be removed when {@code TruncatedFollowerLogIntegrationTest} passes without it.
 */
final class LostEntryDetector {
    /** Less than the heartbeat interval, so that the second rejected heartbeat confirms the first. */
    private static final long CONFIRM_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private record Rejection(long matchIndex, long nextIndex, long firstSeenNanos) {}

    private @Nullable Rejection last;

    /**
     * Records a rejected AppendEntries request, and returns whether the follower has lost entries.
     *
     * @param matchIndex the last index that the follower acknowledged
     * @param nextIndex the index that the follower asks for in its rejection
     */
    synchronized boolean rejected(long matchIndex, long nextIndex, long nowNanos) {
        if (nextIndex > matchIndex) {
            last = null;
            return false;
        }
        if (last == null || last.matchIndex != matchIndex || last.nextIndex != nextIndex) {
            last = new Rejection(matchIndex, nextIndex, nowNanos);
        }
        return nowNanos - last.firstSeenNanos >= CONFIRM_NANOS;
    }
}
