package io.nexus.server.node;

import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.bootstrap.BootstrapConfig;
import io.nexus.cluster.membership.clock.ClockGuard;
import io.nexus.cluster.membership.heartbeat.HeartbeatSettings;
import io.nexus.cluster.membership.identity.DataDirectory;
import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.identity.NodeAddresses;
import io.nexus.cluster.membership.placement.PlacementSettings;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.raft.group.RatisSettings;
import io.nexus.cluster.replication.records.RecordSettings;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.server.access.RemoteAccessAdvice;
import io.nexus.server.config.HostPort;
import io.nexus.server.config.NodeConfig;
import io.nexus.server.transport.grpc.GrpcServer;
import io.nexus.server.transport.http.HttpServer;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.storage.StoreOptions;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Derives the settings of each component from the node's configuration. It has no side effects. */
record NodeSetup(NodeConfig config, String machineName) {
    /** The seed of the hash ring. It is one of the cluster's immutable settings. */
    private static final long HASH_SEED = 0x6e65787573L;

    DataDirectory directory() {
        return new DataDirectory(config.node().dataDir().toAbsolutePath());
    }

    /**
     * Returns the number of segments to report until the node runs in its cluster, which may have another number.
     *
     * @param stored the topology in the data directory; null if the node is blank
     */
    int expectedSegments(@Nullable ClusterPlan stored) {
        if (stored != null) {
            return stored.ringSegments().size();
        }
        return config.cluster().hasAutoSegments()
                ? ImmutableSettings.defaultSegments(
                        config.peerAddresses(machineName).all().size())
                : config.cluster().segments();
    }

    /**
     * Returns the largest possible number of segments, including single-replica segments. It sizes the components that
     * exist before the topology is known.
     */
    int maxSegments() {
        return ClusterPlan.streamsMax(ImmutableSettings.MAX_SEGMENTS) - 1;
    }

    ImmutableSettings immutableSettings() {
        return new ImmutableSettings(
                null,
                config.cluster().hasAutoSegments()
                        ? ImmutableSettings.AUTO_SEGMENTS
                        : config.cluster().segments(),
                HASH_SEED,
                ImmutableSettings.FORMAT_VERSION,
                config.hashring().virtualNodes());
    }

    NodeAddresses addresses() {
        return new NodeAddresses(
                config.nodeName(machineName),
                config.peerAddresses(machineName).self(),
                advertised(config.cluster().raftAddr()),
                advertised(config.api().grpcAddr()),
                advertised(config.api().httpAddr()));
    }

    BootstrapConfig bootstrapConfig() {
        NodeAddresses self = addresses();
        PeerAddresses peers = config.peerAddresses(machineName);
        int members = Math.min(config.hashring().replication(), peers.all().size());
        return new BootstrapConfig(
                self,
                peers,
                immutableSettings(),
                members,
                config.clset().namespace(),
                config.cluster().autoJoin(),
                config.cluster().mayBootstrap(),
                config.hashring().hasDefaultReplication());
    }

    NodeEntry self(String nodeId) {
        NodeAddresses self = addresses();
        return new NodeEntry(nodeId, self.name(), self.peerAddr(), self.raftAddr(), self.grpcAddr(), self.httpAddr());
    }

    StoreOptions storeOptions() {
        StoreMemory memory = storeMemory();
        return options(memory.cache(), memory.memtables(), StoreOptions.DEFAULT.backgroundJobs());
    }

    StoreOptions recordStoreOptions() {
        long half = storeMemory().records() / 2;
        return options(half, half, 1);
    }

    private StoreOptions options(long cacheBytes, long unflushedBytes, int backgroundJobs) {
        return new StoreOptions(
                cacheBytes, unflushedBytes, backgroundJobs, directory().root().resolve("native"), true);
    }

    StoreMemory storeMemory() {
        return config.node()
                .storeMemoryBytes()
                .map(StoreMemory::of)
                .orElseGet(() -> StoreMemory.auto(StoreMemory.machineBytes(), JvmResources.memoryLimitBytes()));
    }

    RecordSettings records() {
        return new RecordSettings(config.clset().syncInterval(), config.clset().maxClockOffset());
    }

    InetSocketAddress peerListen() {
        return listen(config.cluster().peerAddr());
    }

    HostPort raftListen() {
        return config.cluster().raftAddr();
    }

    GrpcServer.Settings grpc(@Nullable NodeTls tls) {
        return new GrpcServer.Settings(
                listen(config.api().grpcAddr()),
                config.limits().grpcCalls(),
                config.limits().requestTimeout(),
                config.limits().requestTimeoutMax(),
                tls);
    }

    HttpServer.Settings http(@Nullable NodeTls tls) {
        return new HttpServer.Settings(
                listen(config.api().httpAddr()),
                config.limits().httpThreads(),
                config.limits().httpConnections(),
                config.limits().requestTimeout(),
                tls);
    }

    RemoteAccessAdvice remoteAccessAdvice() {
        return new RemoteAccessAdvice(config.api().grpcAddr());
    }

    int maxWatchers() {
        return config.limits().watchers();
    }

    long watchWindowBytes() {
        return config.limits().watchWindowBytes();
    }

    RaftSubsystem.Limits raftLimits() {
        return new RaftSubsystem.Limits(
                config.limits().queueCommands(),
                config.snapshots().logBytes(),
                config.snapshots().interval(),
                config.leases());
    }

    Map<String, String> ratisProperties() {
        return RatisSettings.forElectionTimeout(config.cluster().electionTimeout());
    }

    /**
     * Returns how long a node may be without contact with a leader before it reports that. This is longer than an election, so
     * that a failover takes no healthy node out of service. Ratis checks for a silent leader only once in each randomized
     * timeout, so an election can begin almost four election timeouts after the last heartbeat.
     */
    Duration leaderContactLimit() {
        return config.cluster().electionTimeout().multipliedBy(5);
    }

    ClockGuard.Settings clock() {
        return new ClockGuard.Settings(
                config.limits().clockOffsetWarn(), config.limits().clockOffsetMax());
    }

    PlacementSettings placement(ReplicationFactor replication) {
        return new PlacementSettings(replication, config.hashring().rebalanceDelay());
    }

    int fanOut() {
        return config.clset().fanOut();
    }

    HeartbeatSettings heartbeats() {
        return HeartbeatSettings.DEFAULT.withTtl(config.clset().peerTtl());
    }

    private String advertised(HostPort address) {
        return config.advertised(address, machineName);
    }

    private static InetSocketAddress listen(HostPort address) {
        return address.isWildcard()
                ? new InetSocketAddress(address.port())
                : new InetSocketAddress(address.host(), address.port());
    }
}
