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
 * Requests that could not be done, in their order for each holder; between holders there is none, nor between the pools of
 * one subscriber. The first of a holder is sent until its outcome is known or its retry has expired, always under the same request id, then the
 * next. A pool that could not be served last is asked with one request at a time, each time another holder's, to see
 * whether it is back: pools have different owners, and one that is lost must not hold up the others.
 *
 * <p>Bounded by a number of requests. In memory: what is queued is lost with the process. Thread-safe; nothing blocks, and
 * no lock is held while a request is sent or a future completed.
 */
final class OfflineQueue {
    private final int requestsMax;
    private final int parallelMax;
    private final Map<Holder, Deque<Entry>> byHolder = new LinkedHashMap<>();
    /** Whether the last request of a pool was served. */
    private final Map<String, Boolean> served = new HashMap<>();

    private final Map<String, Integer> underWayByPool = new HashMap<>();
    private final Map<String, Integer> waitingByPool = new HashMap<>();
    private int size;
    private int underWay;
    /** Why nothing is taken in or sent any more; null while it is. */
    private @Nullable String closed;

    /** @param parallelMax requests sent at a time, once the cluster is back */
    OfflineQueue(int requestsMax, int parallelMax) {
        this.requestsMax = requestsMax;
        this.parallelMax = parallelMax;
    }

    /** Sends the request, under the same id each time. */
    interface Request extends Supplier<CompletableFuture<Outcome<List<Allocation>>>> {}

    /**
     * Something that was asked for.
     *
     * @param given the message as the caller gave it
     * @param requestId under which it is sent
     * @param perhapsDone it was sent before, and nobody knows what came of it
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
     * Takes the request in. A customer that asks again and again is one request: what waits as its last is not taken a
     * second time. After the end it is not taken in, and its outcome is there at once.
     *
     * @return null if there is no room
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

    /** A request for the pool was not served just now. */
    synchronized void notServed(String pool) {
        served.put(pool, false);
    }

    /** True while requests for the pool wait because it could not be served last. */
    synchronized boolean isAway(String pool) {
        return waitingByPool.containsKey(pool) && Boolean.FALSE.equals(served.get(pool));
    }

    /** True while requests of the holder wait: a further one must wait behind them. */
    synchronized boolean holds(Holder holder) {
        return byHolder.containsKey(holder);
    }

    /** True while one of them is a release: what the holder has is not given out again. */
    synchronized boolean releases(Holder holder) {
        Deque<Entry> requests = byHolder.get(holder);
        return requests != null && requests.stream().anyMatch(entry -> entry.asked.given instanceof ReleaseRequest);
    }

    synchronized int size() {
        return size;
    }

    /** Sends what may be sent now. Called when the cluster may be back, and from time to time. */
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

    /** @param outcome null: the request failed on a fault of ours, and counts as not done */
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

    /** What still waits ends as not done, or as unknown where it may be: nobody sends it any more. */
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
