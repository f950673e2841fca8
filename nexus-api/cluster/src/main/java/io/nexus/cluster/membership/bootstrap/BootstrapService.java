package io.nexus.cluster.membership.bootstrap;

import io.grpc.BindableService;
import io.nexus.cluster.membership.ClusterThreads;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.address.AddressChangeGate;
import io.nexus.cluster.membership.address.AddressClient;
import io.nexus.cluster.membership.address.AddressEndpoint;
import io.nexus.cluster.membership.address.AnnouncedAddresses;
import io.nexus.cluster.membership.address.HeadlessService;
import io.nexus.cluster.membership.heartbeat.RolledBackPeers;
import io.nexus.cluster.membership.identity.DataDirectory;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.membership.identity.FormerMembership;
import io.nexus.cluster.membership.identity.JoinInstructionFile;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.statemachine.model.ClusterPlan;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wires together everything that a node needs before it is in a cluster: the {@link BootstrapProtocol}, the checks for
 * rolled-back disks and address changes, and their gRPC services. It starts before the node knows a topology. The peer
 * port must be serving {@link #service} when {@link #start} is called.
 */
public final class BootstrapService implements AutoCloseable {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private final GrpcBootstrapTransport transport;
    private final BootstrapProtocol protocol;
    private final ClusterPeerEndpoint endpoint;
    private final NamespaceCheck namespaceCheck;
    private final DiskMarks marks;
    private final FormerMembership formerMembership;
    private final RolledBackPeers rolledBackPeers;
    private final AnnouncedAddresses announced = new AnnouncedAddresses();
    private final AddressClient addressClient;
    private final AddressEndpoint addressEndpoint;
    private final AddressChangeGate addressGate;
    private final BootstrapConfig config;
    private final @Nullable PeerTls tls;
    private final @Nullable PeerAuthorizer authorizer;

    /**
     * @param marks the marks of this node's disk
     * @param tls null if this node has no certificate
     */
    public BootstrapService(
            NodeIdentity identity,
            BootstrapConfig config,
            ClusterThreads threads,
            DiskMarks marks,
            @Nullable PeerTls tls) {
        this(identity, config, threads, marks, tls, RETRY_INTERVAL);
    }

    /**
     * Makes a blank node join the cluster named in the file, if the file exists, instead of bootstrapping one. Call
     * before {@link #start}.
     *
     * @param replicationFactor the replication factor in this node's configuration; 0 for the cluster's default
     * @param file holds the join instruction, and is deleted once the node has joined
     */
    public void joinIfInstructed(int replicationFactor, JoinInstructionFile file) {
        file.read()
                .ifPresent(instruction -> protocol.joinWith(
                        new JoinClient(instruction, replicationFactor, transport::join, file::delete, tls != null)));
    }

    public BootstrapService(
            NodeIdentity identity,
            BootstrapConfig config,
            ClusterThreads threads,
            DiskMarks marks,
            @Nullable PeerTls tls,
            Duration interval) {
        this.tls = tls;
        this.config = config;
        this.authorizer = tls == null ? null : new PeerAuthorizer(tls, identity, config);
        this.marks = marks;
        DataDirectory directory = new DataDirectory(marks.directory());
        this.formerMembership = new FormerMembership(directory.formerMemberMarker(), System::nanoTime);
        this.rolledBackPeers = new RolledBackPeers();
        this.transport = new GrpcBootstrapTransport(new PeerDialer("", identity.nodeId(), tls), config.namespace());
        this.namespaceCheck = new NamespaceCheck(config.namespace());
        this.protocol = new BootstrapProtocol(identity, config, transport, threads.disk(), interval);
        if (config.autoJoin()) {
            HeadlessService.of(config.peers(), InetAddress::getAllByName, transport::helloPod)
                    .ifPresent(protocol::surveyPodsOf);
        }
        this.endpoint = new ClusterPeerEndpoint(protocol.responder(), marks);
        this.addressClient = new AddressClient(identity, config.self().entry(identity.nodeId()), marks, tls);
        this.addressEndpoint = new AddressEndpoint(identity, marks, announced, addressClient);
        this.addressGate = new AddressChangeGate(
                addressClient, announced, config.peers(), directory.addressConfirmation(), threads.disk(), interval);
    }

    /**
     * Makes a restarting node check with its peers for rolled-back disks before it starts. Call before {@link #start}.
     *
     * @param termsOnDisk reads the persisted term of each local Raft group, by segment; may block
     */
    public void checkForRollback(Supplier<Map<Integer, Long>> termsOnDisk) {
        protocol.checkForRollback(new DiskRollbackCheck(marks, rolledBackPeers, termsOnDisk));
    }

    /**
     * Completes, on any thread, if a peer that was unreachable at startup shows that this node's disk was rolled back,
     * or if a majority of some Raft group has rolled-back disks. The process must then stop immediately.
     */
    public CompletableFuture<DataDirectoryException> mustStop() {
        return endpoint.mustStop();
    }

    /** Returns the check for the peer port, or null if this node has no certificate. */
    public @Nullable PeerAuthorizer authorizer() {
        return authorizer;
    }

    /** Returns the task that fetches missed membership changes, or empty if this node has no certificate. */
    public Optional<TopologyCatchUp> topologyCatchUp(
            TopologyTracker topology, Peers peers, LongSupplier metaStalenessMillis) {
        return tls == null
                ? Optional.empty()
                : Optional.of(new TopologyCatchUp(
                        topology, peers, new PeerDialer("", peers.selfId(), tls), config.peers(), metaStalenessMillis));
    }

    public BindableService service() {
        return endpoint;
    }

    /** Receives the address changes of other nodes; the peer port serves it from the start, like {@link #service}. */
    public BindableService addressService() {
        return addressEndpoint;
    }

    /** Waits until any address change is accepted, then starts the {@link BootstrapProtocol}. */
    public void start() {
        var unused = addressGate.start().whenComplete((passed, failure) -> {
            if (failure == null) {
                protocol.start();
            } else {
                protocol.committed().completeExceptionally(failure);
            }
        });
    }

    /**
     * Completes with the topology once it is committed. It completes on the disk thread, which dependent actions must
     * not block. If it fails, for example because of a disk error, the node must stop.
     */
    public CompletableFuture<ClusterPlan> committed() {
        return protocol.committed();
    }

    /** Returns the reasons why this node is not in a cluster yet, for the operator; empty once it is. */
    public List<String> reasons() {
        List<String> waiting = addressGate.reasons();
        return waiting.isEmpty() ? protocol.reasons() : waiting;
    }

    public BootstrapConfig config() {
        return config;
    }

    public AnnouncedAddresses announced() {
        return announced;
    }

    public AddressClient addressClient() {
        return addressClient;
    }

    public NamespaceCheck namespaceCheck() {
        return namespaceCheck;
    }

    public DiskMarks marks() {
        return marks;
    }

    public FormerMembership formerMembership() {
        return formerMembership;
    }

    public RolledBackPeers rolledBackPeers() {
        return rolledBackPeers;
    }

    /** Demands that this node, which is already running, stop: completes {@link #mustStop}. */
    public void demandStop(DataDirectoryException cause) {
        protocol.stopAfterNotice(
                new DiskRollbackCheck(marks, rolledBackPeers, Map::of),
                () -> endpoint.mustStop().complete(cause));
    }

    /** Completes if a peer has found that a majority was rolled back, including this node. The number identifies that rollback. */
    public CompletableFuture<Long> majorityRolledBack() {
        return endpoint.majorityRolledBack();
    }

    public BootstrapTransport transport() {
        return transport;
    }

    public void serve(ClusterPeerEndpoint.Handlers handlers) {
        endpoint.serve(handlers);
    }

    @Override
    public void close() {
        addressGate.close();
        protocol.close();
        transport.close();
    }
}
