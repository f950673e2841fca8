package io.nexus.api.replication.sink;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Checks the health of the current upstream: it must keep sending, deliver what other nodes already have, and not lag
 * behind them itself. Writer thread only.
 */
final class UpstreamMonitor {
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long OVERTAKEN_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LAGGING_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int HEADS_MAX = 64;

    /**
     * The highest known seqs that the upstream has not reported reaching, with the time each was seen. Oldest first.
     */
    private final Deque<Head> ahead = new ArrayDeque<>();

    private long chosenNanos;
    private long target = -1;
    private long targetNanos;
    private boolean lagging;
    private long laggingNanos;

    private record Head(long seq, long nanos) {}

    enum Finding {
        FINE,
        SILENT,
        /** This node has not reached the seq that another node had three seconds ago. */
        OVERTAKEN,
        /** For a second, the upstream has been more than half a second behind the most advanced node. */
        LAGGING
    }

    void chosen(long nowNanos) {
        chosenNanos = nowNanos;
        targetNanos = nowNanos;
        target = -1; // The old target may belong to a superseded branch.
        ahead.clear();
        lagging = false;
    }

    /**
     * Evaluates the upstream.
     *
     * @param heardNanos the time of the upstream's last message
     * @param seq the seq of the local replica
     * @param upstreamSeq the seq that the upstream reported, or -1 if it is unknown
     * @param bestKnown the highest seq that any peer reported
     */
    Finding look(long nowNanos, long heardNanos, long seq, long upstreamSeq, long bestKnown) {
        boolean newCall = heardNanos - chosenNanos < 0;
        if (nowNanos - (newCall ? chosenNanos : heardNanos) > SILENT_NANOS) {
            return Finding.SILENT;
        }
        if (seq >= target) {
            target = bestKnown;
            targetNanos = nowNanos;
        }
        if (nowNanos - targetNanos > OVERTAKEN_NANOS) {
            return Finding.OVERTAKEN;
        }
        return upstreamSeq >= 0 && lagsForLong(nowNanos, upstreamSeq, bestKnown) ? Finding.LAGGING : Finding.FINE;
    }

    private boolean lagsForLong(long nowNanos, long upstreamSeq, long bestKnown) {
        Head last = ahead.peekLast();
        if (ahead.size() < HEADS_MAX && (last == null || bestKnown > last.seq)) {
            ahead.addLast(new Head(bestKnown, nowNanos));
        }
        while (!ahead.isEmpty() && ahead.getFirst().seq <= upstreamSeq) {
            ahead.removeFirst();
        }
        boolean behind = !ahead.isEmpty() && nowNanos - ahead.getFirst().nanos > LAG_NANOS;
        if (behind && !lagging) {
            laggingNanos = nowNanos;
        }
        lagging = behind;
        return lagging && nowNanos - laggingNanos > LAGGING_NANOS;
    }
}
