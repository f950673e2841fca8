package io.nexus.api.client.gateway;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.gateway.OfflineQueue.PendingRequest;
import io.nexus.api.client.watch.WatchFeed;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs inside a BNG and keeps subscribers online while the cluster is unreachable.
 *
 * <ul>
 *   <li>{@link #find} reads a local cache that a watch keeps up to date, and reports its staleness.
 *   <li>{@link #allocate} and {@link #release} call the cluster. If the cluster is unreachable or slower than
 *       {@link GatewaySettings#patience}, an allocate returns the holder's cached allocation, if any. Other requests
 *       that the cluster cannot serve are queued, and replayed in order for each holder with their original request
 *       ids. A full queue refuses requests.
 *   <li>{@link #keep} renews leases.
 * </ul>
 *
 * <p>A pool group's id can replace a pool id in every method. Returned allocations name the actual pool.
 *
 * <p>If the cluster refuses the credentials, a new request is {@link Reply.Refused}. Queued releases stay queued, and the
 * cache and the kept leases stay as they are, until the credentials work again.
 *
 * <p>The queue is in memory, so a restart loses it. The cache never serves a lease beyond its expiry.
 *
 * <p>Thread-safe and non-blocking. Futures complete on network threads or the client's timer, so continuations must not
 * block. A failed request is a {@link Reply}, not an exception. Cancelling a future does not withdraw its request.
 */
public final class Gateway implements AutoCloseable {
    private static final String CLOSED_MESSAGE = "The gateway is closed.";
    private static final Reply CLOSED = new Reply.Refused(Failure.CLIENT_CLOSED, CLOSED_MESSAGE);

    private final NexusClient client;
    private final GatewaySettings settings;
    private final LongSupplier nanoClock;
    private final AllocationCache cache;
    private final OfflineQueue queue;
    private final LeaseRenewer renewer;
    private final WatchFeed feed;
    /** The reclaims in flight, and the allocate calls that continue after the cache supplied their reply. */
    private final BackgroundCalls backgroundCalls = new BackgroundCalls();

    private final HolderSequencer sequencer = new HolderSequencer();

    private final LongAdder refused = new LongAdder();
    private volatile boolean closed;

    /**
     * Creates a gateway and starts filling its cache in the background. The caller still owns the client, and closes it
     * after the gateway.
     */
    public Gateway(NexusClient client, GatewaySettings settings) {
        this(client, settings, InstantSource.system(), System::nanoTime);
    }

    Gateway(NexusClient client, GatewaySettings settings, InstantSource clock, LongSupplier nanoClock) {
        this.client = client;
        this.settings = settings;
        this.nanoClock = nanoClock;
        this.queue = new OfflineQueue(settings.queueMax(), settings.parallelMax());
        PoolGroups groups = new PoolGroups(settings.pools());
        this.cache = new AllocationCache(groups, clock, nanoClock, () -> {
            if (queue.size() > 0) {
                queue.replay();
            }
        });
        this.renewer = new LeaseRenewer(
                client, cache, backgroundCalls, nanoClock, settings.retryEvery(), this::awaitsAllocation);
        cache.setKept(renewer::isTracked);
        this.feed = client.watch(groups::filter, cache);
        tick();
    }

    /* --------------- Cache lookups --------------- */

    /**
     * Returns the holder's cached allocation, or empty if there is none or its lease has expired. Makes no network
     * call.
     */
    public Optional<Cached> find(Holder holder) {
        return Optional.ofNullable(cache.find(holder));
    }

    /**
     * Returns the cached, unexpired allocation of an address, or of the prefix with that base address. Makes no network
     * call.
     *
     * @param pool a pool or pool group id
     */
    public Optional<Cached> findByAddress(String pool, String ip) {
        return Optional.ofNullable(cache.findByAddress(pool, ip));
    }

    /** Returns true while the watch is connected and has completed a snapshot. */
    public boolean isCurrent() {
        return cache.isCurrent();
    }

    /** Returns a snapshot of the cache, renewal and queue counters. */
    public GatewayStats stats() {
        return new GatewayStats(
                cache.size(),
                cache.isCurrent(),
                cache.ageMillis(),
                renewer.trackedCount(),
                queue.size(),
                refused.sum());
    }

    /* --------------- Requests --------------- */

    /**
     * Allocates an address or prefix, or returns the holder's existing one. A holder's requests run in order, and a
     * request equal to its latest pending one shares that reply.
     *
     * @return a future of any of the four {@link Reply} variants
     */
    public CompletableFuture<Reply> allocate(AllocateRequest original) {
        Holder holder = orderingKey(Holder.of(original));
        return sequencer.submit(holder, original, () -> allocate(original, holder));
    }

    private CompletableFuture<Reply> allocate(AllocateRequest original, Holder holder) {
        if (closed) {
            return CompletableFuture.completedFuture(CLOSED);
        }
        AllocateRequest request = original.toBuilder()
                .setRequestId(client.requestId(original.getRequestId()))
                .build();
        PendingRequest pending = new PendingRequest(
                holder, original, request.getRequestId(), new AllocateAttempts(request, this::sendAllocate, nanoClock));
        Cached cached = cachedFor(pending);
        boolean mustQueue = mustQueue(holder);
        if (cached != null && (mustQueue || backgroundCalls.hasPending(holder))) {
            return CompletableFuture.completedFuture(
                    new Reply.FromCache(cached)); // Do not keep the subscriber waiting.
        }
        if (mustQueue) {
            return CompletableFuture.completedFuture(enqueue(pending));
        }
        CompletableFuture<Outcome<List<Allocation>>> outcome = pending.sender().get();
        if (cached == null) {
            return outcome.thenApply(result -> toReply(result, pending));
        }
        // Without a watch the cluster is probably unreachable, so do not wait. The call can still extend the lease.
        return replyWithinTimeout(outcome, pending, cached.connected() ? settings.patience() : Duration.ZERO);
    }

    /**
     * Replies with the cluster's response, or from the cache once the timeout has passed. The call continues either
     * way.
     */
    private CompletableFuture<Reply> replyWithinTimeout(
            CompletableFuture<Outcome<List<Allocation>>> outcome, PendingRequest pending, Duration timeout) {
        CompletableFuture<Boolean> respondedInTime = new CompletableFuture<>();
        var unused = outcome.whenComplete((result, thrown) -> respondedInTime.complete(true));
        client.later(() -> respondedInTime.complete(false), timeout);
        return respondedInTime.thenCompose(responded -> {
            Cached cached = responded ? null : cachedFor(pending);
            if (cached == null) {
                return outcome.thenApply(result -> toReply(result, pending));
            }
            backgroundCalls.add(pending.holder(), outcome);
            return CompletableFuture.completedFuture(new Reply.FromCache(cached));
        });
    }

    /**
     * Releases the holder's allocation and stops renewing it. If the request has no generation or gateway id, they are
     * taken from the cached allocation. A delayed release therefore never frees a later allocation, or one that has
     * moved to another BNG.
     *
     * @return a future of {@link Reply.Done}, {@link Reply.Queued} or {@link Reply.Refused}
     */
    public CompletableFuture<Reply> release(ReleaseRequest original) {
        renewer.untrack(Holder.of(original));
        Holder holder = orderingKey(Holder.of(original));
        return sequencer.submit(holder, original, () -> release(original, holder));
    }

    private CompletableFuture<Reply> release(ReleaseRequest original, Holder holder) {
        if (closed) {
            return CompletableFuture.completedFuture(CLOSED);
        }
        String id = client.requestId(original.getRequestId());
        CacheEntry cached = cache.entry(Holder.of(original));
        ReleaseRequest request = pinToAllocation(original, id, cached);
        if (backgroundCalls.hasPending(holder) || queue.hasQueued(holder)) {
            CompletableFuture<Boolean> priorAllocates = backgroundCalls.whenFinished(holder);
            AtomicReference<@Nullable ReleaseRequest> resolvedRelease = new AtomicReference<>();
            return CompletableFuture.completedFuture(enqueue(new PendingRequest(
                    holder,
                    original,
                    id,
                    () -> priorAllocates
                            .thenApply(ignored -> resolvedRelease.updateAndGet(
                                    resolved -> resolved == null ? resolveQueuedRelease(original, request) : resolved))
                            .thenCompose(this::sendReleaseIfPinned))));
        }
        PendingRequest pending = new PendingRequest(holder, original, id, () -> sendReleaseIfPinned(request));
        return mustQueue(holder)
                ? CompletableFuture.completedFuture(enqueue(pending))
                : sendRelease(request).thenApply(result -> toReply(result, pending));
    }

    /**
     * Chooses the target of a release that waited behind the holder's allocates. If this gateway created the cached
     * allocation, or it is still the original target, the release targets it. Any other allocation may belong to a
     * session on another BNG, so the release keeps the target that it had when it was submitted.
     */
    private ReleaseRequest resolveQueuedRelease(ReleaseRequest original, ReleaseRequest pinned) {
        CacheEntry current = cache.entry(Holder.of(original));
        boolean isTarget = current != null && (current.createdHere() || targets(pinned, current.allocation()));
        return isTarget ? pinToAllocation(original, pinned.getRequestId(), current) : pinned;
    }

    private static boolean targets(ReleaseRequest release, Allocation allocation) {
        return release.getGeneration() == allocation.getGeneration()
                && release.getPoolId().equals(allocation.getPoolId());
    }

    /**
     * Sends a delayed release only if it has a generation. Without one it could free a later allocation of another BNG.
     */
    private CompletableFuture<Outcome<List<Allocation>>> sendReleaseIfPinned(ReleaseRequest request) {
        return request.getGeneration() == 0
                ? CompletableFuture.completedFuture(new Outcome.Success<>(List.of()))
                : sendRelease(request);
    }

    /**
     * Pins a release to the cached allocation. It uses the pool's id, because generations are comparable only within a
     * pool.
     */
    private static ReleaseRequest pinToAllocation(
            ReleaseRequest original, String requestId, @Nullable CacheEntry cached) {
        ReleaseRequest.Builder request = original.toBuilder().setRequestId(requestId);
        long requestedGeneration = original.getGeneration();
        if (cached != null
                && (requestedGeneration == 0
                        || requestedGeneration == cached.allocation().getGeneration())) {
            request.setPoolId(cached.allocation().getPoolId())
                    .setGeneration(cached.allocation().getGeneration());
            if (original.getGatewayId().isEmpty()) {
                request.setGatewayId(cached.allocation().getGatewayId());
            }
        }
        return request.build();
    }

    private CompletableFuture<Outcome<List<Allocation>>> sendRelease(ReleaseRequest request) {
        return toOutcome(client.release(request), this::onReleased);
    }

    /**
     * Keeps renewing the holder's current lease, or the one that it is requesting, whenever half of the lease time has
     * passed. A lease that this gateway has not started or renewed itself is renewed at once. A later allocation that
     * the holder gets through another BNG is not renewed.
     *
     * <p>If a restore or a forced recovery loses the allocation, even a permanent one, the gateway reclaims its address. The future
     * completes if another subscriber has got the address meanwhile.
     *
     * @param ttlSeconds the lease time of each renewal, or 0 for the pool's default
     * @return a future that completes when the lease ends; the BNG must then end the subscriber's session. The lease ends
     *     by the BNG's monotonic clock, counted from when the gateway sent the request that last renewed it, so the future
     *     completes before the address can go to another subscriber, also during an outage. It also completes once the
     *     cluster reports that another client has released the lease, or that there is none. {@link #release},
     *     {@link #leave} and {@link #close} cancel it.
     */
    public CompletableFuture<Void> keep(Holder holder, long ttlSeconds) {
        CompletableFuture<Void> lost = renewer.track(holder, ttlSeconds);
        if (closed) {
            renewer.close(); // A concurrent close() may have missed this lease.
        }
        return lost;
    }

    /** Stops renewing the holder's lease without releasing it, and cancels the future from {@link #keep}. */
    public void leave(Holder holder) {
        renewer.untrack(holder);
    }

    /**
     * Stops the watch and the renewals without waiting. Queued requests end as {@link Outcome.NotDone}, or as
     * {@link Outcome.Unknown} if they may have been applied. Later requests are refused with CLIENT_CLOSED. The client
     * stays open.
     */
    @Override
    public void close() {
        closed = true;
        feed.close();
        cache.interrupted(CLOSED_MESSAGE);
        renewer.close();
        queue.close(CLOSED_MESSAGE);
    }

    /* --------------- Ordering and queueing --------------- */

    /** Returns the key that orders a holder's requests, whether they name the pool or a pool group. */
    private Holder orderingKey(Holder holder) {
        return cache.aliases(holder).stream().filter(this::isBusy).findFirst().orElseGet(() -> cache.inPool(holder));
    }

    private boolean isBusy(Holder key) {
        return sequencer.hasPending(key) || backgroundCalls.hasPending(key) || queue.hasQueued(key);
    }

    /** Returns true while a pending request, and not the cache, decides which allocation the holder will use. */
    private boolean awaitsAllocation(Holder holder) {
        return cache.aliases(holder).stream()
                .anyMatch(key -> sequencer.hasPending(key)
                        || queue.hasQueuedRelease(key)
                        || (queue.hasQueued(key) && cache.find(key) == null));
    }

    private Reply toReply(Outcome<List<Allocation>> outcome, PendingRequest pending) {
        return outcome.fold(
                Reply.Done::new,
                rejected -> new Reply.Refused(rejected.reason(), rejected.message()),
                notDone -> replyFromCacheOrQueue(pending),
                unknown -> replyFromCacheOrQueue(pending.asPossiblyApplied()));
    }

    private Reply replyFromCacheOrQueue(PendingRequest pending) {
        queue.markUnavailable(pending.holder().pool());
        Cached cached = cachedFor(pending);
        return cached == null ? enqueue(pending) : new Reply.FromCache(cached);
    }

    /** Returns the cached allocation that can serve an allocate. Returns null for a release, or if one is queued. */
    private @Nullable Cached cachedFor(PendingRequest pending) {
        return pending.original() instanceof ReleaseRequest || queue.hasQueuedRelease(pending.holder())
                ? null
                : cache.find(pending.holder());
    }

    /**
     * Returns true if a request must queue, because the holder has queued requests or the pool or cluster is
     * unavailable.
     */
    private boolean mustQueue(Holder holder) {
        return queue.hasQueued(holder)
                || queue.isUnavailable(holder.pool())
                || (!cache.isCurrent() && queue.size() > 0);
    }

    private Reply enqueue(PendingRequest pending) {
        Reply.Queued queued = queue.offer(pending);
        if (queued == null) {
            refused.increment();
            return new Reply.Refused(
                    Reply.QUEUE_FULL,
                    "The cluster is unreachable and the offline queue is full (" + settings.queueMax()
                            + " requests). Retry later, or raise queueMax.");
        }
        return queued;
    }

    /** Replays queued requests and renews due leases, then schedules the next run. */
    private void tick() {
        if (!closed) {
            queue.replay();
            renewer.poll();
            client.later(this::tick, settings.retryEvery());
        }
    }

    private CompletableFuture<Outcome<List<Allocation>>> sendAllocate(AllocateRequest request) {
        // A retry may return the result of the first attempt, so the lease counts from that one.
        long sentNanos = nanoClock.getAsLong() - TimeUnit.MILLISECONDS.toNanos(request.getRetryAgeMs());
        return toOutcome(client.allocate(request), response -> {
            Allocation allocation = response.getAllocation();
            // Without a lease time or a BNG, a repeated allocate may leave the lease unchanged.
            boolean renews = response.getCreated()
                    || request.getTtlSeconds() > 0
                    || !request.getGatewayId().isEmpty();
            Grant grant = renews ? new Grant(sentNanos, allocation.getLastRenewed()) : null;
            cache.onAllocated(allocation, request.getPoolId(), response.getCreated(), grant);
            renewer.onAllocated(allocation);
            return List.of(allocation);
        });
    }

    private List<Allocation> onReleased(ReleaseResponse response) {
        response.getReleasedList().forEach(cache::onReleased);
        return response.getReleasedList();
    }

    private static <R> CompletableFuture<Outcome<List<Allocation>>> toOutcome(
            CompletableFuture<R> call, Function<R, List<Allocation>> effect) {
        return Outcome.of(call.thenApply(effect));
    }
}
