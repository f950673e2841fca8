package io.nexus.cli.bench.soak;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Counts a soak test's requests. A request's time runs from its first transmission to its response. Thread-safe. */
final class RequestStatistics {
    /** Reports that are first sent within this time after the killed node is ready show how well it has recovered. */
    static final Duration RECOVERY_TIME = Duration.ofMinutes(1);

    private static final long NEVER = Long.MAX_VALUE;

    private final boolean isSingleNode;
    private final LongSupplier clockMillis;
    private final Map<String, Long> failures = new TreeMap<>();
    private Counts interval = Counts.NONE;
    private Counts total = Counts.NONE;
    private Counts recovery = Counts.NONE;
    private long ignored;
    private long killedMillis = NEVER;
    private long readyMillis = NEVER;

    record Counts(long requests, long failed, long slowestMillis) {
        static final Counts NONE = new Counts(0, 0, 0);

        Counts plus(boolean isFailed, long millis) {
            return new Counts(requests + 1, failed + (isFailed ? 1 : 0), Math.max(slowestMillis, millis));
        }
    }

    RequestStatistics(boolean isSingleNode, LongSupplier clockMillis) {
        this.isSingleNode = isSingleNode;
        this.clockMillis = clockMillis;
    }

    long nowMillis() {
        return clockMillis.getAsLong();
    }

    /** Counts a request that has just ended, unless it overlaps the outage of the only node. */
    synchronized void onEnded(boolean isReport, long sentMillis, @Nullable String failure) {
        long now = nowMillis();
        if (isSingleNode && now >= killedMillis && sentMillis < readyMillis) {
            ignored++;
            return;
        }
        boolean isFailed = failure != null;
        interval = interval.plus(isFailed, now - sentMillis);
        total = total.plus(isFailed, now - sentMillis);
        if (isReport && sentMillis >= readyMillis && sentMillis - readyMillis < RECOVERY_TIME.toMillis()) {
            recovery = recovery.plus(isFailed, now - sentMillis);
        }
        if (failure != null) {
            failures.merge((isReport ? "accounting packet " : "login ") + failure, 1L, Long::sum);
        }
    }

    synchronized void onNodeKilled() {
        killedMillis = nowMillis();
    }

    synchronized void onNodeReady() {
        readyMillis = nowMillis();
    }

    /** Returns the counts since the previous call. */
    synchronized Counts takeInterval() {
        Counts taken = interval;
        interval = Counts.NONE;
        return taken;
    }

    synchronized Counts total() {
        return total;
    }

    synchronized Counts recovery() {
        return recovery;
    }

    synchronized long ignored() {
        return ignored;
    }

    synchronized Map<String, Long> failures() {
        return new TreeMap<>(failures);
    }
}
