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
    private final int capacity;
    private final int maxInFlight;
    private final Map<Holder, Deque<Entry>> byHolder = new LinkedHashMap<>();
    /** Records for each pool whether its last request was served. */
    private final Map<String, Boolean> poolAvailable = new HashMap<>();

    private final Map<String, Integer> inFlightByPool = new HashMap<>();
    private final Map<String, Integer> queuedByPool = new HashMap<>();
    private int size;
    private int inFlight;
    /** The message with which the queue was closed, or null while it is open. */
    private @Nullable String closeMessage;

    /**
     * @param maxInFlight the maximum number of requests in flight
     */
    OfflineQueue(int capacity, int maxInFlight) {
        this.capacity = capacity;
        this.maxInFlight = maxInFlight;
    }

    /** Sends a request, with the same request id each time. */
    interface Sender extends Supplier<CompletableFuture<Outcome<List<Allocation>>>> {}

    /**
     * A request that can be queued.
     *
     * @param original the application's message, used to detect duplicates
     * @param requestId the id that every attempt uses
     * @param possiblyApplied whether an earlier attempt had an unknown outcome
     */
    record PendingRequest(Holder holder, Message original, String requestId, Sender sender, boolean possiblyApplied) {
        PendingRequest(Holder holder, Message original, String requestId, Sender sender) {
            this(holder, original, requestId, sender, false);
        }

        PendingRequest asPossiblyApplied() {
            return new PendingRequest(holder, original, requestId, sender, true);
        }
    }

    private static final class Entry {
        final PendingRequest pending;
        final Holder holder;
        final String pool;
        final CompletableFuture<Outcome<List<Allocation>>> outcome = new CompletableFuture<>();
        boolean inFlight;
        boolean possiblyApplied;

        Entry(PendingRequest pending) {
            this.pending = pending;
            this.holder = pending.holder;
            this.pool = holder.pool();
            this.possiblyApplied = pending.possiblyApplied;
        }
    }

    /**
     * Queues a request. A request equal to the holder's last queued one shares that entry, so a subscriber's
     * retransmissions take one slot. A closed queue returns a reply whose outcome is already complete.
     *
     * @return null if the queue is full
     */
    synchronized Reply.@Nullable Queued offer(PendingRequest pending) {
        String message = closeMessage;
        if (message != null) {
            return new Reply.Queued(
                    pending.requestId,
                    CompletableFuture.completedFuture(outcomeAfterClose(new Entry(pending), message)));
        }
        Deque<Entry> queued = byHolder.get(pending.holder);
        if (queued != null && queued.getLast().pending.original.equals(pending.original)) {
            return reply(queued.getLast());
        }
        if (size >= capacity) {
            return null;
        }
        Entry entry = new Entry(pending);
        byHolder.computeIfAbsent(entry.holder, h -> new ArrayDeque<>()).add(entry);
        queuedByPool.merge(entry.pool, 1, Integer::sum);
        size++;
        return reply(entry);
    }

    private static Reply.Queued reply(Entry entry) {
        return new Reply.Queued(entry.pending.requestId, entry.outcome);
    }

    /** Records that a request for the pool was not served. */
    synchronized void markUnavailable(String pool) {
        poolAvailable.put(pool, false);
    }

    /** Returns true if the pool has queued requests and its last request was not served. */
    synchronized boolean isUnavailable(String pool) {
        return queuedByPool.containsKey(pool) && Boolean.FALSE.equals(poolAvailable.get(pool));
    }

    /** Returns true if the holder has queued requests, so that a new one must queue behind them. */
    synchronized boolean hasQueued(Holder holder) {
        return byHolder.containsKey(holder);
    }

    /** Returns true if the holder has a queued release, so that the cache must not serve its allocation. */
    synchronized boolean hasQueuedRelease(Holder holder) {
        Deque<Entry> requests = byHolder.get(holder);
        return requests != null
                && requests.stream().anyMatch(entry -> entry.pending.original instanceof ReleaseRequest);
    }

    synchronized int size() {
        return size;
    }

    /**
     * Sends every request that may be sent now. Called periodically and whenever the cluster may have become reachable.
     */
    void replay() {
        for (Entry entry : takeSendable()) {
            var unused = entry.pending.sender.get().whenComplete((outcome, thrown) -> onOutcome(entry, outcome));
        }
    }

    private synchronized List<Entry> takeSendable() {
        List<Entry> sendable = new ArrayList<>();
        for (Deque<Entry> requests : byHolder.values()) {
            if (inFlight >= maxInFlight || closeMessage != null) {
                break;
            }
            Entry first = requests.getFirst();
            int poolInFlight = inFlightByPool.getOrDefault(first.pool, 0);
            if (!first.inFlight && (poolInFlight == 0 || Boolean.TRUE.equals(poolAvailable.get(first.pool)))) {
                first.inFlight = true;
                inFlight++;
                inFlightByPool.put(first.pool, poolInFlight + 1);
                sendable.add(first);
            }
        }
        return sendable;
    }

    /**
     * Removes a finished request, or moves its holder to the back for a retry.
     *
     * @param outcome null after an internal error, which counts as not served
     */
    private void onOutcome(Entry entry, @Nullable Outcome<List<Allocation>> outcome) {
        boolean done = outcome instanceof Outcome.Success
                || (outcome instanceof Outcome.Rejected<?> rejected && isFinal(entry, rejected))
                || (outcome instanceof Outcome.Unknown<?> unknown
                        && unknown.reason().equals(Failure.RETRY_EXPIRED));
        synchronized (this) {
            inFlight--;
            decrement(inFlightByPool, entry.pool);
            entry.inFlight = false;
            entry.possiblyApplied |= outcome instanceof Outcome.Unknown;
            poolAvailable.put(entry.pool, done);
            if (done) {
                remove(entry);
            } else {
                moveToBack(entry.holder);
            }
        }
        if (done) {
            entry.outcome.complete(outcome);
            replay();
        }
    }

    /**
     * Returns false if a request must wait for valid credentials. Dropping a release would leak its address, and an
     * allocate that may have been applied cannot be reported as rejected.
     */
    private synchronized boolean isFinal(Entry entry, Outcome.Rejected<?> rejected) {
        return !Failure.isAccessDenied(rejected.reason())
                || !(entry.possiblyApplied || entry.pending.original instanceof ReleaseRequest);
    }

    private void moveToBack(Holder holder) {
        Deque<Entry> requests = byHolder.remove(holder);
        if (requests != null) {
            byHolder.put(holder, requests);
        }
    }

    private void remove(Entry entry) {
        Deque<Entry> requests = byHolder.get(entry.holder);
        if (requests != null && requests.peekFirst() == entry) {
            requests.removeFirst();
            decrement(queuedByPool, entry.pool);
            size--;
            if (requests.isEmpty()) {
                byHolder.remove(entry.holder);
            }
        }
    }

    private static void decrement(Map<String, Integer> counts, String pool) {
        counts.computeIfPresent(pool, (id, count) -> count == 1 ? null : count - 1);
    }

    /** Stops sending. Queued requests end as NotDone, or as Unknown if they may have been applied. */
    void close(String message) {
        List<Entry> remaining = new ArrayList<>();
        synchronized (this) {
            closeMessage = message;
            byHolder.values().forEach(remaining::addAll);
            byHolder.clear();
            queuedByPool.clear();
            size = 0;
        }
        remaining.forEach(entry -> entry.outcome.complete(outcomeAfterClose(entry, message)));
    }

    private static Outcome<List<Allocation>> outcomeAfterClose(Entry entry, String message) {
        return entry.inFlight || entry.possiblyApplied
                ? new Outcome.Unknown<>(Failure.CLIENT_CLOSED, message, entry.pending.requestId)
                : new Outcome.NotDone<>(Failure.CLIENT_CLOSED, message, Optional.empty());
    }
}
