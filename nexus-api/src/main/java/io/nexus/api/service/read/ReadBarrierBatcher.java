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
 * Brings copies as far as their owners for many lookups at once. The first one has the owners asked; who comes meanwhile
 * shares the next question, which leaves when that is answered. Thread-safe, never blocks.
 */
final class ReadBarrierBatcher {
    private static final int GATHER_MILLIS = 2;

    private final Function<Set<Integer>, CompletableFuture<Map<Integer, Long>>> owners;
    /** A line for each set of segments: one whose owner is slow to answer holds up no others. */
    private final ConcurrentMap<Set<Integer>, Line> lines = new ConcurrentHashMap<>();

    /** @param owners asks them, and is never late: since when which of the segments are level */
    ReadBarrierBatcher(Function<Set<Integer>, CompletableFuture<Map<Integer, Long>>> owners) {
        this.owners = owners;
    }

    /**
     * Those of the segments that are level with their owners, each since a moment after this call, by this node's
     * {@link System#nanoTime}.
     *
     * @param segments those of a pool, or all: there is a line for each set that was ever asked for
     */
    CompletableFuture<Map<Integer, Long>> of(Set<Integer> segments) {
        return lines.computeIfAbsent(segments, Line::new).join();
    }

    private final class Line {
        private final Set<Integer> segments;
        private boolean asking;
        /**
         * Who came since the owners were asked. Each has a future of his own: where the executor runs what he does next at
         * once, one for all would call the next from within the one before.
         */
        private List<CompletableFuture<Map<Integer, Long>>> waiting = new ArrayList<>();

        /** How many shared the last question. */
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

        /** Who was just answered asks again within moments, and would miss a question that leaves at once. */
        private void gather(List<CompletableFuture<Map<Integer, Long>>> gathering) {
            CompletableFuture<Void> unused = new CompletableFuture<Void>()
                    .completeOnTimeout(null, GATHER_MILLIS, TimeUnit.MILLISECONDS)
                    .thenRun(() -> leave(gathering));
        }

        /**
         * Asks the owners if nobody does, once as many wait as came along last time.
         *
         * @param due those who wait no longer, however few they are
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
