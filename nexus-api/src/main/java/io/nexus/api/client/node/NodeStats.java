package io.nexus.api.client.node;

/**
 * A snapshot of one node's counters and health, as one client sees them.
 *
 * @param address the node's {@code host:port}
 * @param nodeId the node's id, or empty while it is unknown
 * @param calls the number of attempts sent to the node, including streamed calls
 * @param failures the number of attempts that got no response
 * @param latencyMicros the moving average of latency, or 0 before the first response
 * @param avoided whether the client currently prefers other nodes
 */
public record NodeStats(
        String address, String nodeId, long calls, long failures, long latencyMicros, boolean avoided) {}
