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
 * Whether a node that answers has all records that are here: without one, nobody may be told to delete this copy.
 *
 * <p>Writer thread only; {@link #complete} and what follows it may be asked from any.
 */
final class RecordRedundancyCheck {
    /** Others say what they have twice a second while it changes: what is younger is on its way. */
    private static final long YOUNG_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Map<UUID, VersionVector> said = new TreeMap<>();
    private VersionVector old = VersionVector.EMPTY;
    private VersionVector young = VersionVector.EMPTY;
    private long youngSince;
    private boolean looked;
    private volatile Set<UUID> whole = Set.of();
    private volatile Function<String, CompletableFuture<Boolean>> corrector =
            peer -> CompletableFuture.completedFuture(false);

    /** @param byPeer puts this copy right by that of a node; true if it did. Any thread may call it */
    void serve(Function<String, CompletableFuture<Boolean>> byPeer) {
        corrector = byPeer;
    }

    void heard(Statement statement) {
        said.put(statement.node(), statement.state().vector());
    }

    /**
     * To be called a few times a second.
     *
     * @param here all writes of this copy
     * @param answering nodes that can be reached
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

    /** True if one of them has everything but what was written in the last few seconds. */
    boolean complete() {
        return !whole.isEmpty();
    }

    /** Those who have. */
    Set<UUID> whole() {
        return whole;
    }

    /** Puts this copy right by the node's; true if that worked. */
    CompletableFuture<Boolean> correctBy(UUID node) {
        return corrector.apply(node.toString());
    }
}
