package io.nexus.api.client.gateway;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusStream;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.gateway.OwnSessions.Session;
import io.nexus.api.client.gateway.RenewalScheduler.DueLease;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Renews tracked leases once half of their time has passed (T1 in RFC 2131, section 4.4.5), and retries at every poll
 * during the second half. It tracks one allocation generation per holder, and switches to a later one only if this
 * gateway requested it. Tracking ends when the lease is lost, which is when the cache stops serving it.
 *
 * <p>If the watch or a renewal does not find a tracked allocation, the renewer <em>reclaims</em> it: it sends a renewal that
 * contains the allocation. The cluster accepts that if it has lost the allocation or ended it without proof, and refuses it after
 * a release.
 *
 * <p>A takeover by another BNG keeps the generation, so a late watch event can look like one. The renewer then sends a
 * <em>probe</em>: a renewal without a gateway id, which returns the lease's BNG and does not take the lease back. Thread-safe.
 */
final class LeaseRenewer {
    /** Limits concurrent renewals, because all leases are due at once after a long outage. */
    private static final int MAX_IN_FLIGHT = 64;

    private static final Set<String> NOT_FOUND =
            Set.of("NO_SUCH_ALLOCATION", "GENERATION_CHANGED", "NO_SUCH_POOL", "POOL_SEALED");
    private static final Set<String> ADDRESS_UNAVAILABLE =
            Set.of("ADDRESS_TAKEN", "ADDRESS_RESERVED", "ADDRESS_DECLINED", "NOT_ALLOCATABLE");

    private final NexusClient client;
    private final NexusStream stream;
    private final BackgroundCalls backgroundCalls;
    private final AllocationCache cache;
    private final OwnSessions sessions;
    private final LongSupplier nanoClock;
    private final Duration pollInterval;
    private final Predicate<Holder> awaitsAllocation;
    private final Map<Holder, TrackedLease> tracked = new ConcurrentHashMap<>();
    /** The key in {@link #tracked} of each holder that is tracked under a pool group or another spelling. */
    private final Map<Holder, Holder> trackedAs = new ConcurrentHashMap<>();

    private final RenewalScheduler scheduler = new RenewalScheduler(MAX_IN_FLIGHT);

    /**
     * A lease that is being renewed.
     *
     * @param ttlSeconds the lease time in seconds, or 0 for the pool's default
     * @param generation the allocation's generation in its pool, or 0 while the holder's request is pending
     * @param mayTakeOver false if tracking began during a request of the holder, so that the BNG is no standby
     * @param lost completes when the lease is lost, and is cancelled when tracking stops
     */
    private record TrackedLease(
            long ttlSeconds,
            String pool,
            String ip,
            long generation,
            boolean mayTakeOver,
            CompletableFuture<Void> lost) {
        boolean matches(Allocation allocation) {
            return generation == allocation.getGeneration()
                    && pool.equals(allocation.getPoolId())
                    && ip.equals(allocation.getIp());
        }

        TrackedLease withAllocation(Allocation allocation) {
            return new TrackedLease(
                    ttlSeconds,
                    allocation.getPoolId(),
                    allocation.getIp(),
                    allocation.getGeneration(),
                    mayTakeOver,
                    lost);
        }
    }

    /**
     * Creates a renewer without leases.
     *
     * @param pollInterval the time between calls of {@link #poll}
     * @param awaitsAllocation tests whether a pending request decides which allocation a holder will use
     */
    LeaseRenewer(
            NexusClient client,
            NexusStream stream,
            AllocationCache cache,
            OwnSessions sessions,
            BackgroundCalls backgroundCalls,
            LongSupplier nanoClock,
            Duration pollInterval,
            Predicate<Holder> awaitsAllocation) {
        this.client = client;
        this.stream = stream;
        this.cache = cache;
        this.sessions = sessions;
        this.backgroundCalls = backgroundCalls;
        this.nanoClock = nanoClock;
        this.pollInterval = pollInterval;
        this.awaitsAllocation = awaitsAllocation;
    }

