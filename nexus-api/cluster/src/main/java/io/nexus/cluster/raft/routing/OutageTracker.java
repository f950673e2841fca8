package io.nexus.cluster.raft.routing;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long each segment has been unable to commit. On the minority side of a partition, commands must fail fast
 * instead of piling up until their deadlines. A leader that has not been tried yet still gets the full timeout, because
 * its first response after an outage or a cluster start is slow. Thread-safe.
 */
final class OutageTracker {
    /** Failures that are further apart than this belong to separate outages. */
    private static final long MAX_FAILURE_GAP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ConcurrentMap<Integer, Outage> outages = new ConcurrentHashMap<>();
    private final long failFastAfterNanos;
    private final IntFunction<@Nullable String> leaders;

    /**
     * One outage.
     *
     * @param failedLeaders the leaders that were tried without success since it began
     */
    private record Outage(long beganNanos, long lastFailureNanos, Set<String> failedLeaders) {
        Outage with(Outage next) {
            Set<String> all = failedLeaders;
            if (!failedLeaders.containsAll(next.failedLeaders)) {
                all = new HashSet<>(failedLeaders);
                all.addAll(next.failedLeaders);
            }
            return new Outage(beganNanos, next.lastFailureNanos, all);
        }
    }

    /**
     * @param failFastAfter the duration after which an outage counts as long; must exceed a normal failover
     * @param leaders returns the leader of a segment, as far as this node knows
     */
    OutageTracker(Duration failFastAfter, IntFunction<@Nullable String> leaders) {
        this.failFastAfterNanos = failFastAfter.toNanos();
        this.leaders = leaders;
    }

    /** Records a failed attempt. The leader is null if none was known. */
    void recordFailure(int segment, @Nullable String leader, long nowNanos) {
        outages.merge(
                segment,
                new Outage(nowNanos, nowNanos, leader == null ? Set.of() : Set.of(leader)),
                (known, next) -> isOver(known, nowNanos) ? next : known.with(next));
    }

    void recordSuccess(int segment) {
        if (!outages.isEmpty()) {
            outages.remove(segment);
        }
    }

    /** Returns whether the outage has lasted long enough that new commands should fail fast. */
    boolean shouldFailFast(int segment, long nowNanos) {
        Outage outage = outages.get(segment);
        if (outage == null || isOver(outage, nowNanos) || nowNanos - outage.beganNanos <= failFastAfterNanos) {
            return false;
        }
        String leader = leaders.apply(segment);
        return leader == null || outage.failedLeaders.contains(leader);
    }

    /** Returns the duration of the segment's outage; 0 if there is none. */
    long outageMillis(int segment, long nowNanos) {
        Outage outage = outages.get(segment);
        return outage == null || isOver(outage, nowNanos) ? 0 : Math.max(0, (nowNanos - outage.beganNanos) / 1_000_000);
    }

    private static boolean isOver(Outage outage, long nowNanos) {
        return nowNanos - outage.lastFailureNanos > MAX_FAILURE_GAP_NANOS;
    }
}
