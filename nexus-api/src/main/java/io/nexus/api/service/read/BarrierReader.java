package io.nexus.api.service.read;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.read.PartialLookupResult.Part;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Reads this node's copies once they have everything that their owners had when the question came: what was acknowledged
 * before, whoever answered it, is told. Where an owner cannot be asked, or the copy does not get there, what is here is read
 * all the same, and its age says so. Thread-safe, never blocks.
 */
public final class BarrierReader {
    private final LocalReplicas copies;
    private final ReadBarrier level;
    private final Executor executor;

    public BarrierReader(LocalReplicas copies, ReadBarrier level, Executor executor) {
        this.copies = copies;
        this.level = level;
        this.executor = executor;
    }

    /**
     * @param asOf of each segment that was concerned
     * @param behind those of them, and of the catalogue, whose copies may not have everything: something may be missing
     */
    public record Level<T>(T read, List<ReadPosition> asOf, Set<Integer> behind) {}

    /**
     * @param demand fails where it cannot be met
     * @param concerned segments in which the answer lies, as far as this node knows by now
     * @param reading blocks on disk
     */
    public <T> CompletableFuture<Level<T>> read(
            LookupQuery inquiry,
            ReadConsistency demand,
            Supplier<Set<Integer>> concerned,
            Supplier<T> reading,
            long deadlineNanos) {
        return level.possible(inquiry, concerned, deadlineNanos)
                .thenCompose(reached -> level.demanded(demand, concerned, reached, deadlineNanos))
                .thenApplyAsync(reached -> read(concerned.get(), reached, reading), executor);
    }

    private <T> Level<T> read(Set<Integer> segments, Map<Integer, Long> level, Supplier<T> reading) {
        // Before the rows: they are at least of then.
        Set<Integer> behind = new TreeSet<>(segments);
        behind.add(META_SEGMENT);
        behind.removeIf(segment -> level.containsKey(segment) && copies.intact(segment));
        List<Part> parts = segments.stream()
                .map(segment -> {
                    Part part = copies.part(segment);
                    Long since = level.get(segment);
                    return since == null || behind.contains(segment) ? part : part.asOfAtLeast(since);
                })
                .toList();
        T read = reading.get();
        long now = System.nanoTime();
        return new Level<>(read, parts.stream().map(part -> part.asOf(now)).toList(), behind);
    }
}
