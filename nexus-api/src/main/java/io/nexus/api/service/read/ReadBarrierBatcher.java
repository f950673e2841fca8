package io.nexus.api.service.read;

import static io.nexus.api.common.concurrent.Futures.guarded;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Shares read barriers among concurrent lookups.
 *
 * <p>Each set of segments has at most one barrier round in flight. A lookup cannot join that round, because the leaders
 * may have responded before the lookup began; it joins the next one. Thread-safe; never blocks.
 */
final class ReadBarrierBatcher {
    private static final int GATHER_MILLIS = 2;

    private final Function<Set<Integer>, CompletableFuture<Map<Integer, Long>>> owners;
    /** One queue for each set of segments, so that a slow leader delays no other set. */
    private final ConcurrentMap<Set<Integer>, Line> lines = new ConcurrentHashMap<>();

    /**
     * @param owners runs one barrier round, and must enforce its own timeout
     */
    ReadBarrierBatcher(Function<Set<Integer>, CompletableFuture<Map<Integer, Long>>> owners) {
        this.owners = owners;
    }

    /**
     * Joins the next round. The result maps each segment that caught up to the local {@link System#nanoTime} as of
     * which it is current; that time is later than this call.
     *
     * @param segments the segment of one pool, or all segments. The queue of a set is never removed, so callers must
     *     not pass arbitrary sets.
     */
    CompletableFuture<Map<Integer, Long>> of(Set<Integer> segments) {
        return lines.computeIfAbsent(segments, Line::new).join();
    }

    private final class Line {
        private final Set<Integer> segments;
        private boolean asking;
        /**
         * The lookups that wait for the next round. Each has its own future: with an executor that runs tasks inline, a
         * shared future would nest each continuation inside the previous one.
         */
        private List<CompletableFuture<Map<Integer, Long>>> waiting = new ArrayList<>();

        /** The size of the previous round. */
        private int usual = 1;

        private Line(Set<Integer> segments) {
            this.segments = segments;
        }

        private CompletableFuture<Map<Integer, Long>> join() {
            CompletableFuture<Map<Integer, Long>> mine = new CompletableFuture<>();
            List<CompletableFuture<Map<Integer, Long>>> others;
            boolean isEarly;
            synchronized (this) {
                others = waiting;
                waiting.add(mine);
                isEarly = waiting.size() == 1 && usual > 1 && !asking;
            }
            if (isEarly) {
                gather(others);
            } else {
                leave(null);
            }
            return mine;
        }

        /** Delays the round briefly. Clients that were just answered soon send their next lookup and would miss it. */
        private void gather(List<CompletableFuture<Map<Integer, Long>>> gathering) {
            CompletableFuture<Void> unused = new CompletableFuture<Void>()
                    .completeOnTimeout(null, GATHER_MILLIS, TimeUnit.MILLISECONDS)
                    .thenRun(() -> leave(gathering));
        }

        /**
         * Starts a round if none is in flight and as many lookups wait as in the previous round.
         *
         * @param due a batch whose linger time has expired and that starts at any size; null if there is none
         */
        private void leave(@Nullable List<CompletableFuture<Map<Integer, Long>>> due) {
            List<CompletableFuture<Map<Integer, Long>>> leaving;
            synchronized (this) {
                if (asking || waiting.isEmpty() || (waiting.size() < usual && waiting != due)) {
                    return;
                }
                asking = true;
                leaving = waiting;
                usual = leaving.size();
                waiting = new ArrayList<>(usual);
            }
            guarded(() -> owners.apply(segments)).whenComplete((level, failure) -> {
                answered();
                Map<Integer, Long> known = level == null ? Map.of() : level;
                leaving.forEach(one -> one.complete(known));
            });
        }

        private void answered() {
            List<CompletableFuture<Map<Integer, Long>>> tooFew;
            synchronized (this) {
                asking = false;
                tooFew = !waiting.isEmpty() && waiting.size() < usual ? waiting : null;
            }
            if (tooFew == null) {
                leave(null);
            } else {
                gather(tooFew);
            }
        }
    }
}
