package io.nexus.api.raft.routing;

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
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ConcurrentMap<Integer, Outage> outages = new ConcurrentHashMap<>();
    private final long patienceNanos;
    private final IntFunction<@Nullable String> owners;

    /**
     * One outage.
     *
     * @param failed the leaders that were tried without success since it began
     */
    private record Outage(long beganNanos, long lastNanos, Set<String> failed) {
        Outage with(Outage next) {
            Set<String> all = failed;
            if (!failed.containsAll(next.failed)) {
                all = new HashSet<>(failed);
                all.addAll(next.failed);
            }
            return new Outage(beganNanos, next.lastNanos, all);
        }
    }

    /**
     * Creates a tracker.
     *
     * @param patience the duration after which an outage counts as long; must exceed a normal failover
     * @param owners returns the leader of a segment, as far as this node knows
     */
    OutageTracker(Duration patience, IntFunction<@Nullable String> owners) {
        this.patienceNanos = patience.toNanos();
        this.owners = owners;
    }

    /** Records a failed attempt. The leader is null if none was known. */
    void failed(int segment, @Nullable String owner, long nowNanos) {
        outages.merge(
                segment,
                new Outage(nowNanos, nowNanos, owner == null ? Set.of() : Set.of(owner)),
                (known, next) -> isOver(known, nowNanos) ? next : known.with(next));
    }

    void decided(int segment) {
        if (!outages.isEmpty()) {
            outages.remove(segment);
        }
    }

    /** Returns whether the outage has lasted long enough that new commands should fail fast. */
    boolean isLong(int segment, long nowNanos) {
        Outage outage = outages.get(segment);
        if (outage == null || isOver(outage, nowNanos) || nowNanos - outage.beganNanos <= patienceNanos) {
            return false;
        }
        String owner = owners.apply(segment);
        return owner == null || outage.failed.contains(owner);
    }

    /** Returns the duration of the segment's outage; 0 if there is none. */
    long millis(int segment, long nowNanos) {
        Outage outage = outages.get(segment);
        return outage == null ? 0 : Math.max(0, (nowNanos - outage.beganNanos) / 1_000_000);
    }

    private static boolean isOver(Outage outage, long nowNanos) {
        return nowNanos - outage.lastNanos > GAP_NANOS;
    }
}
