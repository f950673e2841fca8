package io.nexus.server.service.read;

import static io.nexus.cluster.common.concurrent.Futures.guarded;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Shares read barriers among concurrent lookups.
 *
 * <p>Each set of segments has at most one barrier round in flight. A lookup cannot join that round, because the leaders
 * may have responded before the lookup began; it joins the next one. Thread-safe; never blocks.
 */
final class ReadBarrierBatcher {
    private static final int LINGER_MILLIS = 2;

    private final Round barrier;
    /** One queue for each set of segments, so that a slow leader delays no other set. */
    private final ConcurrentMap<Set<Integer>, RoundQueue> queues = new ConcurrentHashMap<>();

    /** Runs one barrier round for a number of lookups, and enforces its own timeout. */
    @FunctionalInterface
    interface Round {
        CompletableFuture<Map<Integer, Long>> run(Set<Integer> segments, int lookups);
    }

    ReadBarrierBatcher(Round barrier) {
        this.barrier = barrier;
    }

    /**
     * Joins the next round. The result maps each segment that caught up to the local {@link System#nanoTime} as of
     * which it is current; that time is later than this call.
     *
     * @param segments the segment of one pool, or all segments. The queue of a set is never removed, so callers must
     *     not pass arbitrary sets.
     */
    CompletableFuture<Map<Integer, Long>> join(Set<Integer> segments) {
        return queues.computeIfAbsent(segments, RoundQueue::new).join();
    }

    private final class RoundQueue {
        private final Set<Integer> segments;
        private boolean isRoundInFlight;
        /**
         * The lookups that wait for the next round. Each has its own future: with an executor that runs tasks inline, a
         * shared future would nest each continuation inside the previous one.
         */
        private List<CompletableFuture<Map<Integer, Long>>> waiting = new ArrayList<>();

        /** The size of the previous round. */
        private int previousBatchSize = 1;

        private RoundQueue(Set<Integer> segments) {
            this.segments = segments;
        }

        private CompletableFuture<Map<Integer, Long>> join() {
            CompletableFuture<Map<Integer, Long>> future = new CompletableFuture<>();
            List<CompletableFuture<Map<Integer, Long>>> batch;
            boolean shouldLinger;
            synchronized (this) {
                batch = waiting;
                waiting.add(future);
                shouldLinger = waiting.size() == 1 && previousBatchSize > 1 && !isRoundInFlight;
            }
            if (shouldLinger) {
                linger(batch);
            } else {
                maybeStartRound(null);
            }
            return future;
        }

        /** Delays the round briefly. Clients that were just answered soon send their next lookup and would miss it. */
        private void linger(List<CompletableFuture<Map<Integer, Long>>> batch) {
            CompletableFuture<Void> unused = new CompletableFuture<Void>()
                    .completeOnTimeout(null, LINGER_MILLIS, TimeUnit.MILLISECONDS)
                    .thenRun(() -> maybeStartRound(batch));
        }

        /**
         * Starts a round if none is in flight and as many lookups wait as in the previous round.
         *
         * @param expired a batch whose linger time has expired and that starts at any size; null if there is none
         */
        private void maybeStartRound(@Nullable List<CompletableFuture<Map<Integer, Long>>> expired) {
            List<CompletableFuture<Map<Integer, Long>>> batch;
            synchronized (this) {
                if (isRoundInFlight
                        || waiting.isEmpty()
                        || (waiting.size() < previousBatchSize && waiting != expired)) {
                    return;
                }
                isRoundInFlight = true;
                batch = waiting;
                previousBatchSize = batch.size();
                waiting = new ArrayList<>(previousBatchSize);
            }
            var unused = guarded(() -> barrier.run(segments, batch.size())).whenComplete((caughtUpAt, failure) -> {
                onRoundFinished();
                Map<Integer, Long> result = caughtUpAt == null ? Map.of() : caughtUpAt;
                batch.forEach(waiter -> waiter.complete(result));
            });
        }

        private void onRoundFinished() {
            List<CompletableFuture<Map<Integer, Long>>> smallBatch;
            synchronized (this) {
                isRoundInFlight = false;
                smallBatch = !waiting.isEmpty() && waiting.size() < previousBatchSize ? waiting : null;
            }
            if (smallBatch == null) {
                maybeStartRound(null);
            } else {
                linger(smallBatch);
            }
        }
    }
}
