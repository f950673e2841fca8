package io.nexus.cluster.replication.records;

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
 * <p>{@link #onPeerState} and {@link #update} run on the writer thread. The other methods may be called from any thread.
 */
final class RecordRedundancyCheck {
    /**
     * Peers report a changed state twice a second, so writes younger than this may still be in flight and are ignored.
     */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Map<UUID, VersionVector> reportedVectors = new TreeMap<>();
    private VersionVector requiredVector = VersionVector.EMPTY;
    private VersionVector recentVector = VersionVector.EMPTY;
    private long recentSinceNanos;
    private boolean initialized;
    private volatile Set<UUID> coveringPeers = Set.of();
    private volatile Function<String, CompletableFuture<Boolean>> corrector =
            peer -> CompletableFuture.completedFuture(false);

    /**
     * Sets the function that repairs the local replica from a peer. It must be thread-safe and yield true on success.
     */
    void setCorrector(Function<String, CompletableFuture<Boolean>> corrector) {
        this.corrector = corrector;
    }

    void onPeerState(Statement statement) {
        reportedVectors.put(statement.node(), statement.state().vector());
    }

    /**
     * Recomputes the set of nodes. Must be called a few times a second.
     *
     * @param localVector the version vector of the local replica
     * @param reachable the reachable nodes
     */
    void update(VersionVector localVector, Set<UUID> reachable, long nowNanos) {
        reportedVectors.keySet().retainAll(reachable);
        if (!initialized || nowNanos - recentSinceNanos >= GRACE_NANOS) {
            requiredVector = initialized ? recentVector : localVector;
            recentVector = localVector;
            recentSinceNanos = nowNanos;
            initialized = true;
        }
        coveringPeers = reportedVectors.entrySet().stream()
                .filter(entry -> entry.getValue().covers(requiredVector))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns true if a reachable node has all local writes except those of the last few seconds. */
    boolean hasCoveringPeer() {
        return !coveringPeers.isEmpty();
    }

    /** Returns the reachable nodes that have all local writes except those of the last few seconds. */
    Set<UUID> coveringPeers() {
        return coveringPeers;
    }

    /** Repairs the local replica from the node. Completes with true on success. */
    CompletableFuture<Boolean> correctFrom(UUID node) {
        return corrector.apply(node.toString());
    }
}
