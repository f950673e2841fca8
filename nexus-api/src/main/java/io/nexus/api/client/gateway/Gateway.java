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
 * The cluster as a broadband gateway wants it: answers what it knows when the cluster is away, says how old that is,
 * keeps leases alive, and does later what could not be done now.
 *
 * <ul>
 *   <li>Lookups come from a cache that a watch feeds: see {@link #find}.
 *   <li>{@link #allocate} and {@link #release} ask the cluster. If that is away, or takes longer than the settings'
 *       patience, an allocate is answered from the cache where the subscriber has something there. Everything else is
 *       queued, to be replayed in order of each holder under the same request ids. A full queue is a clear refusal.
 *   <li>{@link #keep} renews leases in time.
 * </ul>
 *
 * <p>The id of a pool group stands for a pool's everywhere here; what is answered names the pool.
 *
 * <p>The queue is in memory: a gateway that is restarted has lost it. A lease is never used beyond the end that the
 * cluster gave it. Thread-safe; nothing blocks; futures complete on network threads or the client's timer.
 */
public final class Gateway implements AutoCloseable {
    private static final Reply CLOSED = new Reply.Refused(Failure.CLIENT_CLOSED, "the gateway was closed");

    private final NexusClient client;
    private final GatewaySettings settings;
    private final AllocationCache cache;
    private final OfflineQueue queue;
    private final LeaseKeeper keeper;
    private final WatchFeed feed;
    /** Allocates that were answered from the cache while they go on. */
    private final UnderWay goingOn = new UnderWay();

    private final HolderOrder order = new HolderOrder();

    private final LongAdder refused = new LongAdder();
    private volatile boolean closed;

    /** Begins to fill its cache at once. The client stays the caller's to close, after the gateway. */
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

    /* --------------- what is known --------------- */

    /** What the holder has, as it was last heard of; empty if nothing was, or its lease is over. */
    public Optional<Cached> find(Holder holder) {
        return Optional.ofNullable(cache.find(holder));
    }

    /** Who has the address, or the prefix that begins with it. */
    public Optional<Cached> findByAddress(String pool, String ip) {
        return Optional.ofNullable(cache.findByAddress(pool, ip));
    }

    /** True while a watch is followed and the cache is complete. */
    public boolean isCurrent() {
        return cache.isCurrent();
    }

    public GatewayStats stats() {
        return new GatewayStats(
                cache.size(), cache.isCurrent(), cache.ageMillis(), keeper.kept(), queue.size(), refused.sum());
    }

    /* --------------- what is asked for --------------- */

    /** Gives the subscriber an address: a new one, or what it has. */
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
            return CompletableFuture.completedFuture(new Reply.FromCache(known)); // at once, a customer waits
        }
        if (mustWait) {
            return CompletableFuture.completedFuture(later(asked));
        }
        CompletableFuture<Outcome<List<Allocation>>> outcome = asked.request().get();
        if (known == null) {
            return outcome.thenApply(end -> now(end, asked));
        }
        // With no node to follow the cluster is probably away; if it is not, the lease is extended all the same.
        return inTime(outcome, asked, known.connected() ? settings.patience() : Duration.ZERO);
    }

    /** The cluster's answer, or the cache's if the cluster lets the customer wait. The call goes on all the same. */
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
     * Frees what the subscriber has. Names the generation that the cache knows, and at which gateway it is, where the
     * caller names none: however late it is replayed, it never frees what was given later, or is used elsewhere since.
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
     * What a release means once the allocates before it are done: what they gave. What the subscriber had already when they
     * were, it may have from another gateway, where it is now: then it is what was known when the release was asked for.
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

    /** For a release that comes late: without a generation it could free what another gateway gave meanwhile. */
    private CompletableFuture<Outcome<List<Allocation>>> freedIfNamed(ReleaseRequest request) {
        return request.getGeneration() == 0
                ? CompletableFuture.completedFuture(new Outcome.Success<>(List.of()))
                : freed(request);
    }

    /** The release of what is known: by its pool's id, because generations of different pools do not compare. */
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
     * Renews the lease that the holder has, or is asking for just now, whenever half of it is over, until it ends. What the
     * holder is given later by another gateway is that one's to renew.
     *
     * @param ttlSeconds of each renewal; 0: the pool's default
     * @return completes when the lease was lost: its time was over, or somebody else ended it; also if there is none.
     *     Cancelled when this gateway releases or leaves it, or is closed
     */
    public CompletableFuture<Void> keep(Holder holder, long ttlSeconds) {
        CompletableFuture<Void> lost = keeper.keep(holder, ttlSeconds);
        if (closed) {
            keeper.close(); // it may have come after the others were left
        }
        return lost;
    }

    /** Leaves the holder's lease to end by itself. */
    public void leave(Holder holder) {
        keeper.leave(holder);
    }

    /**
     * Ends the watch and the renewals; what is queued ends as not done, or as unknown where it was sent. Requests that come
     * later are refused. The client stays open. Does not wait.
     */
    @Override
    public void close() {
        closed = true;
        feed.close();
        cache.interrupted("the gateway was closed");
        keeper.close();
        queue.close("the gateway was closed");
    }

    /* --------------- now or later --------------- */

    /** Under which name its requests follow each other, by whatever id it asks. */
    private Holder line(Holder asked) {
        return cache.names(asked).stream().filter(this::isBusy).findFirst().orElseGet(() -> cache.inPool(asked));
    }

    private boolean isBusy(Holder line) {
        return order.has(line) || goingOn.has(line) || queue.holds(line);
    }

    /** True while it is not known what the holder will have. */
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

    /** What the cache can answer an allocate with. */
    private @Nullable Cached known(Asked asked) {
        return asked.given() instanceof ReleaseRequest || queue.releases(asked.holder())
                ? null
                : cache.find(asked.holder());
    }

    /** Behind what the holder asked for before; or because the cluster, or the pool, is known to be away. */
    private boolean mustWait(Holder holder) {
        return queue.holds(holder) || queue.isAway(holder.pool()) || (!cache.isCurrent() && queue.size() > 0);
    }

    private Reply later(Asked asked) {
        Reply.Queued queued = queue.offer(asked);
        if (queued == null) {
            refused.increment();
            return new Reply.Refused(
                    Reply.QUEUE_FULL,
                    "the cluster is away and " + settings.queueMax() + " requests wait for it already");
        }
        return queued;
    }

    /** From time to time: what waits is tried, what is due is renewed. */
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
