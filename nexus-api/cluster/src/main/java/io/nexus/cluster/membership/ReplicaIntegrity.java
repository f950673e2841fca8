package io.nexus.cluster.membership;

/**
 * Tells which of this node's replicas are intact. A replica is <em>intact</em> unless the node suspects that its rows
 * are corrupt, or is replacing them. An intact replica may still lag behind its leader. Thread-safe and non-blocking.
 */
@FunctionalInterface
public interface ReplicaIntegrity {
    boolean isIntact(int segment);
}
