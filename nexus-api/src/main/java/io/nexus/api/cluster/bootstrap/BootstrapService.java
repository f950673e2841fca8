package io.nexus.api.cluster.bootstrap;

import io.grpc.BindableService;
import io.nexus.api.cluster.ClusterThreads;
import io.nexus.api.cluster.address.AddressChangeGate;
import io.nexus.api.cluster.address.AddressClient;
import io.nexus.api.cluster.address.AddressEndpoint;
import io.nexus.api.cluster.address.AnnouncedAddresses;
import io.nexus.api.cluster.heartbeat.RolledBackPeers;
import io.nexus.api.cluster.identity.DataDirectory;
import io.nexus.api.cluster.identity.DataDirectoryException;
import io.nexus.api.cluster.identity.DiskMarks;
import io.nexus.api.cluster.identity.JoinInstructionFile;
import io.nexus.api.cluster.identity.NodeIdentity;
import io.nexus.api.peer.PeerDialer;
import io.nexus.statemachine.model.ClusterPlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Wires together everything that a node needs before it is in a cluster: the {@link BootstrapProtocol}, the checks for
 * rolled-back disks and address changes, and their gRPC services. It starts before the node knows a topology. The peer
 * port must be serving {@link #service} when {@link #start} is called.
 */
public final class BootstrapService implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final GrpcBootstrapTransport wire;
    private final BootstrapProtocol founding;
    private final ClusterPeerEndpoint endpoint;
    private final DiskMarks marks;
    private final RolledBackPeers oldDisks;
    private final AnnouncedAddresses announced = new AnnouncedAddresses();
    private final AddressClient addressClient;
    private final AddressEndpoint addressEndpoint;
    private final AddressChangeGate addressGate;

    /**
     * @param marks the marks of this node's disk
     */
    public BootstrapService(NodeIdentity identity, BootstrapConfig terms, ClusterThreads threads, DiskMarks marks) {
        this(identity, terms, threads, marks, INTERVAL);
    }

    /**
     * Makes a blank node join the cluster named in the file, if the file exists, instead of bootstrapping one. Call
     * before {@link #start}.
     *
     * @param members the replication factor in this node's configuration
     * @param file holds the join instruction, and is deleted once the node has joined
     */
    public void order(int members, JoinInstructionFile file) {
        file.read().ifPresent(order -> founding.order(new JoinClient(order, members, wire::join, file::delete)));
    }

    public BootstrapService(
            NodeIdentity identity, BootstrapConfig terms, ClusterThreads threads, DiskMarks marks, Duration interval) {
        this.marks = marks;
        this.oldDisks = new RolledBackPeers();
        this.wire = new GrpcBootstrapTransport(new PeerDialer("", identity.nodeId()));
        this.founding = new BootstrapProtocol(identity, terms, wire, threads.disk(), interval);
        this.endpoint = new ClusterPeerEndpoint(founding.answers(), marks);
        this.addressClient = new AddressClient(identity, terms.self().entry(identity.nodeId()), marks);
        this.addressEndpoint = new AddressEndpoint(identity, marks, announced, addressClient);
        this.addressGate = new AddressChangeGate(
                addressClient,
                announced,
                terms.peers(),
                new DataDirectory(marks.directory()).addressConfirmation(),
                threads.disk(),
                interval);
    }

    /**
     * Makes a restarting node check with its peers for rolled-back disks before it starts. Call before {@link #start}.
     *
     * @param termsOnDisk reads the persisted term of each local Raft group, by segment; may block
     */
    public void guard(Supplier<Map<Integer, Long>> termsOnDisk) {
        founding.guard(new DiskRollbackCheck(marks, oldDisks, termsOnDisk));
    }

    /**
     * Completes, on any thread, if a peer that was unreachable at startup shows that this node's disk was rolled back,
     * or if a majority of some Raft group has rolled-back disks. The process must then stop immediately.
     */
    public CompletableFuture<DataDirectoryException> outdated() {
        return endpoint.outdated();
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
                founding.start();
            } else {
                founding.inForce().completeExceptionally(failure);
            }
        });
    }

    /**
     * Completes with the topology once it is committed. It completes on the disk thread, which dependent actions must
     * not block. If it fails, for example because of a disk error, the node must stop.
     */
    public CompletableFuture<ClusterPlan> inForce() {
        return founding.inForce();
    }

    /** Returns the reasons why this node is not in a cluster yet, for the operator; empty once it is. */
    public List<String> reasons() {
        List<String> waiting = addressGate.reasons();
        return waiting.isEmpty() ? founding.reasons() : waiting;
    }

    public AnnouncedAddresses announced() {
        return announced;
    }

    public AddressClient addressClient() {
        return addressClient;
    }

    public DiskMarks marks() {
        return marks;
    }

    public RolledBackPeers oldDisks() {
        return oldDisks;
    }

    /** Demands that this node, which is already running, stop: completes {@link #outdated}. */
    public void refuse(DataDirectoryException why) {
        endpoint.outdated().complete(why);
    }

    public BootstrapTransport wire() {
        return wire;
    }

    public void serve(ClusterPeerEndpoint.Running parts) {
        endpoint.serve(parts);
    }

    @Override
    public void close() {
        addressGate.close();
        founding.close();
        wire.close();
    }
}
