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
 * Since when which segments get nothing decided. On the minority side of a partition callers must hear soon that it is
 * so, instead of waiting until their deadlines in growing numbers. An owner who was not asked yet is waited for: after an
 * outage, and when a cluster starts, its first answer takes longer than others. Thread-safe.
 */
final class OutageTracker {
    /** Failures further apart than this are not one outage. */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ConcurrentMap<Integer, Outage> outages = new ConcurrentHashMap<>();
    private final long patienceNanos;
    private final IntFunction<@Nullable String> owners;

    /** @param failed owners that were asked in vain since it began */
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
     * @param patience longer than an ordinary failover takes
     * @param owners of segments, as far as this node knows
     */
    OutageTracker(Duration patience, IntFunction<@Nullable String> owners) {
        this.patienceNanos = patience.toNanos();
        this.owners = owners;
    }

    /** @param owner who was asked; null: there was none to ask */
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

    /** True if it has lasted so long that new commands should not wait for its end. */
    boolean isLong(int segment, long nowNanos) {
        Outage outage = outages.get(segment);
        if (outage == null || isOver(outage, nowNanos) || nowNanos - outage.beganNanos <= patienceNanos) {
            return false;
        }
        String owner = owners.apply(segment);
        return owner == null || outage.failed.contains(owner);
    }

    /** 0 while there is none. */
    long millis(int segment, long nowNanos) {
        Outage outage = outages.get(segment);
        return outage == null ? 0 : Math.max(0, (nowNanos - outage.beganNanos) / 1_000_000);
    }

    private static boolean isOver(Outage outage, long nowNanos) {
        return nowNanos - outage.lastNanos > GAP_NANOS;
    }
}
