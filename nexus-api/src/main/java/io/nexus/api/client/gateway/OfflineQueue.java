package io.nexus.api.client.gateway;

import com.google.protobuf.Message;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.Failure;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues requests that the cluster could not serve, and replays them in order for each holder. There is no order
 * between holders, or between the pools of one subscriber. A holder's first request is resent with the same request id
 * until its outcome is known or its retry has expired.
 *
 * <p>An unavailable pool is probed with one request at a time, rotating between holders. Pools have different leaders,
 * so one unavailable pool must not delay the others.
 *
 * <p>The queue is bounded and in memory, so it is lost with the process. Thread-safe and non-blocking. No lock is held
 * while a request is sent or a future completes.
 */
final class OfflineQueue {
    private final int requestsMax;
    private final int parallelMax;
    private final Map<Holder, Deque<Entry>> byHolder = new LinkedHashMap<>();
    /** Records for each pool whether its last request was served. */
    private final Map<String, Boolean> served = new HashMap<>();

    private final Map<String, Integer> underWayByPool = new HashMap<>();
    private final Map<String, Integer> waitingByPool = new HashMap<>();
    private int size;
    private int underWay;
    /** The message with which the queue was closed, or null while it is open. */
    private @Nullable String closed;

    /**
     * Creates an empty queue.
     *
     * @param parallelMax the maximum number of requests in flight
     */
    OfflineQueue(int requestsMax, int parallelMax) {
        this.requestsMax = requestsMax;
        this.parallelMax = parallelMax;
    }

    /** Sends a request, with the same request id each time. */
    interface Request extends Supplier<CompletableFuture<Outcome<List<Allocation>>>> {}

    /**
     * A request that can be queued.
     *
     * @param given the application's message, used to detect duplicates
     * @param requestId the id that every attempt uses
     * @param perhapsDone whether an earlier attempt had an unknown outcome
     */
    record Asked(Holder holder, Message given, String requestId, Request request, boolean perhapsDone) {
        Asked(Holder holder, Message given, String requestId, Request request) {
            this(holder, given, requestId, request, false);
        }

        Asked asPerhapsDone() {
            return new Asked(holder, given, requestId, request, true);
        }
    }

    private static final class Entry {
        final Asked asked;
        final Holder holder;
        final String pool;
        final CompletableFuture<Outcome<List<Allocation>>> outcome = new CompletableFuture<>();
        boolean sent;
        boolean perhapsDone;

        Entry(Asked asked) {
            this.asked = asked;
            this.holder = asked.holder;
            this.pool = holder.pool();
            this.perhapsDone = asked.perhapsDone;
        }
    }

    /**
     * Queues a request. A request equal to the holder's last queued one shares that entry, so a subscriber's
     * retransmissions take one slot. A closed queue returns a reply whose outcome is already complete.
     *
     * @return null if the queue is full
     */
    synchronized Reply.@Nullable Queued offer(Asked asked) {
        String why = closed;
        if (why != null) {
            return new Reply.Queued(asked.requestId, CompletableFuture.completedFuture(left(new Entry(asked), why)));
        }
        Deque<Entry> before = byHolder.get(asked.holder);
        if (before != null && before.getLast().asked.given.equals(asked.given)) {
            return reply(before.getLast());
        }
        if (size >= requestsMax) {
            return null;
        }
        Entry entry = new Entry(asked);
        byHolder.computeIfAbsent(entry.holder, h -> new ArrayDeque<>()).add(entry);
        waitingByPool.merge(entry.pool, 1, Integer::sum);
        size++;
        return reply(entry);
    }

    private static Reply.Queued reply(Entry entry) {
        return new Reply.Queued(entry.asked.requestId, entry.outcome);
    }

    /** Records that a request for the pool was not served. */
    synchronized void notServed(String pool) {
        served.put(pool, false);
    }

