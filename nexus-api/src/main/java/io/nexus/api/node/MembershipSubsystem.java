package io.nexus.api.node;

import io.nexus.api.cluster.ClusterThreads;
import io.nexus.api.cluster.ClusterView;
import io.nexus.api.cluster.HeartbeatTransport;
import io.nexus.api.cluster.LeaderListener;
import io.nexus.api.cluster.LeadershipCheck;
import io.nexus.api.cluster.LocalState;
import io.nexus.api.cluster.PeerReports;
import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.cluster.address.AddressAnnouncer;
import io.nexus.api.cluster.address.AddressClient;
import io.nexus.api.cluster.address.AddressRecorder;
import io.nexus.api.cluster.address.PeerChannels;
import io.nexus.api.cluster.bootstrap.BootstrapService;
import io.nexus.api.cluster.bootstrap.ClusterPeerEndpoint;
import io.nexus.api.cluster.bootstrap.NodeReplacementHandler;
import io.nexus.api.cluster.bootstrap.TopologyPoller;
import io.nexus.api.cluster.clock.LeaseClock;
import io.nexus.api.cluster.heartbeat.DiskMarkTransport;
import io.nexus.api.cluster.heartbeat.FailureDetector;
import io.nexus.api.cluster.heartbeat.FreshnessTracker;
import io.nexus.api.cluster.heartbeat.GrpcHeartbeatTransport;
import io.nexus.api.cluster.heartbeat.HeartbeatResponder;
import io.nexus.api.cluster.heartbeat.HeartbeatSender;
import io.nexus.api.cluster.heartbeat.HeartbeatSettings;
import io.nexus.api.cluster.heartbeat.ObservedCluster;
import io.nexus.api.cluster.heartbeat.QuorumLeadershipCheck;
import io.nexus.api.cluster.heartbeat.SenderIdTransport;
import io.nexus.api.cluster.identity.DiskMarks;
import io.nexus.api.cluster.identity.NodeIdentity;
import io.nexus.api.cluster.placement.ReplicaReconciler;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.raft.RaftGroupControl;
import io.nexus.statemachine.model.NodeEntry;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles and runs the membership components of a node that has joined a cluster: heartbeats, failure detection,
 * leadership checks, staleness tracking, and the reconciliation of local replicas with the topology.
 */
