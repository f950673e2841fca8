package io.nexus.api.client.gateway;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.gateway.RenewalTurns.Allocated;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Renews tracked leases once half of their time has passed (T1 in RFC 2131, section 4.4.5), and retries at every poll
 * during the second half. It tracks one allocation generation per holder, and switches to a later one only if this
 * gateway requested it. Tracking ends when the lease is lost. Thread-safe.
 */
final class LeaseKeeper {
    /** Limits concurrent renewals, because all leases are due at once after a long outage. */
    private static final int UNDER_WAY_MAX = 64;

    private final NexusClient client;
    private final AllocationCache cache;
    private final InstantSource clock;
    private final Predicate<Holder> isAsking;
    private final Map<Holder, Kept> kept = new ConcurrentHashMap<>();
    private final RenewalTurns turns = new RenewalTurns(UNDER_WAY_MAX);

    /**
     * A lease that is being renewed.
     *
     * @param ttl the lease time in seconds, or 0 for the pool's default
     * @param generation the allocation's generation in its pool, or 0 while the holder's request is pending
     * @param lost completes when the lease is lost, and is cancelled when tracking stops
     */
    private record Kept(long ttl, String pool, long generation, CompletableFuture<Void> lost) {
        boolean is(Allocation allocation) {
            return generation == allocation.getGeneration() && pool.equals(allocation.getPoolId());
        }

        Kept now(Allocation allocation) {
            return new Kept(ttl, allocation.getPoolId(), allocation.getGeneration(), lost);
        }
    }

    /**
     * Creates a renewer without leases.
     *
     * @param isAsking tests whether a holder has a request in flight or queued, which may change its allocation
     */
    LeaseKeeper(NexusClient client, AllocationCache cache, InstantSource clock, Predicate<Holder> isAsking) {
        this.client = client;
        this.cache = cache;
        this.clock = clock;
        this.isAsking = isAsking;
    }

    /**
     * Starts tracking the holder's lease. If it is already tracked, this returns the same future.
     *
     * @param ttl the lease time in seconds, or 0 for the pool's default
     */
    CompletableFuture<Void> keep(Holder holder, long ttl) {
        Cached cached = isAsking.test(holder) ? null : cache.find(holder);
        CompletableFuture<Void> lost = new CompletableFuture<>();
        Kept now = kept.compute(holder, (name, before) -> {
            Kept asked = new Kept(ttl, "", 0, before == null ? lost : before.lost);
            return cached == null ? asked : asked.now(cached.allocation());
        });
        return now.lost;
    }

    /** Switches a tracked holder to the allocation that this gateway has just received. */
    void given(Allocation allocation) {
        cache.names(Holder.of(allocation))
                .forEach(name -> kept.computeIfPresent(name, (holder, keep) -> keep.now(allocation)));
    }

    /** Stops tracking the holder's lease, whether it is tracked under a pool id or a pool group id. */
    void leave(Holder holder) {
        cache.names(holder).forEach(this::forget);
    }

    private void forget(Holder holder) {
        Kept left = kept.remove(holder);
        if (left != null) {
            left.lost.cancel(false);
        }
    }

    private void lost(Holder holder, Kept keep) {
        if (kept.remove(holder, keep)) {
            keep.lost.complete(null);
        }
    }

    /** Stops all renewals. */
    void close() {
        kept.keySet().forEach(this::forget);
        turns.plan(List.of());
    }

    int kept() {
        return kept.size();
    }

    /** Starts the due renewals without blocking. Each response starts the next one. */
    void look() {
        List<Allocated> due = new ArrayList<>();
        kept.forEach((holder, keep) -> {
            Cached cached = cache.find(holder);
            if (cached == null || !keep.is(cached.allocation())) {
                follow(holder, keep);
            } else if (isDue(cached.allocation())) {
                due.add(new Allocated(holder, cached.allocation()));
            }
        });
        turns.plan(due);
        begin();
    }

    /** Handles a tracked lease that does not match a valid allocation in the cache. */
    private void follow(Holder holder, Kept keep) {
        Row row = cache.row(holder);
        if (isAsking.test(holder) || (row != null && keep.is(row.allocation()))) {
            return; // The holder may get the same allocation again.
        }
        if (row != null && keep.generation == 0) {
            kept.replace(holder, keep, keep.now(row.allocation()));
        } else if (cache.isCurrent()) {
            lost(holder, keep);
        }
    }

    private void begin() {
        for (Holder next = turns.next(); next != null; next = turns.next()) {
            Cached cached = cache.find(next);
            Kept keep = kept.get(next);
            if (cached == null || keep == null || !keep.is(cached.allocation())) {
                turns.ended(next, true);
            } else {
                renew(next, cached.allocation(), keep.ttl);
            }
        }
    }

    private boolean isDue(Allocation allocation) {
        long nowSeconds = clock.instant().getEpochSecond();
        long half = (allocation.getExpiresAt() - allocation.getLastRenewed()) / 2;
        return allocation.getExpiresAt() != 0 && allocation.getExpiresAt() - nowSeconds <= half;
    }

    private void renew(Holder holder, Allocation allocation, long ttl) {
        RenewRequest request = RenewRequest.newBuilder()
                .setSubscriberId(holder.subscriber())
                .setPoolId(allocation.getPoolId()) // Generations are per pool.
                .setDuid(holder.duid())
                .setIaid(holder.iaid())
                .setTtlSeconds(ttl)
                .setGeneration(allocation.getGeneration())
                .build();
        Outcome.of(client.renew(request)).whenComplete((outcome, thrown) -> {
            boolean isServed = outcome instanceof Outcome.Success || outcome instanceof Outcome.Rejected;
            turns.ended(holder, isServed);
            if (outcome instanceof Outcome.Success<RenewResponse> success) {
                cache.given(success.value().getAllocation(), holder.pool());
                begin();
            } else if (outcome instanceof Outcome.Rejected<RenewResponse> rejected && isOver(rejected.reason())) {
                cache.ended(allocation);
                Kept keep = kept.get(holder);
                if (keep != null && keep.is(allocation)) {
                    lost(holder, keep);
                }
                begin();
            }
        });
    }

    private static boolean isOver(String reason) {
        return List.of("NO_SUCH_ALLOCATION", "GENERATION_CHANGED", "NO_SUCH_POOL", "POOL_SEALED")
                .contains(reason);
    }
}