    /** Returns true if the pool has queued requests and its last request was not served. */
    synchronized boolean isAway(String pool) {
        return waitingByPool.containsKey(pool) && Boolean.FALSE.equals(served.get(pool));
    }

    /** Returns true if the holder has queued requests, so that a new one must queue behind them. */
    synchronized boolean holds(Holder holder) {
        return byHolder.containsKey(holder);
    }

    /** Returns true if the holder has a queued release, so that the cache must not serve its allocation. */
    synchronized boolean releases(Holder holder) {
        Deque<Entry> requests = byHolder.get(holder);
        return requests != null && requests.stream().anyMatch(entry -> entry.asked.given instanceof ReleaseRequest);
    }

    synchronized int size() {
        return size;
    }

    /**
     * Sends every request that may be sent now. Called periodically and whenever the cluster may have become reachable.
     */
    void pump() {
        for (Entry entry : begin()) {
            entry.asked.request.get().whenComplete((outcome, thrown) -> settled(entry, outcome));
        }
    }

    private synchronized List<Entry> begin() {
        List<Entry> begun = new ArrayList<>();
        for (Deque<Entry> requests : byHolder.values()) {
            if (underWay >= parallelMax || closed != null) {
                break;
            }
            Entry first = requests.getFirst();
            int ofPool = underWayByPool.getOrDefault(first.pool, 0);
            if (!first.sent && (ofPool == 0 || Boolean.TRUE.equals(served.get(first.pool)))) {
                first.sent = true;
                underWay++;
                underWayByPool.put(first.pool, ofPool + 1);
                begun.add(first);
            }
        }
        return begun;
    }

    /**
     * Removes a finished request, or moves its holder to the back for a retry.
     *
     * @param outcome null after an internal error, which counts as not served
     */
    private void settled(Entry entry, @Nullable Outcome<List<Allocation>> outcome) {
        boolean done = outcome instanceof Outcome.Success
                || outcome instanceof Outcome.Rejected
                || (outcome instanceof Outcome.Unknown<?> unknown
                        && unknown.reason().equals(Failure.RETRY_EXPIRED));
        synchronized (this) {
            underWay--;
            oneLess(underWayByPool, entry.pool);
            entry.sent = false;
            entry.perhapsDone |= outcome instanceof Outcome.Unknown;
            served.put(entry.pool, done);
            if (done) {
                remove(entry);
            } else {
                toTheEnd(entry.holder);
            }
        }
        if (done) {
            entry.outcome.complete(outcome);
            pump();
        }
    }

    private void toTheEnd(Holder holder) {
        Deque<Entry> requests = byHolder.remove(holder);
        if (requests != null) {
            byHolder.put(holder, requests);
        }
    }

    private void remove(Entry entry) {
        Deque<Entry> requests = byHolder.get(entry.holder);
        if (requests != null && requests.peekFirst() == entry) {
            requests.removeFirst();
            oneLess(waitingByPool, entry.pool);
            size--;
            if (requests.isEmpty()) {
                byHolder.remove(entry.holder);
            }
        }
    }

    private static void oneLess(Map<String, Integer> counts, String pool) {
        counts.computeIfPresent(pool, (id, count) -> count == 1 ? null : count - 1);
    }

    /** Stops sending. Queued requests end as NotDone, or as Unknown if they may have been applied. */
    void close(String why) {
        List<Entry> left = new ArrayList<>();
        synchronized (this) {
            closed = why;
            byHolder.values().forEach(left::addAll);
            byHolder.clear();
            waitingByPool.clear();
            size = 0;
        }
        left.forEach(entry -> entry.outcome.complete(left(entry, why)));
    }

    private static Outcome<List<Allocation>> left(Entry entry, String why) {
        return entry.sent || entry.perhapsDone
                ? new Outcome.Unknown<>(Failure.CLIENT_CLOSED, why, entry.asked.requestId)
                : new Outcome.NotDone<>(Failure.CLIENT_CLOSED, why, Optional.empty());
    }
}
