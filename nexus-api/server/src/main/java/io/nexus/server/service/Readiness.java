package io.nexus.server.service;

import io.nexus.cluster.common.Warning;
import java.util.List;

/**
 * Reports whether this node can serve all requests: it has the meta group's state, and each of its replicas has caught
 * up at least once. A node that is not ready may still serve lookups. Thread-safe; never blocks.
 */
public interface Readiness {
    boolean ready();

    /**
     * Returns true while lookups are served from the store. That needs no quorum and may begin long before {@link #ready}.
     * It ends when the node learns that it is no longer a member.
     */
    boolean servesLookups();

    /** Returns one sentence for each unmet condition. The list is empty exactly if the node is {@link #ready}. */
    List<String> reasons();

    /**
     * Returns why a load balancer should send writes elsewhere. The list is empty if the node is ready and in contact
     * with a leader.
     */
    default List<String> writeObstacles() {
        return reasons();
    }

    default boolean writable() {
        return writeObstacles().isEmpty();
    }

    /**
     * Returns why another node may serve more pools than this one. The list is empty if the node is {@link #writable}, and no broken
     * link keeps it from the leader of a replicated segment.
     */
    default List<String> connectionObstacles() {
        return writeObstacles();
    }

    default boolean connected() {
        return connectionObstacles().isEmpty();
    }

    /** Returns false while all AAA servers of an entry in the RADIUS clients file are silent. */
    default boolean forwardsRadius() {
        return true;
    }

    /** Returns the problems that do not prevent the node from serving. */
    List<Warning> warnings();
}
