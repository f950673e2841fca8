package io.nexus.api.replication.records;

import io.nexus.crdt.records.Statement;
import io.nexus.crdt.records.VersionVector;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Tracks which reachable nodes have all the records of the local replica. Without such a node, the operator must not be
 * advised to delete the local replica.
 *
 * <p>{@link #heard} and {@link #look} run on the writer thread. The other methods may be called from any thread.
 */
final class RecordRedundancyCheck {
    /**
     * Peers report a changed state twice a second, so writes younger than this may still be in flight and are ignored.
     */
    private static final long YOUNG_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Map<UUID, VersionVector> said = new TreeMap<>();
    private VersionVector old = VersionVector.EMPTY;
    private VersionVector young = VersionVector.EMPTY;
    private long youngSince;
    private boolean looked;
    private volatile Set<UUID> whole = Set.of();
    private volatile Function<String, CompletableFuture<Boolean>> corrector =
            peer -> CompletableFuture.completedFuture(false);

    /**
     * Sets the function that repairs the local replica from a peer. It must be thread-safe and yield true on success.
     */
    void serve(Function<String, CompletableFuture<Boolean>> byPeer) {
        corrector = byPeer;
    }

    void heard(Statement statement) {
        said.put(statement.node(), statement.state().vector());
    }

    /**
     * Recomputes the set of nodes. Must be called a few times a second.
     *
     * @param here the version vector of the local replica
     * @param answering the reachable nodes
     */
    void look(VersionVector here, Set<UUID> answering, long nowNanos) {
        said.keySet().retainAll(answering);
        if (!looked || nowNanos - youngSince >= YOUNG_NANOS) {
            old = looked ? young : here;
            young = here;
            youngSince = nowNanos;
            looked = true;
        }
        whole = said.entrySet().stream()
                .filter(one -> one.getValue().covers(old))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns true if a reachable node has all local writes except those of the last few seconds. */
    boolean complete() {
        return !whole.isEmpty();
    }

    /** Returns the reachable nodes that have all local writes except those of the last few seconds. */
    Set<UUID> whole() {
        return whole;
    }

    /** Repairs the local replica from the node. Completes with true on success. */
    CompletableFuture<Boolean> correctBy(UUID node) {
        return corrector.apply(node.toString());
    }
}
