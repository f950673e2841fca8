package io.nexus.api.client.gateway;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusStream;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.gateway.OfflineQueue.PendingRequest;
import io.nexus.api.client.watch.WatchFeed;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs inside a BNG and keeps subscribers online while the cluster is unreachable. Prefer
 * {@link #synchronizing}, whose leases need no renewals. The constructors create a gateway that renews each lease:
 *
 * <ul>
 *   <li>{@link #find} reads a local cache that a watch keeps up to date, and reports its staleness.
 *   <li>{@link #allocate} and {@link #release} call the cluster. If the cluster is unreachable or slower than
 *       {@link GatewaySettings#patience}, an allocate returns the holder's cached allocation at this BNG. Other requests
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
    private static final Reply ELSEWHERE = new Reply.Refused(
            "NO_SUCH_ALLOCATION", "The lease may belong to another BNG. Give the gateway or the release a gateway id.");
    private static final Duration PRUNE_INTERVAL = Duration.ofMinutes(1);

    private final NexusClient client;
    private final NexusStream stream;
    private final GatewaySettings settings;
    private final LongSupplier nanoClock;
    private final AllocationCache cache;
    private final OwnSessions sessions;
    private final OfflineQueue queue;
    private final LeaseRenewer renewer;
    private final WatchFeed feed;
    /** The reclaims in flight, and the allocate calls that continue after the cache supplied their reply. */
    private final BackgroundCalls backgroundCalls = new BackgroundCalls();

    private final HolderSequencer sequencer = new HolderSequencer();

    private volatile boolean closed;

    /**
     * Creates a gateway and starts filling its cache in the background. The caller still owns the client, and closes it
     * after the gateway. This gateway has no id of its own, so it cannot take a lease over from another BNG.
     */
    public Gateway(NexusClient client, GatewaySettings settings) {
        this(client, settings, "");
    }

    /**
     * Creates the gateway of one BNG, and starts filling its cache in the background.
     *
     * @param gatewayId the BNG's id, which replaces the {@code gateway_id} of each request; empty for none
     */
    public Gateway(NexusClient client, GatewaySettings settings, String gatewayId) {
        this(client, settings, gatewayId, InstantSource.system(), System::nanoTime);
    }

    Gateway(NexusClient client, GatewaySettings settings, InstantSource clock, LongSupplier nanoClock) {
        this(client, settings, "", clock, nanoClock);
    }

    private Gateway(
            NexusClient client,
            GatewaySettings settings,
            String gatewayId,
            InstantSource clock,
            LongSupplier nanoClock) {
        this.client = client;
        this.stream = client.stream();
        this.settings = settings;
        this.nanoClock = nanoClock;
        this.queue = new OfflineQueue(settings.queueMax(), settings.parallelMax());
        PoolGroups groups = new PoolGroups(settings.pools());
        this.cache = new AllocationCache(groups, clock, nanoClock, () -> {
            if (queue.size() > 0) {
                queue.replay();
            }
        });
        this.sessions = new OwnSessions(gatewayId, cache);
        this.renewer = new LeaseRenewer(
                client,
                stream,
                cache,
                sessions,
                backgroundCalls,
                nanoClock,
                settings.retryEvery(),
                this::awaitsAllocation);
        cache.setKept(renewer::isTracked);
        this.feed = client.watch(groups::filter, cache);
        tick();
        pruneSessions(clock);
    }

    /**
     * Creates a gateway that synchronizes the BNG's session table, and starts calling in the background. The cluster need not
     * be reachable. The caller still owns the client, and closes it after the gateway.
     *
     * @param gatewayId the BNG's id, which only one gateway may use at a time
     * @param saved the leases of all sessions that are already running; the cluster ends the BNG's other leases
     * @throws IllegalArgumentException if the id is empty
     */
    public static SyncingGateway synchronizing(
            NexusClient client, String gatewayId, Collection<SessionLease> saved, SyncingGateway.Listener listener) {
        return new SyncingGateway(client, gatewayId, saved, listener);
    }

    /* --------------- Cache lookups --------------- */

    /**
     * Returns the holder's cached allocation, or empty if there is none or its lease has expired. Makes no network
     * call. The allocation may be another BNG's, so start a session only with {@link #allocate}.
     */
    public Optional<Cached> find(Holder holder) {
        return Optional.ofNullable(cache.find(holder));
    }

    /** Returns true while the watch is connected and has completed a snapshot. */
    public boolean isCurrent() {
        return cache.isCurrent();
    }

    /** Returns the number of leases that the gateway keeps renewing. */
    int keptCount() {
        return renewer.trackedCount();
    }

    int queuedCount() {
        return queue.size();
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
        boolean hasId = !sessions.gatewayId().isEmpty();
        AllocateRequest request = original.toBuilder()
                .setRequestId(client.requestId(original.getRequestId()))
                .setGatewayId(hasId ? sessions.gatewayId() : original.getGatewayId())
                .build();
        AllocateAttempts attempts = new AllocateAttempts(request, this::sendAllocate, nanoClock);
        PendingRequest pending =
                new PendingRequest(holder, original, request.getRequestId(), hasId ? attempts.statingWait() : attempts);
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
     * Releases the holder's allocation and stops renewing it. The gateway adds the session's gateway id, generation and
     * token where the request lacks them. A release therefore never frees a later session's lease, here or at another BNG.
     * If the lease names a BNG, the gateway refuses a release for which it knows neither an id nor a generation.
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
        ReleaseRequest request = sessions.pin(original, id, cached);
        if (backgroundCalls.hasPending(holder) || queue.hasQueued(holder)) {
            CompletableFuture<Boolean> priorAllocates = backgroundCalls.whenFinished(holder);
            AtomicReference<@Nullable ReleaseRequest> resolvedRelease = new AtomicReference<>();
            return CompletableFuture.completedFuture(enqueue(new PendingRequest(
                    holder,
                    original,
                    id,
                    () -> priorAllocates
                            .thenApply(ignored -> resolvedRelease.updateAndGet(resolved ->
                                    resolved == null ? resolveQueuedRelease(original, request, cached) : resolved))
                            .thenCompose(this::sendReleaseIfPinned))));
        }
        if (cached != null
                && request.getGeneration() == 0
                && request.getGatewayId().isEmpty()) {
            return CompletableFuture.completedFuture(ELSEWHERE);
        }
        PendingRequest pending = new PendingRequest(holder, original, id, () -> sendReleaseIfPinned(request));
        return mustQueue(holder)
                ? CompletableFuture.completedFuture(enqueue(pending))
                : sendRelease(request).thenApply(result -> toReply(result, pending));
    }

    /**
     * Chooses the target of a release that waited behind the holder's allocates. If this gateway created the cached
     * allocation, or it is the one that was cached before, the release targets it. Any other allocation may belong to a
     * session on another BNG, so the release keeps the target that it had when it was submitted.
     */
    private ReleaseRequest resolveQueuedRelease(
            ReleaseRequest original, ReleaseRequest pinned, @Nullable CacheEntry before) {
        CacheEntry current = cache.entry(Holder.of(original));
        boolean isTarget = current != null
                && (current.createdHere()
                        || (before != null && isSameLease(before.allocation(), current.allocation())));
        return isTarget ? sessions.pin(original, pinned.getRequestId(), current) : pinned;
    }

    /** A lease that moves to another BNG changes its generation, but keeps its start. */
    private static boolean isSameLease(Allocation before, Allocation current) {
        return before.getPoolId().equals(current.getPoolId())
                && before.getIp().equals(current.getIp())
                && (before.getGeneration() == current.getGeneration()
                        || (before.getAllocatedAt() == current.getAllocatedAt()
                                && !before.getGatewayId().equals(current.getGatewayId())));
    }

    /**
     * Sends a delayed release only if it has a generation. Without one it could free a later allocation of another BNG.
     */
    private CompletableFuture<Outcome<List<Allocation>>> sendReleaseIfPinned(ReleaseRequest request) {
        return request.getGeneration() == 0
                ? CompletableFuture.completedFuture(new Outcome.Success<>(List.of()))
                : sendRelease(request);
    }

    private CompletableFuture<Outcome<List<Allocation>>> sendRelease(ReleaseRequest request) {
        return toOutcome(stream.release(request), response -> {
            sessions.onReleased(Holder.of(request));
            response.getReleasedList().forEach(cache::onReleased);
            return response.getReleasedList();
        });
    }

    /**
     * Keeps renewing the holder's current lease, or the one that it is requesting, whenever half of the lease time has
     * passed. A lease that this gateway has not started or renewed itself is renewed at once. A later allocation that
     * the holder gets through another BNG is not renewed.
     *
     * <p>A standby calls this without {@link #allocate} for each session that it has taken over. A gateway with an id then
     * renews the other BNG's lease under that id, and so owns it.
     *
     * <p>If the cluster ends or loses the allocation, even a permanent one, the gateway reclaims its address.
     *
     * @param ttlSeconds the lease time of each renewal, or 0 for the pool's default
     * @return a future that completes when the lease ends; the BNG must then end the subscriber's session. The lease ends
     *     by the BNG's monotonic clock, counted from when the gateway sent the request that last renewed it, so the future
     *     completes before the address can go to another subscriber, also during an outage. It also completes once the
     *     cluster refuses a reclaim, or reports that the lease has moved to another BNG or that there is none. {@link #release}
     *     and {@link #close} cancel it.
     */
    public CompletableFuture<Void> keep(Holder holder, long ttlSeconds) {
        CompletableFuture<Void> lost = renewer.track(holder, ttlSeconds);
        if (closed) {
            renewer.close(); // A concurrent close() may have missed this lease.
        }
        return lost;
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
        stream.close();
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
                        || (queue.hasQueued(key) && ownLease(key, "") == null));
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
        return pending.original() instanceof AllocateRequest request && !queue.hasQueuedRelease(pending.holder())
                ? ownLease(pending.holder(), request.getGatewayId())
                : null;
    }

    /** Returns the holder's cached lease if it is at this BNG and awaits no reclaim. */
    private @Nullable Cached ownLease(Holder holder, String statedBng) {
        Cached cached = cache.find(holder);
        CacheEntry entry = cache.entry(holder);
        return cached != null
                        && entry != null
                        && !cache.isMissing(entry)
                        && cached.allocation().getGatewayId().equals(sessions.bngOf(holder, statedBng))
                ? cached
                : null;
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

    private void pruneSessions(InstantSource clock) {
        if (!closed) {
            sessions.prune(clock.instant().getEpochSecond());
            client.later(() -> pruneSessions(clock), PRUNE_INTERVAL);
        }
    }

    private CompletableFuture<Outcome<List<Allocation>>> sendAllocate(AllocateRequest request) {
        sessions.onAllocating(Holder.of(request));
        // A retry may return the result of the first attempt, so the lease counts from that one.
        long sentNanos = nanoClock.getAsLong() - TimeUnit.MILLISECONDS.toNanos(request.getRetryAgeMs());
        return toOutcome(stream.allocate(request), response -> {
            Allocation allocation = response.getAllocation();
            // Without a lease time or a BNG, a repeated allocate may leave the lease unchanged.
            boolean renews = response.getCreated()
                    || request.getTtlSeconds() > 0
                    || !request.getGatewayId().isEmpty();
            Grant grant = renews ? new Grant(sentNanos, allocation.getLastRenewed()) : null;
            cache.onAllocated(allocation, request.getPoolId(), response.getCreated(), grant);
            sessions.onAllocated(allocation, request.getGatewayId(), response.getToken());
            renewer.onAllocated(allocation);
            return List.of(allocation);
        });
    }

    private static <R> CompletableFuture<Outcome<List<Allocation>>> toOutcome(
            CompletableFuture<R> call, Function<R, List<Allocation>> effect) {
        return Outcome.of(call.thenApply(effect));
    }
}