    /**
     * Starts tracking the holder's lease. If it is already tracked, this returns the same future.
     *
     * @param ttlSeconds the lease time in seconds, or 0 for the pool's default
     */
    CompletableFuture<Void> track(Holder holder, long ttlSeconds) {
        boolean mayTakeOver = !awaitsAllocation.test(holder);
        TrackedLease current = tracked.compute(
                holder,
                (key, previous) -> previous == null
                        ? new TrackedLease(ttlSeconds, "", "", 0, mayTakeOver, new CompletableFuture<>())
                        : new TrackedLease(
                                ttlSeconds,
                                previous.pool,
                                previous.ip,
                                previous.generation,
                                previous.mayTakeOver,
                                previous.lost));
        check(holder);
        return current.lost;
    }

    /** Switches a tracked holder to the allocation that this gateway has just received. */
    void onAllocated(Allocation allocation) {
        for (Holder alias : cache.aliases(Holder.of(allocation))) {
            if (tracked.computeIfPresent(alias, (holder, lease) -> lease.withAllocation(allocation)) != null) {
                sessions.onKept(allocation);
            }
            check(alias);
        }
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

    private void markLost(Holder holder, Allocation allocation) {
        TrackedLease lease = tracked.get(holder);
        if (lease != null && lease.matches(allocation)) {
            markLost(holder, lease);
        }
    }

    /** Stops all renewals. */
    void close() {
        tracked.keySet().forEach(this::cancelTracking);
        scheduler.setDue(List.of());
    }

    boolean isTracked(Allocation allocation) {
        Holder holder = Holder.of(allocation);
        TrackedLease lease = tracked.get(trackedAs.getOrDefault(holder, holder));
        return lease != null && lease.matches(allocation);
    }

    int trackedCount() {
        return tracked.size();
    }

    /** Starts the due renewals without blocking. Each response starts the next one. */
    void poll() {
        trackedAs.values().removeIf(holder -> !tracked.containsKey(holder));
        List<DueLease> due = new ArrayList<>();
        for (Holder holder : tracked.keySet()) {
            Cached cached = check(holder);
            if (cached != null && isDue(holder, cached)) {
                due.add(new DueLease(holder, cached.allocation()));
            }
        }
        scheduler.setDue(due);
        startRenewals();
    }

    /** Like {@link #reconcile}, and sets a timer for a lease that may end before the next poll. */
    private @Nullable Cached check(Holder holder) {
        Cached cached = reconcile(holder);
        if (cached != null && !cached.isPermanent() && cached.left().compareTo(pollInterval.multipliedBy(2)) < 0) {
            client.later(() -> reconcile(holder), cached.left());
        }
        return cached;
    }

    /** Returns the holder's tracked lease while it is valid, and marks it as lost once it is not. */
    private @Nullable Cached reconcile(Holder holder) {
        TrackedLease lease = tracked.get(holder);
        if (lease == null || (lease.generation == 0 && awaitsAllocation.test(holder))) {
            return null;
        }
        if (lease.generation == 0) {
            CacheEntry entry = cache.entry(holder);
            Allocation used = entry == null ? null : allocationInUse(holder, lease, entry.allocation());
            if (used != null) {
                TrackedLease adopted = lease.withAllocation(used);
                if (!tracked.replace(holder, lease, adopted)) {
                    return null;
                }
                sessions.onKept(used);
                lease = adopted;
            } else if (!cache.isCurrent()) {
                return null; // The watch may still deliver a lease.
            }
        }
        Cached cached = cache.find(holder);
        if (cached != null && lease.matches(cached.allocation())) {
            Holder stored = Holder.of(cached.allocation());
            if (!stored.equals(holder)) {
                trackedAs.put(stored, holder);
            }
            return cached;
        }
        markLost(holder, lease);
        return null;
    }

    /** Returns the allocation that a newly tracked session uses, or null if the BNG has asked for one in vain. */
    private @Nullable Allocation allocationInUse(Holder holder, TrackedLease lease, Allocation cached) {
        if (!OwnSessions.isElsewhere(cached, sessions.bngOf(holder, ""))) {
            return cached;
        }
        Session session = sessions.find(holder);
        if (session != null && !session.isKept()) {
            return session.allocation(); // The subscriber has moved on since this gateway's allocate.
        }
        return lease.mayTakeOver ? cached : null;
    }

    /** Returns true if this gateway has an id, and the allocation does not name it. */
    private boolean lacksOwnId(Allocation allocation) {
        return !sessions.gatewayId().isEmpty() && !sessions.gatewayId().equals(allocation.getGatewayId());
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

    /** A lease without a {@link Grant} is due at once, because only the wall clock says when it ends. */
    private boolean isDue(Holder holder, Cached cached) {
        Allocation allocation = cached.allocation();
        Duration half = Duration.ofSeconds((allocation.getExpiresAt() - allocation.getLastRenewed()) / 2);
        CacheEntry entry = cache.entry(holder);
        if (lacksOwnId(allocation) || (entry != null && cache.isMissing(entry))) {
            return true;
        }
        return !cached.isPermanent()
                && (cached.left().compareTo(half) <= 0 || (entry != null && entry.grant() == null));
    }

    private void renew(Holder holder, Allocation allocation, long ttlSeconds) {
        Session session = sessions.find(holder);
        boolean probes = lacksOwnId(allocation)
                && !allocation.getGatewayId().isEmpty()
                && session != null
                && !lacksOwnId(session.allocation());
        RenewRequest.Builder request = RenewRequest.newBuilder()
                .setSubscriberId(holder.subscriber())
                .setPoolId(allocation.getPoolId()) // Generations are per pool.
                .setDuid(holder.duid())
                .setIaid(holder.iaid())
                .setGatewayId(probes ? "" : sessions.gatewayId())
                .setTtlSeconds(allocation.getExpiresAt() == 0 ? 0 : ttlSeconds)
                .setGeneration(allocation.getGeneration());
        CacheEntry entry = cache.entry(holder);
        boolean reclaims = !probes && entry != null && cache.isUnconfirmed(entry);
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        if (reclaims) {
            request.setInUse(allocation);
        }
        if (reclaims || (lacksOwnId(allocation) && !probes)) {
            backgroundCalls.add(
                    Holder.of(allocation), finished); // A release must wait for the new generation or owner.
        }
        long sentNanos = nanoClock.getAsLong();
        var unused = Outcome.of(stream.renew(request.build())).whenComplete((outcome, thrown) -> {
            boolean isServed = false;
            if (outcome instanceof Outcome.Success<RenewResponse> success) {
                isServed = true;
                Allocation renewed = success.value().getAllocation();
                if (probes && OwnSessions.isElsewhere(renewed, sessions.gatewayId())) {
                    if (Objects.equals(
                            session, sessions.find(holder))) { // A later allocate has brought the lease back otherwise.
                        markLost(holder, allocation);
                    }
                } else {
                    if (session != null && renewed.getIp().equals(allocation.getIp())) {
                        sessions.onRenewed(session, renewed, success.value().getToken());
                    }
                    onRenewed(holder, allocation, renewed, sentNanos, reclaims);
                }
            } else if (outcome instanceof Outcome.Rejected<RenewResponse> rejected) {
                String reason = rejected.reason();
                isServed =
                        !Failure.isAccessDenied(reason) && !(reason.equals("NO_SUCH_POOL") && cache.mayAwaitRestore());
                if (isServed && (NOT_FOUND.contains(reason) || ADDRESS_UNAVAILABLE.contains(reason))) {
                    onRefused(holder, allocation, reclaims || probes);
                }
            }
            scheduler.onFinished(holder, isServed);
            finished.complete(true);
            if (isServed) {
                startRenewals();
            }
        });
    }

    private void onRenewed(Holder holder, Allocation before, Allocation renewed, long sentNanos, boolean wasReclaim) {
        Grant grant = new Grant(sentNanos, renewed.getLastRenewed());
        if (!renewed.getIp().equals(before.getIp())) {
            onRefused(holder, before, wasReclaim); // A restored pool repeats generations.
        } else if (wasReclaim) {
            cache.onReclaimed(
                    renewed,
                    holder.pool(),
                    grant,
                    () -> tracked.computeIfPresent(
                            holder, (key, lease) -> lease.matches(before) ? lease.withAllocation(renewed) : lease));
        } else {
            cache.onAllocated(renewed, holder.pool(), false, grant);
        }
    }

    private void onRefused(Holder holder, Allocation allocation, boolean isFinal) {
        if (!isFinal) {
            cache.onNotFound(allocation);
            return;
        }
        cache.onReclaimRefused(allocation);
        markLost(holder, allocation);
    }
}