public final class MembershipSubsystem implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MembershipSubsystem.class);
    private static final long LOOK_MILLIS = 250;
    private static final long STOP_MILLIS = 1_000;
    private static final long MARK_MILLIS = 1_000;
    /**
     * How long to collect the other peers' responses before telling a peer with a rolled-back disk to stop. This time
     * plus the heartbeat interval must be shorter than the election timeout.
     */
    private static final long PATIENCE_MILLIS = 200;

    private final ClusterThreads threads;
    private final TopologyTracker layout;
    private final DiskMarks marks;
    private final FailureDetector watch;
    private final QuorumLeadershipCheck proofs;
    private final HeartbeatSender heartbeats;
    private final TopologyPoller inquiry;
    private final ReplicaReconciler keeper;
    private final AddressRecorder addresses;
    private final ObservedCluster view;
    private volatile boolean closed;
    /** Whether the last write of a disk mark failed. Used only on the disk thread. */
    private boolean unmarked;

    /**
     * The components that this subsystem calls.
     *
     * @param control creates, changes and removes this node's Raft groups
     * @param router submits commands to the meta group
     * @param owners receives the leaders that heartbeats report
     * @param answers completes leadership checks; the callers' continuations run on it and may block it
     * @param clock receives the clock readings of other nodes
     */
    public record Ports(
            RaftGroupControl control,
            CommandRouter router,
            LeaderListener owners,
            Executor answers,
            LeaseClock clock) {}

    /**
     * The cluster components that exist before this subsystem.
     *
     * @param entrance the service through which this node bootstrapped or joined the cluster
     */
    public record Base(
            NodeIdentity identity,
            TopologyTracker layout,
            PeerChannels channels,
            BootstrapService entrance,
            ClusterThreads threads) {}

    public MembershipSubsystem(Base base, LocalState self, Ports ports, HeartbeatSettings settings) {
        this.threads = base.threads;
        this.layout = base.layout;
        this.marks = base.entrance.marks();
        this.watch = new FailureDetector(
                settings,
                self.nanos(),
                nodeId -> NodeEntry.nameOf(nodeId, base.layout.current().nodes()));
        FreshnessTracker freshness = new FreshnessTracker(self::position, self.nanos());
        HeartbeatTransport wire = new DiskMarkTransport(
                new GrpcHeartbeatTransport(base.channels, settings.timeout()),
                marks,
                base.entrance.oldDisks(),
                base.layout::current,
                CompletableFuture.delayedExecutor(PATIENCE_MILLIS, TimeUnit.MILLISECONDS),
                base.entrance::refuse);
        base.channels.prefer(base.entrance.announced());
        AddressClient addressClient = base.entrance.addressClient();
        AddressAnnouncer announcer = new AddressAnnouncer(wire, addressClient, base.channels, base.entrance::refuse);
        this.addresses = new AddressRecorder(
                addressClient.self(), base.layout, ports.router, announcer::isAccepted, self.nanos());
        SenderIdTransport named =
                new SenderIdTransport(announcer, base.layout.current().clusterId(), self.selfId());
        this.proofs = new QuorumLeadershipCheck(
                self,
                named,
                threads.cluster(),
                ports.answers,
                (segment, proof) -> freshness.proven(segment, proof.asOfNanos()));
        this.heartbeats = new HeartbeatSender(
                self,
                base.layout,
                named,
                settings,
                threads.cluster(),
                new HeartbeatSender.Sinks(proofs, watch, freshness, ports.owners, ports.clock));
        this.inquiry = new TopologyPoller(self, base.layout, watch, base.entrance.wire(), base.entrance.announced());
        this.keeper = new ReplicaReconciler(
                self,
                base.identity,
                base.layout,
                new ReplicaReconciler.Neighbours(watch, freshness),
                ports.control,
                ports.router);
        this.view = new ObservedCluster(self, base.layout, watch, freshness);
        base.entrance.serve(new ClusterPeerEndpoint.Running(
                new HeartbeatResponder(self, base.layout, proofs, ports.owners, ports.clock),
                new NodeReplacementHandler(self, base.layout, watch, base.entrance.wire(), ports.router),
                watch,
                base.channels));
    }

    /**
     * Starts heartbeats and, on a node that is new to the cluster, creates its Raft groups. Call it once the store is
     * open and the groups on disk are running. If the future fails, a group could not be created: the node must stop,
     * and tries again at its next start.
     */
    public CompletableFuture<Void> start() {
        threads.disk().every(MARK_MILLIS, this::mark);
        heartbeats.start();
        return keeper.establish(threads.diskExecutor()).thenRun(() -> {
            if (!closed) {
                threads.disk().every(LOOK_MILLIS, this::look);
            }
        });
    }

    /**
     * Writes the next disk mark. If that fails, the previous mark stays valid; other components stop the node if the
     * disk has failed.
     */
    private void mark() {
        try {
            marks.raise(layout.current().nodes().stream().map(NodeEntry::nodeId).toList());
            unmarked = false;
        } catch (UncheckedIOException e) {
            if (!unmarked) {
                log.atWarn()
                        .setCause(e)
                        .log("Failed to write a disk mark; a rollback of this disk might go undetected");
            }
            unmarked = true;
        }
    }

    private void look() {
        if (!closed) {
            inquiry.look();
            keeper.look();
            addresses.poll();
        }
    }

    public ClusterView view() {
        return view;
    }

    public LeadershipCheck proof() {
        return proofs;
    }

    public PeerReports reports() {
        return watch;
    }

    /** Returns the problems that keep this node from being ready, as messages for the operator. */
    public List<String> problems() {
        List<String> all = new ArrayList<>(keeper.problems());
        addresses.problem().ifPresent(all::add);
        if (!layout.recorded()) {
            all.add("the cluster bootstrap is not committed yet; it needs a majority of the initial nodes");
        }
        return all;
    }

    /** Returns messages for the operator about conditions that do not affect readiness. */
    public List<String> warnings() {
        return Stream.concat(keeper.warnings().stream(), addresses.warning().stream())
                .toList();
    }

    /**
     * Stops sending heartbeats and fails all leadership checks. The node still responds to heartbeats until the peer
     * port closes, and {@link NexusNode} stops the disk thread. Blocks for up to a second.
     */
    @Override
    public void close() {
        closed = true;
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        boolean running = threads.cluster().run(() -> {
            proofs.stop();
            stopped.complete(null);
        });
        if (running) {
            stopped.completeOnTimeout(null, STOP_MILLIS, TimeUnit.MILLISECONDS).join();
        }
        threads.stopCluster();
    }
}
