package io.nexus.server.radius.report;

import io.nexus.api.v1.RadiusConflict;
import io.nexus.cluster.peer.v1.BngLogins;
import io.nexus.cluster.peer.v1.NodeCounters;
import io.nexus.server.radius.report.ConflictClassifier.State;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.history.UnitReader;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.storage.NodeStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Surveys the address conflicts that any node has seen and that have not ended. All callers within five seconds share
 * one survey, so polling adds little load. Thread-safe; never blocks.
 */
public final class CurrentConflicts {
    private static final Duration SURVEY_LIFETIME = Duration.ofSeconds(5);
    /** Each report of the second session renews a conflict, so the period only has to exceed any interim interval. */
    private static final Duration PERIOD = Duration.ofDays(7);
    /** A node that has hung must not delay the alerts by more than this. */
    private static final Duration PEER_TIMEOUT = Duration.ofMillis(800);

    private final CounterCollector collector;
    private final NodeStore store;
    private final PoolDirectory directory;
    private final InstantSource clock;
    private final LongSupplier nanos;
    private final Executor executor;
    private @Nullable CompletableFuture<Survey> latest;
    private long latestNanos;

    /** A conflict that has not ended. It is <em>lasting</em> if both sessions have reported since it began. */
    public record Conflict(PoolEntry pool, RadiusConflict report, boolean isLasting) {
        public boolean isRefusedReclaim() {
            return report.getState().equals(State.RECLAIM_REFUSED.name());
        }
    }

    /**
     * The conflicts at one time.
     *
     * @param conflicts one for each address; lasting and recent ones first
     * @param unreachableNodes the names of the nodes whose conflicts are missing
     * @param overlaps the pools in which conflicts are to be expected
     * @param logins which allocator serves each BNG, by its name
     */
    public record Survey(
            List<Conflict> conflicts,
            List<String> unreachableNodes,
            List<TwoAllocators.Overlap> overlaps,
            Map<String, BngLogins> logins) {}

    /** Takes the directory of all pools, the lease clock, and an executor that may read the store. */
    public CurrentConflicts(
            CounterCollector collector,
            NodeStore store,
            PoolDirectory directory,
            InstantSource clock,
            LongSupplier nanos,
            Executor executor) {
        this.collector = collector;
        this.store = store;
        this.directory = directory;
        this.clock = clock;
        this.nanos = nanos;
        this.executor = executor;
    }

    /** Returns the conflicts of all tenants. */
    public synchronized CompletableFuture<Survey> survey() {
        long now = nanos.getAsLong();
        if (latest == null
                || latest.isCompletedExceptionally()
                || (latest.isDone() && now - latestNanos >= SURVEY_LIFETIME.toNanos())) {
            latestNanos = now;
            latest = collector
                    .collect(PERIOD, System.nanoTime() + PEER_TIMEOUT.toNanos())
                    .thenApplyAsync(this::classify, executor);
        }
        return latest.copy();
    }

    private Survey classify(List<NodeCounters> nodes) {
        List<Conflict> conflicts = new ArrayList<>();
        Set<List<String>> listed = new HashSet<>();
        for (RadiusConflict report :
                new ConflictClassifier(new UnitReader(store, directory), directory, clock.millis()).classify(nodes)) {
            State state = State.valueOf(report.getState());
            PoolEntry pool = directory.byId(report.getPoolId());
            if (state != State.ENDED && pool != null && listed.add(List.of(report.getPoolId(), report.getAddress()))) {
                conflicts.add(new Conflict(pool, report, state != State.HOLDER_SILENT));
            }
        }
        List<String> unreachable = nodes.stream()
                .map(NodeCounters::getNode)
                .filter(node -> !node.getFailure().isEmpty())
                .map(CutOverCheck::name)
                .toList();
        return new Survey(
                List.copyOf(conflicts),
                unreachable,
                TwoAllocators.find(nodes, store, directory, clock.millis()),
                TrafficTotals.logins(nodes));
    }
}
