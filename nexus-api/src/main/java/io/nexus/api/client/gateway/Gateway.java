package io.nexus.api.client.gateway;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.gateway.OfflineQueue.Asked;
import io.nexus.api.client.watch.WatchFeed;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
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
    private final AllocationCache cache;
    private final OfflineQueue queue;
    private final LeaseKeeper keeper;
    private final WatchFeed feed;
    /** Allocate calls that are still in flight after the cache supplied their reply. */
    private final UnderWay goingOn = new UnderWay();

    private final HolderOrder order = new HolderOrder();

    private final LongAdder refused = new LongAdder();
    private volatile boolean closed;

    /**
     * Creates a gateway and starts filling its cache in the background. The caller still owns the client, and closes it
     * after the gateway.
     */
    public Gateway(NexusClient client, GatewaySettings settings) {
        this(client, settings, InstantSource.system());
    }

    Gateway(NexusClient client, GatewaySettings settings, InstantSource clock) {
        this.client = client;
        this.settings = settings;
        this.queue = new OfflineQueue(settings.queueMax(), settings.parallelMax());
        PoolGroups groups = new PoolGroups(settings.pools());
        this.cache = new AllocationCache(groups, clock, System::nanoTime, () -> {
            if (queue.size() > 0) {
                queue.pump();
            }
        });
        this.keeper = new LeaseKeeper(client, cache, clock, this::isAsking);
        this.feed = client.watch(groups::filter, cache);
        look();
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
                cache.size(), cache.isCurrent(), cache.ageMillis(), keeper.kept(), queue.size(), refused.sum());
    }

    /* --------------- Requests --------------- */

    /**
     * Allocates an address or prefix, or returns the holder's existing one. A holder's requests run in order, and a
     * request equal to its latest pending one shares that reply.
     *
     * @return a future of any of the four {@link Reply} variants
     */
    public CompletableFuture<Reply> allocate(AllocateRequest given) {
        Holder holder = line(Holder.of(given));
        return order.next(holder, given, () -> allocate(given, holder));
    }

    private CompletableFuture<Reply> allocate(AllocateRequest given, Holder holder) {
        if (closed) {
            return CompletableFuture.completedFuture(CLOSED);
        }
        AllocateRequest request = given.toBuilder()
                .setRequestId(client.requestId(given.getRequestId()))
                .build();
        Asked asked = new Asked(
                holder,
                given,
                request.getRequestId(),
                new AllocateAttempts(
                        request,
                        sent -> done(client.allocate(sent), response -> allocated(response, given.getPoolId())),
                        System::nanoTime));
        Cached known = known(asked);
        boolean mustWait = mustWait(holder);
        if (known != null && (mustWait || goingOn.has(holder))) {
            return CompletableFuture.completedFuture(new Reply.FromCache(known)); // Do not keep the subscriber waiting.
        }
        if (mustWait) {
            return CompletableFuture.completedFuture(later(asked));
        }
        CompletableFuture<Outcome<List<Allocation>>> outcome = asked.request().get();
        if (known == null) {
            return outcome.thenApply(end -> now(end, asked));
        }
        // Without a watch the cluster is probably unreachable, so do not wait. The call can still extend the lease.
        return inTime(outcome, asked, known.connected() ? settings.patience() : Duration.ZERO);
    }

    /**
     * Replies with the cluster's response, or from the cache once the timeout has passed. The call continues either
     * way.
     */
    private CompletableFuture<Reply> inTime(
            CompletableFuture<Outcome<List<Allocation>>> outcome, Asked asked, Duration patience) {
        CompletableFuture<Boolean> isOver = new CompletableFuture<>();
        outcome.whenComplete((end, thrown) -> isOver.complete(true));
        client.later(() -> isOver.complete(false), patience);
        return isOver.thenCompose(answered -> {
            Cached known = answered ? null : known(asked);
            if (known == null) {
                return outcome.thenApply(end -> now(end, asked));
            }
            goingOn.add(asked.holder(), outcome);
            return CompletableFuture.completedFuture(new Reply.FromCache(known));
        });
    }

    /**
     * Releases the holder's allocation and stops renewing it. If the request has no generation or gateway id, they are
     * taken from the cached allocation. A delayed release therefore never frees a later allocation, or one that has
     * moved to another BNG.
     *
     * @return a future of {@link Reply.Done}, {@link Reply.Queued} or {@link Reply.Refused}
     */
    public CompletableFuture<Reply> release(ReleaseRequest given) {
        keeper.leave(Holder.of(given));
        Holder holder = line(Holder.of(given));
        return order.next(holder, given, () -> release(given, holder));
    }

    private CompletableFuture<Reply> release(ReleaseRequest given, Holder holder) {
        if (closed) {
            return CompletableFuture.completedFuture(CLOSED);
        }
        String id = client.requestId(given.getRequestId());
        Row known = cache.row(Holder.of(given));
        ReleaseRequest request = exactly(given, id, known);
        if (goingOn.has(holder) || queue.holds(holder)) {
            CompletableFuture<Boolean> before = goingOn.end(holder);
            AtomicReference<@Nullable ReleaseRequest> meant = new AtomicReference<>();
            return CompletableFuture.completedFuture(later(new Asked(
                    holder,
                    given,
                    id,
                    () -> before.thenApply(
                                    then -> meant.updateAndGet(set -> set == null ? behind(given, request) : set))
                            .thenCompose(this::freedIfNamed))));
        }
        Asked asked = new Asked(holder, given, id, () -> freedIfNamed(request));
        return mustWait(holder)
                ? CompletableFuture.completedFuture(later(asked))
                : freed(request).thenApply(end -> now(end, asked));
    }

    /**
     * Chooses the target of a release that waited behind the holder's allocates. If this gateway created the cached
     * allocation, or it is still the original target, the release targets it. Any other allocation may belong to a
     * session on another BNG, so the release keeps the target that it had when it was submitted.
     */
    private ReleaseRequest behind(ReleaseRequest given, ReleaseRequest asked) {
        Row now = cache.row(Holder.of(given));
        boolean isMeant = now != null && (now.isOwn() || isOf(asked, now.allocation()));
        return isMeant ? exactly(given, asked.getRequestId(), now) : asked;
    }

    private static boolean isOf(ReleaseRequest asked, Allocation allocation) {
        return asked.getGeneration() == allocation.getGeneration()
                && asked.getPoolId().equals(allocation.getPoolId());
    }

    /**
     * Sends a delayed release only if it has a generation. Without one it could free a later allocation of another BNG.
     */
    private CompletableFuture<Outcome<List<Allocation>>> freedIfNamed(ReleaseRequest request) {
        return request.getGeneration() == 0
                ? CompletableFuture.completedFuture(new Outcome.Success<>(List.of()))
                : freed(request);
    }

    /**
     * Pins a release to the cached allocation. It uses the pool's id, because generations are comparable only within a
     * pool.
     */
    private static ReleaseRequest exactly(ReleaseRequest given, String requestId, @Nullable Row known) {
        ReleaseRequest.Builder request = given.toBuilder().setRequestId(requestId);
        long asked = given.getGeneration();
        if (known != null && (asked == 0 || asked == known.allocation().getGeneration())) {
            request.setPoolId(known.allocation().getPoolId())
                    .setGeneration(known.allocation().getGeneration());
            if (given.getGatewayId().isEmpty()) {
                request.setGatewayId(known.allocation().getGatewayId());
            }
        }
        return request.build();
    }

    private CompletableFuture<Outcome<List<Allocation>>> freed(ReleaseRequest request) {
        return done(client.release(request), this::released);
    }

    /**
     * Keeps renewing the holder's current lease, or the one that it is requesting, whenever half of the lease time has
     * passed. A later allocation that the holder gets through another BNG is not renewed.
     *
     * @param ttlSeconds the lease time of each renewal, or 0 for the pool's default
     * @return a future that completes when the lease has expired, another client has released it, or there is none; the
     *     BNG should then end the subscriber's session. {@link #release}, {@link #leave} and {@link #close} cancel it.
     */
    public CompletableFuture<Void> keep(Holder holder, long ttlSeconds) {
        CompletableFuture<Void> lost = keeper.keep(holder, ttlSeconds);
        if (closed) {
            keeper.close(); // A concurrent close() may have missed this lease.
        }
        return lost;
    }

    /** Stops renewing the holder's lease without releasing it, and cancels the future from {@link #keep}. */
    public void leave(Holder holder) {
        keeper.leave(holder);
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
        keeper.close();
        queue.close(CLOSED_MESSAGE);
    }

    /* --------------- Ordering and queueing --------------- */

    /** Returns the key that orders a holder's requests, whether they name the pool or a pool group. */
    private Holder line(Holder asked) {
        return cache.names(asked).stream().filter(this::isBusy).findFirst().orElseGet(() -> cache.inPool(asked));
    }

    private boolean isBusy(Holder line) {
        return order.has(line) || goingOn.has(line) || queue.holds(line);
    }

    /** Returns true while the holder has a pending request, which may change its allocation. */
    private boolean isAsking(Holder holder) {
        return cache.names(holder).stream().anyMatch(this::isBusy);
    }

    private Reply now(Outcome<List<Allocation>> outcome, Asked asked) {
        return outcome.fold(
                Reply.Done::new,
                no -> new Reply.Refused(no.reason(), no.message()),
                notDone -> notNow(asked),
                unknown -> notNow(asked.asPerhapsDone()));
    }

    private Reply notNow(Asked asked) {
        queue.notServed(asked.holder().pool());
        Cached known = known(asked);
        return known == null ? later(asked) : new Reply.FromCache(known);
    }

    /** Returns the cached allocation that can serve an allocate. Returns null for a release, or if one is queued. */
    private @Nullable Cached known(Asked asked) {
        return asked.given() instanceof ReleaseRequest || queue.releases(asked.holder())
                ? null
                : cache.find(asked.holder());
    }

    /**
     * Returns true if a request must queue, because the holder has queued requests or the pool or cluster is
     * unavailable.
     */
    private boolean mustWait(Holder holder) {
        return queue.holds(holder) || queue.isAway(holder.pool()) || (!cache.isCurrent() && queue.size() > 0);
    }

    private Reply later(Asked asked) {
        Reply.Queued queued = queue.offer(asked);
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
    private void look() {
        if (!closed) {
            queue.pump();
            keeper.look();
            client.later(this::look, settings.retryEvery());
        }
    }

    private List<Allocation> allocated(AllocateResponse response, String asked) {
        cache.given(response.getAllocation(), asked, response.getCreated());
        keeper.given(response.getAllocation());
        return List.of(response.getAllocation());
    }

    private List<Allocation> released(ReleaseResponse response) {
        response.getReleasedList().forEach(cache::ended);
        return response.getReleasedList();
    }

    private static <R> CompletableFuture<Outcome<List<Allocation>>> done(
            CompletableFuture<R> call, Function<R, List<Allocation>> effect) {
        return Outcome.of(call.thenApply(effect));
    }
}
