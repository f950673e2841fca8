package io.nexus.cluster.membership;

/**
 * Receives the leader of a segment and its term, as reported in heartbeats. Calls are frequent and may carry outdated
 * terms. An implementation must not block or throw.
 */
@FunctionalInterface
public interface LeaderListener {
    void onLeader(int segment, long term, String nodeId);
}
