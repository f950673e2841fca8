package io.nexus.server.service.history;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.crdt.Position;
import io.nexus.server.service.HistoryQuery;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.history.HistoryReader.StoredHistory;
import io.nexus.server.service.read.LookupQuery;
import io.nexus.server.service.read.ReadCoordinator;
import io.nexus.server.service.read.ReadCoordinator.LocalRead;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReadSources;
import io.nexus.server.service.read.ReplicaFreshness;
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

    public CompletableFuture<HistoryResult> lookup(
            HistoryQuery query, ReadConsistency consistency, CallContext context) {
        PoolDirectory directory = context.scope().restrict(sources.directory());
        return CompletableFuture.supplyAsync(() -> consistency.isStrict() ? null : tryLocal(query, directory), executor)
                .thenCompose(found -> found != null
                        ? CompletableFuture.completedFuture(found)
                        : coordinator
                                .readAfterBarrier(
                                        LookupQuery.byAddress(query.space(), query.address()),
                                        consistency,
                                        () -> relevantSegments(query, directory),
                                        () -> read(query, directory),
                                        context.deadlineNanos())
                                .thenApply(HistoryLookup::requireConclusive));
    }

    /** Returns the local result, or null if a read barrier is needed. */
    private @Nullable HistoryResult tryLocal(HistoryQuery query, PoolDirectory directory) {
        Set<Integer> segments = relevantSegments(query, directory);
        if (ReplicaFreshness.isCatalogueStale(sources.cluster())
                || !segments.stream().allMatch(segment -> hasAllBefore(segment, query.toMillis()))) {
            return null;
        }
        LocalRead<StoredHistory> found = coordinator.readLocal(segments, () -> read(query, directory));
        return found.value().entries().isEmpty() ? null : toResult(found.value(), found.positions());
    }

    /** Returns whether the replica has every entry before the time. Timestamps in a segment's log never decrease. */
    private boolean hasAllBefore(int segment, long millis) {
        Position position = sources.store().segment(segment).position();
        return sources.integrity().isIntact(segment) && position != null && position.clockMillis() >= millis;
    }

    private StoredHistory read(HistoryQuery query, PoolDirectory directory) {
        return reader.read(
                directory.everOverlapping(query.space(), query.address()),
                query.address(),
                query.fromMillis(),
                query.toMillis());
    }

    /**
     * Returns the segments of the pools that contain or contained the address. It adds every replicated segment of
     * unknown staleness, which may have had such a pool without this node's knowledge.
     */
    private Set<Integer> relevantSegments(HistoryQuery query, PoolDirectory directory) {
        Set<Integer> segments = new TreeSet<>();
        directory.everOverlapping(query.space(), query.address()).forEach(pool -> segments.add(pool.segment()));
        PoolEntry current = directory.containing(query.space(), query.address());
        if (current != null) {
            segments.add(current.segment());
        }
        ClusterView cluster = sources.cluster();
        ClusterPlan topology = cluster.plan();
        topology.segments()
                .filter(segment -> !topology.isSingleReplica(segment) && cluster.stalenessMillis(segment) < 0)
                .forEach(segments::add);
        return segments.isEmpty() ? Set.of(META_SEGMENT) : segments;
    }

    /** Rejects an empty result unless every relevant replica has caught up. */
    private static HistoryResult requireConclusive(LocalRead<StoredHistory> found) {
        if (found.value().entries().isEmpty() && !found.lagging().isEmpty()) {
            throw Problem.retry(
                            Reason.OWNER_UNREACHABLE,
                            RETRY_AFTER,
                            "This node knows no holder of the address, but its replica of segment %d may be behind its"
                                    + " leader. Retry in a second, or use another node.",
                            found.lagging().iterator().next())
                    .exception();
        }
        return toResult(found.value(), found.positions());
    }

    private static HistoryResult toResult(StoredHistory rows, List<ReadPosition> asOf) {
        Set<Integer> segments = rows.segments().isEmpty() ? Set.of(META_SEGMENT) : rows.segments();
        return new HistoryResult(
                rows.entries(),
                rows.reservations(),
                rows.truncated(),
                asOf.stream()
                        .filter(position -> segments.contains(position.segment()))
                        .toList(),
                rows.knownFromMillis(),
                rows.warnings());
    }
}
