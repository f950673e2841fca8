package io.nexus.api.service.history;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.error.Problem;
import io.nexus.api.service.HistoryQuery;
import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.history.HistoryReader.Past;
import io.nexus.api.service.read.LookupQuery;
import io.nexus.api.service.read.ReadCoordinator;
import io.nexus.api.service.read.ReadCoordinator.LocalRead;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.api.service.read.ReadSources;
import io.nexus.api.service.read.ReplicaFreshness;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Finds the past holders of an address. The local replicas answer alone if they have a holder and cannot lack an entry
 * of the time range. Otherwise the lookup waits for a read barrier first. Thread-safe; never blocks.
 */
public final class HistoryLookup {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final ReadSources sources;
    private final ReadCoordinator coordinator;
    private final Executor executor;
    private final HistoryReader reader;

    /**
     * Creates the lookup.
     *
     * @param executor reads the store and may block
     */
    public HistoryLookup(ReadSources sources, ReadCoordinator coordinator, Executor executor) {
        this.sources = sources;
        this.coordinator = coordinator;
        this.executor = executor;
        this.reader = new HistoryReader(sources.store());
    }

    public CompletableFuture<HistoryResult> ask(HistoryQuery question, ReadConsistency demand, long deadlineNanos) {
        return CompletableFuture.supplyAsync(() -> demand.strict() ? null : atHand(question), executor)
                .thenCompose(found -> found != null
                        ? CompletableFuture.completedFuture(found)
                        : coordinator
                                .readAfterBarrier(
                                        LookupQuery.byAddress(question.space(), question.address()),
                                        demand,
                                        () -> concerned(question),
                                        () -> read(question),
                                        deadlineNanos)
                                .thenApply(HistoryLookup::certain));
    }

    /** Returns the local result, or null if a read barrier is needed. */
    private @Nullable HistoryResult atHand(HistoryQuery question) {
        Set<Integer> concerned = concerned(question);
        if (ReplicaFreshness.isCatalogueOld(sources.cluster())
                || !concerned.stream().allMatch(segment -> hasAllBefore(segment, question.toMillis()))) {
            return null;
        }
        LocalRead<Past> found = coordinator.readLocal(concerned, () -> read(question));
        return found.value().tenures().isEmpty() ? null : answer(found.value(), found.positions());
    }

    /** Returns whether the replica has every entry before the time. Timestamps in a segment's log never decrease. */
    private boolean hasAllBefore(int segment, long millis) {
        Position position = sources.store().segment(segment).position();
        return sources.intact().test(segment) && position != null && position.clockMillis() >= millis;
    }

    private Past read(HistoryQuery question) {
        return reader.read(
                sources.directory().everOverlapping(question.space(), question.address()),
                question.address(),
                question.fromMillis(),
                question.toMillis());
    }

    /**
     * Returns the segments of the pools that contain or contained the address. It adds every replicated segment of
     * unknown staleness, which may have had such a pool without this node's knowledge.
     */
    private Set<Integer> concerned(HistoryQuery question) {
        Set<Integer> concerned = new TreeSet<>();
        sources.directory()
                .everOverlapping(question.space(), question.address())
                .forEach(pool -> concerned.add(pool.segment()));
        PoolEntry now = sources.directory().containing(question.space(), question.address());
        if (now != null) {
            concerned.add(now.segment());
        }
        ClusterView cluster = sources.cluster();
        ClusterPlan plan = cluster.plan();
        plan.segments()
                .filter(segment -> !plan.isLone(segment) && cluster.stalenessMillis(segment) < 0)
                .forEach(concerned::add);
        return concerned.isEmpty() ? Set.of(META_SEGMENT) : concerned;
    }

    /** Rejects an empty result unless every relevant replica has caught up. */
    private static HistoryResult certain(LocalRead<Past> found) {
        if (found.value().tenures().isEmpty() && !found.lagging().isEmpty()) {
            throw Problem.retry(
                            Reason.OWNER_UNREACHABLE,
                            RETRY_AFTER,
                            "This node knows no holder of the address, but its replica of segment %d may be behind its"
                                    + " leader. Retry in a second, or use another node.",
                            found.lagging().iterator().next())
                    .exception();
        }
        return answer(found.value(), found.positions());
    }

    private static HistoryResult answer(Past past, List<ReadPosition> asOf) {
        Set<Integer> read = past.segments().isEmpty() ? Set.of(META_SEGMENT) : past.segments();
        return new HistoryResult(
                past.tenures(),
                past.reservations(),
                past.truncated(),
                asOf.stream().filter(part -> read.contains(part.segment())).toList(),
                past.knownFromMillis());
    }
}
