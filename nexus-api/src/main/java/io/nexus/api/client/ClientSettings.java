package io.nexus.api.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Configuration of a {@link NexusClient}. Immutable. Start with {@link #of} or {@link #only}.
 *
 * @param servers at least one gRPC address as {@code host:port}; a host name stands for all its addresses
 * @param timeout the time limit of one call, including all attempts and backoff
 * @param attemptTimeout the time limit of one attempt; ignored while the client knows only one node
 * @param ringAware whether the client caches the hash ring and sends writes directly to the leader of the pool's
 *     segment
 * @param learnsNodes whether the client also uses nodes that it discovers from the cluster; requires {@code ringAware}
 * @param nodesMax the maximum number of node connections
 * @param underWayMax the maximum number of calls in flight; further calls fail immediately with CLIENT_BUSY
 * @param hedgeShare the maximum fraction of reads that are also sent to a second node when the first exceeds the 95th
 *     latency percentile; 0 disables hedging
 * @param security the TLS settings and credentials
 */
public record ClientSettings(
        List<String> servers,
        Duration timeout,
        Duration attemptTimeout,
        boolean ringAware,
        boolean learnsNodes,
        int nodesMax,
        int underWayMax,
        double hedgeShare,
        ClientSecurity security) {
    private static final Duration MAX_DEFAULT_ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
    private static final int DEFAULT_MAX_NODES = 64;
    private static final int DEFAULT_MAX_IN_FLIGHT = 10_000;

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if {@code servers} is empty or longer than {@code nodesMax}, a timeout or
     *     {@code underWayMax} is not positive, or {@code hedgeShare} is outside 0 to 1
     */
    public ClientSettings {
        servers = List.copyOf(servers);
        require(!servers.isEmpty(), "servers must contain at least one address.");
        require(!timeout.isNegative() && !timeout.isZero(), "timeout must be positive.");
        require(!attemptTimeout.isNegative() && !attemptTimeout.isZero(), "attemptTimeout must be positive.");
        require(nodesMax >= servers.size(), "nodesMax must be at least the number of servers.");
        require(underWayMax > 0, "underWayMax must be positive.");
        require(hedgeShare >= 0 && hedgeShare <= 1, "hedgeShare must be between 0 and 1.");
        Objects.requireNonNull(security, "security");
    }

    /**
     * Returns settings for a long-lived client, which discovers all nodes and the leader of each pool. The attempt
     * timeout is a third of {@code timeout}, but at most two seconds. The client allows 10,000 calls in flight and does
     * not hedge.
     */
    public static ClientSettings of(List<String> servers, Duration timeout) {
        return new ClientSettings(
                servers,
                timeout,
                defaultAttemptTimeout(timeout),
                true,
                true,
                Math.max(DEFAULT_MAX_NODES, servers.size()),
                DEFAULT_MAX_IN_FLIGHT,
                0,
                ClientSecurity.plaintext());
    }

    /**
     * Returns settings for a client that uses only the listed nodes and makes no background calls. The limits are those
     * of {@link #of}.
     */
    public static ClientSettings only(List<String> servers, Duration timeout) {
        return new ClientSettings(
                servers,
                timeout,
                defaultAttemptTimeout(timeout),
                false,
                false,
                Math.max(DEFAULT_MAX_NODES, servers.size()),
                DEFAULT_MAX_IN_FLIGHT,
                0,
                ClientSecurity.plaintext());
    }

    /** Returns a copy that uses the given TLS settings and credentials for every node, including discovered ones. */
    public ClientSettings withSecurity(ClientSecurity newSecurity) {
        return new ClientSettings(
                servers,
                timeout,
                attemptTimeout,
                ringAware,
                learnsNodes,
                nodesMax,
                underWayMax,
                hedgeShare,
                newSecurity);
    }

    /** Returns a copy with the given time limit for one attempt. */
    public ClientSettings withAttemptTimeout(Duration limit) {
        return new ClientSettings(
                servers, timeout, limit, ringAware, learnsNodes, nodesMax, underWayMax, hedgeShare, security);
    }

    /** Returns a copy with the given maximum number of calls in flight. */
    public ClientSettings withUnderWayMax(int limit) {
        return new ClientSettings(
                servers, timeout, attemptTimeout, ringAware, learnsNodes, nodesMax, limit, hedgeShare, security);
    }

    /** Returns a copy that hedges at most the given fraction of reads, from 0 to 1. */
    public ClientSettings withHedgeShare(double share) {
        return new ClientSettings(
                servers, timeout, attemptTimeout, ringAware, learnsNodes, nodesMax, underWayMax, share, security);
    }

    /**
     * Returns a copy that uses only the nodes in {@code servers}. A ring-aware client still sends writes directly to a
     * leader that is among them.
     */
    public ClientSettings withoutLearningNodes() {
        return new ClientSettings(
                servers, timeout, attemptTimeout, ringAware, false, nodesMax, underWayMax, hedgeShare, security);
    }

    /** Returns a timeout that lets a node find a new leader and still leaves time to try two more nodes. */
    private static Duration defaultAttemptTimeout(Duration timeout) {
        Duration third = timeout.dividedBy(3);
        return third.compareTo(MAX_DEFAULT_ATTEMPT_TIMEOUT) > 0 ? MAX_DEFAULT_ATTEMPT_TIMEOUT : third.plusNanos(1);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
