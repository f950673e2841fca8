package io.nexus.server.config;

import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.statemachine.model.ExpiryLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The complete, validated configuration of one node. {@link ConfigKey} defines the keys and their defaults. */
public record NodeConfig(
        Cluster cluster,
        Clset clset,
        Hashring hashring,
        Api api,
        Node node,
        Limits limits,
        Snapshots snapshots,
        SecurityConfig security,
        ExpiryLimits leases,
        @Nullable RadiusConfig radius) {

    /**
     * The node's identity and the cluster that it belongs to.
     *
     * @param peerId the node's name; if it is empty, see {@link #nodeName}
     * @param peers the peer addresses of the bootstrap nodes, without duplicates
     * @param advertiseHost the host that other nodes dial; if it is empty, see {@link #advertisedHost}
     * @param segments the number of segments, or {@link #AUTO_SEGMENTS}
     * @param autoJoin whether this node admits new nodes without a join token
     * @param mayBootstrap whether this node, while it has no data, may take part in the bootstrap of a new cluster
     * @param electionTimeout the shortest time for which a Raft follower waits for a silent leader
     */
    public record Cluster(
            String peerId,
            List<HostPort> peers,
            HostPort peerAddr,
            HostPort raftAddr,
            String advertiseHost,
            int segments,
            boolean autoJoin,
            boolean mayBootstrap,
            Duration electionTimeout) {
        /** The value of {@code segments} if the configuration leaves the number to the cluster. */
        public static final int AUTO_SEGMENTS = 0;

        public Cluster {
            peers = peers.stream().distinct().toList();
        }

        public boolean hasAutoSegments() {
            return segments == AUTO_SEGMENTS;
        }
    }

    /**
     * The settings for read replicas and record replication.
     *
     * @param maxClockOffset the tolerated clock skew; a record with a timestamp further ahead is deferred
     * @param fanOut the maximum number of read replicas that stream one segment from this node
     * @param scrubInterval the period in which every segment is audited once
     */
    public record Clset(
            String namespace,
            Duration syncInterval,
            Duration maxClockOffset,
            Duration peerTtl,
            int fanOut,
            Duration scrubInterval) {}

    /**
     * The settings for segment placement.
     *
     * @param replication the voting replicas per segment, at least 1; 3 if none is configured
     * @param rebalanceDelay the time before an unreachable node's voting replicas move to other nodes
     * @param hasDefaultReplication none is configured, so a cluster bootstrapped with five or more nodes has five
     */
    public record Hashring(int virtualNodes, int replication, Duration rebalanceDelay, boolean hasDefaultReplication) {
        static final int DEFAULT_REPLICATION = 3;

        /** Returns {@code hashring.replication} as it was configured, where 0 means the cluster's default. */
        public int configuredReplication() {
            return hasDefaultReplication ? 0 : replication;
        }
    }

    /** The listen addresses for clients. */
    public record Api(HostPort grpcAddr, HostPort httpAddr) {}

    /**
     * The node's storage settings.
     *
     * @param storeMemoryBytes the store's off-heap memory; empty to derive it from the machine's memory
     */
    public record Node(Path dataDir, Optional<Long> storeMemoryBytes) {}

    /**
     * The node's resource limits and timeouts.
     *
     * @param queueCommands the maximum number of queued commands per segment
     * @param requestTimeout the timeout for requests without a deadline
     * @param grpcCalls the maximum number of calls in flight on one connection
     * @param clockOffsetWarn the offset from the cluster's median clock above which the node warns
     * @param clockOffsetMax the offset above which a wall clock counts as wrong
     * @param watchWindowBytes the heap for recent changes of all segments
     */
    public record Limits(
            int queueCommands,
            Duration requestTimeout,
            Duration requestTimeoutMax,
            int grpcCalls,
            int httpThreads,
            int httpConnections,
            Duration clockOffsetWarn,
            Duration clockOffsetMax,
            int watchers,
            long watchWindowBytes) {}

    /** The Raft log growth and the time that each trigger a segment snapshot. */
    public record Snapshots(long logBytes, Duration interval) {}

    /**
     * Returns the host at which other nodes reach this node.
     *
     * @param machineName the machine's host name, used if the configuration does not determine a host
     */
    public String advertisedHost(String machineName) {
        if (!cluster.advertiseHost().isEmpty()) {
            return cluster.advertiseHost();
        }
        if (!cluster.peerAddr().isWildcard()) {
            return cluster.peerAddr().host();
        }
        if (cluster.peers().isEmpty()) {
            return "127.0.0.1";
        }
        String own = cluster.peerId();
        return cluster.peers().stream()
                .map(HostPort::host)
                .filter(host -> !own.isEmpty() && (host.equals(own) || host.startsWith(own + ".")))
                .findFirst()
                .orElse(machineName);
    }

    /** Returns one of this node's listen addresses as it is advertised to other nodes. */
    public String advertised(HostPort address, String machineName) {
        return address.at(advertisedHost(machineName)).toString();
    }

    /**
     * Returns the addresses of the nodes that bootstrap the cluster.
     *
     * @throws IllegalArgumentException if an address is invalid, which {@link ConfigLoader} rules out
     */
    public PeerAddresses peerAddresses(String machineName) {
        return PeerAddresses.of(
                cluster.peers().stream().map(HostPort::toString).toList(), advertised(cluster.peerAddr(), machineName));
    }

    /** Returns the node's display name: its peer id or, without one, its advertised peer address. */
    public String nodeName(String machineName) {
        return cluster.peerId().isEmpty() ? advertised(cluster.peerAddr(), machineName) : cluster.peerId();
    }
}
