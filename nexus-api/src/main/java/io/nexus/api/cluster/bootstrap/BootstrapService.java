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
 * How this node gets into its cluster, and the service by which others do: the first part of this package to start,
 * before the node knows any plan. The peer port must serve {@link #service} when {@link #start} is called.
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

    /** @param marks of this node's disk */
    public BootstrapService(NodeIdentity identity, BootstrapConfig terms, ClusterThreads threads, DiskMarks marks) {
        this(identity, terms, threads, marks, INTERVAL);
    }

    /**
     * A blank node joins the cluster that its order names instead of founding one. Before {@link #start}.
     *
     * @param members of a segment by this node's configuration
     * @param file that the order is kept in until it is carried out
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
     * Asks the others, before this node takes part again, whether its disk is an old one. Before {@link #start}.
     *
     * @param termsOnDisk the term of each group whose files are here, by segment; may block
     */
    public void guard(Supplier<Map<Integer, Long>> termsOnDisk) {
        founding.guard(new DiskRollbackCheck(marks, oldDisks, termsOnDisk));
    }

    /**
     * Completes, on any thread, when a node that could not be asked before shows that this node's disk is an old one, or
     * that most others' are: the process must stop at once.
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

    /** Founds a cluster, takes lost seats, or remembers the plan of the last run, after any address change is accepted. */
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
     * Completes with the plan when it is in force, on this package's disk thread: do not block there. Exceptionally if
     * the disk fails: the node must stop then.
     */
    public CompletableFuture<ClusterPlan> inForce() {
        return founding.inForce();
    }

    /** Why this node is in no cluster yet, in sentences for the operator; empty when it is. */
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

    /** This node runs already, and must not go on. */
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
