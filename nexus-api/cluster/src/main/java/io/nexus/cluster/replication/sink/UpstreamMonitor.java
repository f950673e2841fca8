package io.nexus.cluster.replication.sink;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Checks the health of the current upstream: it must keep sending, deliver what other nodes already have, and not lag
 * behind them itself. Writer thread only.
 */
final class UpstreamMonitor {
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long CATCH_UP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long MAX_LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LAG_TOLERANCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_TRACKED_HEADS = 64;

    /**
     * The highest known seqs that the upstream has not reported reaching, with the time each was seen. Oldest first.
     */
    private final Deque<Head> unreachedHeads = new ArrayDeque<>();

    private long chosenNanos;
    private long targetSeq = -1;
    private long targetNanos;
    private boolean lagging;
    private long laggingSinceNanos;

    private record Head(long seq, long nanos) {}

    enum Health {
        FINE,
        SILENT,
        /** This node has not reached the seq that another node had three seconds ago. */
        OVERTAKEN,
        /** For a second, the upstream has been more than half a second behind the most advanced node. */
        LAGGING
    }

    void reset(long nowNanos) {
        chosenNanos = nowNanos;
        targetNanos = nowNanos;
        targetSeq = -1; // The old target may belong to a superseded branch.
        unreachedHeads.clear();
        lagging = false;
    }

    /**
     * Evaluates the upstream.
     *
     * @param lastReceivedNanos the time of the upstream's last message
     * @param seq the seq of the local replica
     * @param upstreamSeq the seq that the upstream reported, or -1 if it is unknown
     * @param highestKnownSeq the highest seq that any peer reported
     */
    Health check(long nowNanos, long lastReceivedNanos, long seq, long upstreamSeq, long highestKnownSeq) {
        boolean nothingSinceChosen = lastReceivedNanos - chosenNanos < 0;
        if (nowNanos - (nothingSinceChosen ? chosenNanos : lastReceivedNanos) > IDLE_TIMEOUT_NANOS) {
            return Health.SILENT;
        }
        if (seq >= targetSeq) {
            targetSeq = highestKnownSeq;
            targetNanos = nowNanos;
        }
        if (nowNanos - targetNanos > CATCH_UP_TIMEOUT_NANOS) {
            return Health.OVERTAKEN;
        }
        return upstreamSeq >= 0 && hasLaggedTooLong(nowNanos, upstreamSeq, highestKnownSeq)
                ? Health.LAGGING
                : Health.FINE;
    }

    private boolean hasLaggedTooLong(long nowNanos, long upstreamSeq, long highestKnownSeq) {
        Head last = unreachedHeads.peekLast();
        if (unreachedHeads.size() < MAX_TRACKED_HEADS && (last == null || highestKnownSeq > last.seq)) {
            unreachedHeads.addLast(new Head(highestKnownSeq, nowNanos));
        }
        while (!unreachedHeads.isEmpty() && unreachedHeads.getFirst().seq <= upstreamSeq) {
            unreachedHeads.removeFirst();
        }
        boolean behind = !unreachedHeads.isEmpty() && nowNanos - unreachedHeads.getFirst().nanos > MAX_LAG_NANOS;
        if (behind && !lagging) {
            laggingSinceNanos = nowNanos;
        }
        lagging = behind;
        return lagging && nowNanos - laggingSinceNanos > LAG_TOLERANCE_NANOS;
    }
}
