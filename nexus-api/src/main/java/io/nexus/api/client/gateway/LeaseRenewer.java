package io.nexus.api.client.gateway;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.gateway.RenewalScheduler.DueLease;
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
final class LeaseRenewer {
    /** Limits concurrent renewals, because all leases are due at once after a long outage. */
    private static final int MAX_IN_FLIGHT = 64;

    private final NexusClient client;
    private final AllocationCache cache;
    private final InstantSource clock;
    private final Predicate<Holder> hasPendingRequest;
    private final Map<Holder, TrackedLease> tracked = new ConcurrentHashMap<>();
    private final RenewalScheduler scheduler = new RenewalScheduler(MAX_IN_FLIGHT);

    /**
     * A lease that is being renewed.
     *
     * @param ttlSeconds the lease time in seconds, or 0 for the pool's default
     * @param generation the allocation's generation in its pool, or 0 while the holder's request is pending
     * @param lost completes when the lease is lost, and is cancelled when tracking stops
     */
    private record TrackedLease(long ttlSeconds, String pool, long generation, CompletableFuture<Void> lost) {
        boolean matches(Allocation allocation) {
            return generation == allocation.getGeneration() && pool.equals(allocation.getPoolId());
        }

        TrackedLease withAllocation(Allocation allocation) {
            return new TrackedLease(ttlSeconds, allocation.getPoolId(), allocation.getGeneration(), lost);
        }
    }

    /**
     * Creates a renewer without leases.
     *
     * @param hasPendingRequest tests whether a holder has a request in flight or queued, which may change its
     *     allocation
     */
    LeaseRenewer(NexusClient client, AllocationCache cache, InstantSource clock, Predicate<Holder> hasPendingRequest) {
        this.client = client;
        this.cache = cache;
        this.clock = clock;
        this.hasPendingRequest = hasPendingRequest;
    }

    /**
     * Starts tracking the holder's lease. If it is already tracked, this returns the same future.
     *
     * @param ttlSeconds the lease time in seconds, or 0 for the pool's default
     */
    CompletableFuture<Void> track(Holder holder, long ttlSeconds) {
        Cached cached = hasPendingRequest.test(holder) ? null : cache.find(holder);
        CompletableFuture<Void> lost = new CompletableFuture<>();
        TrackedLease current = tracked.compute(holder, (key, previous) -> {
            TrackedLease pending = new TrackedLease(ttlSeconds, "", 0, previous == null ? lost : previous.lost);
            return cached == null ? pending : pending.withAllocation(cached.allocation());
        });
        return current.lost;
    }

    /** Switches a tracked holder to the allocation that this gateway has just received. */
    void onAllocated(Allocation allocation) {
        cache.aliases(Holder.of(allocation))
                .forEach(alias -> tracked.computeIfPresent(alias, (holder, lease) -> lease.withAllocation(allocation)));
    }

    /** Stops tracking the holder's lease, whether it is tracked under a pool id or a pool group id. */
    void untrack(Holder holder) {
        cache.aliases(holder).forEach(this::cancelTracking);
    }

    private void cancelTracking(Holder holder) {
        TrackedLease removed = tracked.remove(holder);
        if (removed != null) {
            removed.lost.cancel(false);
        }
    }

    private void markLost(Holder holder, TrackedLease lease) {
        if (tracked.remove(holder, lease)) {
            lease.lost.complete(null);
        }
    }

    /** Stops all renewals. */
    void close() {
        tracked.keySet().forEach(this::cancelTracking);
        scheduler.setDue(List.of());
    }

    int trackedCount() {
        return tracked.size();
    }

    /** Starts the due renewals without blocking. Each response starts the next one. */
    void poll() {
        List<DueLease> due = new ArrayList<>();
        tracked.forEach((holder, lease) -> {
            Cached cached = cache.find(holder);
            if (cached == null || !lease.matches(cached.allocation())) {
                reconcile(holder, lease);
            } else if (isDue(cached.allocation())) {
                due.add(new DueLease(holder, cached.allocation()));
            }
        });
        scheduler.setDue(due);
        startRenewals();
    }

    /** Handles a tracked lease that does not match a valid allocation in the cache. */
    private void reconcile(Holder holder, TrackedLease lease) {
        CacheEntry entry = cache.entry(holder);
        if (hasPendingRequest.test(holder) || (entry != null && lease.matches(entry.allocation()))) {
            return; // The holder may get the same allocation again.
        }
        if (entry != null && lease.generation == 0) {
            tracked.replace(holder, lease, lease.withAllocation(entry.allocation()));
        } else if (cache.isCurrent()) {
            markLost(holder, lease);
        }
    }

    private void startRenewals() {
        for (Holder next = scheduler.next(); next != null; next = scheduler.next()) {
            Cached cached = cache.find(next);
            TrackedLease lease = tracked.get(next);
            if (cached == null || lease == null || !lease.matches(cached.allocation())) {
                scheduler.onFinished(next, true);
            } else {
                renew(next, cached.allocation(), lease.ttlSeconds);
            }
        }
    }

    private boolean isDue(Allocation allocation) {
        long nowSeconds = clock.instant().getEpochSecond();
        long half = (allocation.getExpiresAt() - allocation.getLastRenewed()) / 2;
        return allocation.getExpiresAt() != 0 && allocation.getExpiresAt() - nowSeconds <= half;
    }

    private void renew(Holder holder, Allocation allocation, long ttlSeconds) {
        RenewRequest request = RenewRequest.newBuilder()
                .setSubscriberId(holder.subscriber())
                .setPoolId(allocation.getPoolId()) // Generations are per pool.
                .setDuid(holder.duid())
                .setIaid(holder.iaid())
                .setTtlSeconds(ttlSeconds)
                .setGeneration(allocation.getGeneration())
                .build();
        Outcome.of(client.renew(request)).whenComplete((outcome, thrown) -> {
            boolean responded = outcome instanceof Outcome.Success
                    || (outcome instanceof Outcome.Rejected<?> refusal && !Failure.isAccessDenied(refusal.reason()));
            scheduler.onFinished(holder, responded);
            if (outcome instanceof Outcome.Success<RenewResponse> success) {
                cache.onAllocated(success.value().getAllocation(), holder.pool());
                startRenewals();
            } else if (outcome instanceof Outcome.Rejected<RenewResponse> rejected
                    && meansLeaseLost(rejected.reason())) {
                cache.onReleased(allocation);
                TrackedLease lease = tracked.get(holder);
                if (lease != null && lease.matches(allocation)) {
                    markLost(holder, lease);
                }
                startRenewals();
            }
        });
    }

    private static boolean meansLeaseLost(String reason) {
        return List.of("NO_SUCH_ALLOCATION", "GENERATION_CHANGED", "NO_SUCH_POOL", "POOL_SEALED")
                .contains(reason);
    }
}
