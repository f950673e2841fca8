package io.nexus.server.node;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.membership.ClusterThreads;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.HeartbeatTransport;
import io.nexus.cluster.membership.LeaderListener;
import io.nexus.cluster.membership.LeadershipCheck;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.membership.PeerReports;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.address.AddressAnnouncer;
import io.nexus.cluster.membership.address.AddressClient;
import io.nexus.cluster.membership.address.AddressRecorder;
import io.nexus.cluster.membership.address.PeerChannels;
import io.nexus.cluster.membership.bootstrap.AutoJoinAdmission;
import io.nexus.cluster.membership.bootstrap.BootstrapService;
import io.nexus.cluster.membership.bootstrap.ClusterPeerEndpoint;
import io.nexus.cluster.membership.bootstrap.NodeReplacementHandler;
import io.nexus.cluster.membership.bootstrap.TopologyCatchUp;
import io.nexus.cluster.membership.bootstrap.TopologyPoller;
import io.nexus.cluster.membership.clock.LeaseClock;
import io.nexus.cluster.membership.heartbeat.DiskMarkTransport;
import io.nexus.cluster.membership.heartbeat.FailureDetector;
import io.nexus.cluster.membership.heartbeat.FreshnessTracker;
import io.nexus.cluster.membership.heartbeat.GrpcHeartbeatTransport;
import io.nexus.cluster.membership.heartbeat.HeartbeatResponder;
import io.nexus.cluster.membership.heartbeat.HeartbeatSender;
import io.nexus.cluster.membership.heartbeat.HeartbeatSettings;
import io.nexus.cluster.membership.heartbeat.ObservedCluster;
import io.nexus.cluster.membership.heartbeat.QuorumLeadershipCheck;
import io.nexus.cluster.membership.heartbeat.TermReports;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.membership.link.LinkMonitor;
import io.nexus.cluster.membership.link.RaftPortProber;
import io.nexus.cluster.membership.link.ReachCollector;
import io.nexus.cluster.membership.placement.ReplicaReconciler;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.raft.Connectivity;
import io.nexus.cluster.raft.RaftGroupControl;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles and runs the membership components of a node that has joined a cluster: heartbeats, failure detection,
 * broken links, leadership checks, staleness tracking, and the reconciliation of local replicas with the topology.
 */
public final class MembershipSubsystem implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipSubsystem.class);
    private static final long POLL_INTERVAL_MILLIS = 250;
    private static final long LINK_UPDATE_INTERVAL_MILLIS = 500;
    private static final long STOP_TIMEOUT_MILLIS = 1_000;
    private static final long DISK_MARK_INTERVAL_MILLIS = 1_000;
    /**
     * How long to collect the other peers' responses before telling a peer with a rolled-back disk to stop. This time
     * plus the heartbeat interval must be shorter than the election timeout.
     */
    private static final long ROLLBACK_GRACE_MILLIS = 200;

    private final ClusterThreads threads;
    private final TopologyTracker topology;
    private final DiskMarks marks;
    private final FailureDetector failureDetector;
    private final QuorumLeadershipCheck leadershipCheck;
    private final TermReports termReports;
    private final HeartbeatSender heartbeats;
    private final RaftPortProber raftPorts;
    private final ReachCollector reach;
    private final LinkMonitor links;
    private final TopologyPoller topologyPoller;
    private final Optional<TopologyCatchUp> topologyCatchUp;
    private final PeerChannels channels;
    private final ReplicaReconciler reconciler;
    private final AddressRecorder addresses;
    private final ObservedCluster view;
    private final BootstrapService bootstrap;
    private final ClusterPeerEndpoint.Handlers handlers;
    private volatile boolean closed;
    /** Whether the last write of a disk mark failed. Used only on the mark thread. */
    private boolean markFailed;

    /**
     * The components that this subsystem calls.
     *
     * @param control creates, changes and removes this node's Raft groups
     * @param router submits commands to the meta group
     * @param leaderListener receives the leaders that heartbeats report
     * @param checkExecutor completes leadership checks; the callers' continuations run on it and may block it
     * @param clock receives the clock readings of other nodes
     */
    public record Dependencies(
            RaftGroupControl control,
            CommandRouter router,
            LeaderListener leaderListener,
            Executor checkExecutor,
            LeaseClock clock) {}

    /**
     * The cluster components that exist before this subsystem.
     *
     * @param bootstrap the service through which this node bootstrapped or joined the cluster
     */
    public record ClusterComponents(
            NodeIdentity identity,
            TopologyTracker topology,
            PeerChannels channels,
            BootstrapService bootstrap,
            ClusterThreads threads) {}

    public MembershipSubsystem(
            ClusterComponents base, LocalState self, Dependencies dependencies, HeartbeatSettings settings) {
        this.threads = base.threads;
        this.topology = base.topology;
        this.channels = base.channels;
        this.marks = base.bootstrap.marks();
        this.failureDetector = new FailureDetector(
                settings,
                self.nanos(),
                nodeId -> NodeEntry.nameOf(nodeId, base.topology.current().nodes()));
        FreshnessTracker freshness = new FreshnessTracker(self::position, self.nanos());
        HeartbeatTransport transport = new DiskMarkTransport(
                new GrpcHeartbeatTransport(
                        base.channels, base.topology.current().clusterId(), settings.timeout()),
                marks,
                base.bootstrap.rolledBackPeers(),
                base.topology::current,
                CompletableFuture.delayedExecutor(
                        ROLLBACK_GRACE_MILLIS, TimeUnit.MILLISECONDS, Threads.daemons("rollback-check")::start),
                base.bootstrap::demandStop);
        base.channels.overrideWith(base.bootstrap.announced());
        AddressClient addressClient = base.bootstrap.addressClient();
        AddressAnnouncer announcer =
                new AddressAnnouncer(transport, addressClient, base.channels, base.bootstrap::demandStop);
        this.addresses = new AddressRecorder(
                addressClient.self(), base.topology, dependencies.router, announcer::isAccepted, self.nanos());
        this.leadershipCheck = new QuorumLeadershipCheck(
                self,
                announcer,
                threads.cluster(),
                dependencies.checkExecutor,
                (segment, confirmation) -> freshness.recordLeadership(segment, confirmation.asOfNanos()));
        this.termReports = new TermReports(self.selfId(), self.groups(), marks);
        this.heartbeats = new HeartbeatSender(
                self,
                base.topology,
                announcer,
                settings,
                threads.cluster(),
                new HeartbeatSender.Consumers(
                        leadershipCheck, failureDetector, freshness, dependencies.leaderListener, dependencies.clock));
        this.topologyPoller = new TopologyPoller(
                self, base.topology, failureDetector, base.bootstrap.transport(), base.bootstrap.announced());
        this.topologyCatchUp = base.bootstrap.topologyCatchUp(
                base.topology, base.channels, () -> freshness.stalenessMillis(ClusterPlan.META_SEGMENT));
        this.reconciler = new ReplicaReconciler(
                self,
                base.identity,
                base.topology,
                new ReplicaReconciler.HeartbeatState(failureDetector, freshness),
                dependencies.control,
                dependencies.router);
        this.raftPorts = new RaftPortProber(base.channels, threads.cluster());
        this.reach = new ReachCollector(base.channels, failureDetector, raftPorts);
        this.links =
                new LinkMonitor(self.selfId(), () -> base.topology.current().nodes());
        this.view = new ObservedCluster(self, base.topology, failureDetector, freshness, links::brokenLinks);
        this.bootstrap = base.bootstrap;
        AutoJoinAdmission autoJoin = bootstrap.config().autoJoin()
                ? new AutoJoinAdmission(
                        bootstrap.config(),
                        dependencies.router,
                        () -> dependencies.clock.millis().orElseGet(System::currentTimeMillis))
                : null;
        this.handlers = new ClusterPeerEndpoint.Handlers(
                new HeartbeatResponder(
                        self, base.topology, leadershipCheck, dependencies.leaderListener, dependencies.clock),
                new NodeReplacementHandler(
                        self,
                        base.topology,
                        failureDetector,
                        base.bootstrap.transport(),
                        base.bootstrap.namespaceCheck(),
                        dependencies.router,
                        autoJoin),
                failureDetector,
                base.channels);
        handlers.heartbeats().announceReach(reach::firstHand);
    }

    /** Sets the source of the credential ids that heartbeat replies report as ended. */
    public void reportEndedCredentials(Supplier<List<Long>> ids) {
        handlers.heartbeats().reportEndedCredentials(ids);
    }

    /** Sets the source from which heartbeat replies tell whether this node is still loading its segments. */
    public void announceLoading(BooleanSupplier isLoading) {
        handlers.heartbeats().announceLoading(isLoading);
    }

    /** Sets the source from which heartbeat replies tell whether this node drops RADIUS reports. */
    public void announceDroppedReports(BooleanSupplier isAnyRecent) {
        handlers.heartbeats().announceDroppedReports(isAnyRecent);
    }

    /** Sets the source from which heartbeat replies tell whether this node has a watcher of session records. */
    public void announceSessionWatcher(BooleanSupplier hasWatcher) {
        handlers.heartbeats().announceSessionWatcher(hasWatcher);
    }

    /** Sets whether heartbeat replies say that this node's configuration fixes the number of segments. */
    public void announceFixedSegments(boolean isFixed) {
        handlers.heartbeats().announceFixedSegments(isFixed);
    }

    /** Starts to answer heartbeats. Call it once every component that {@link LocalState} consults exists. */
    public void openToPeers() {
        bootstrap.serve(handlers);
    }

    /**
     * Starts heartbeats and, on a node that is new to the cluster, creates its Raft groups. Call it once the store is
     * open and the groups on disk are running. If the future fails, a group could not be created: the node must stop,
     * and tries again at its next start.
     */
    public CompletableFuture<Void> start() {
        threads.marks().every(DISK_MARK_INTERVAL_MILLIS, this::writeDiskMark);
        heartbeats.start();
        raftPorts.start();
        threads.cluster().every(LINK_UPDATE_INTERVAL_MILLIS, () -> links.update(reach.collect(), System.nanoTime()));
        return reconciler.createInitialGroups(threads.diskExecutor()).thenRun(() -> {
            if (!closed) {
                threads.disk().every(POLL_INTERVAL_MILLIS, this::poll);
                topologyCatchUp.ifPresent(catchUp -> threads.disk()
                        .everyAfterDelay(Duration.ofMillis(TopologyCatchUp.INTERVAL_MILLIS), catchUp::poll));
            }
        });
    }

    /**
     * Writes the next disk mark. If that fails, the previous mark stays valid; other components stop the node if the
     * disk has failed.
     */
    private void writeDiskMark() {
        try {
            marks.advance(
                    topology.current().nodes().stream().map(NodeEntry::nodeId).toList());
            markFailed = false;
        } catch (UncheckedIOException e) {
            if (!markFailed) {
                LOG.atWarn()
                        .setCause(e)
                        .log("Failed to write a disk mark; a rollback of this disk might go undetected");
            }
            markFailed = true;
        }
    }

    private void poll() {
        if (!closed) {
            channels.reconnectOutdated();
            topologyPoller.poll();
            long metaStalenessMillis = view.stalenessMillis(ClusterPlan.META_SEGMENT);
            reconciler.reconcile();
            bootstrap.formerMembership().update(reconciler.removal(), metaStalenessMillis);
            addresses.poll();
        }
    }

    public ClusterView view() {
        return view;
    }

    public LeadershipCheck leadershipCheck() {
        return leadershipCheck;
    }

    public TermReports termReports() {
        return termReports;
    }

    public Connectivity connectivity() {
        return links;
    }

    public PeerReports reports() {
        return failureDetector;
    }

    /** Returns the problems that keep this node from being ready, as messages for the operator. */
    public List<String> problems() {
        List<String> all = new ArrayList<>(reconciler.problems());
        addresses.problem().ifPresent(all::add);
        if (!hasCaughtUp()) {
            failureDetector.tlsFailures().forEach(failure -> all.add(failure.message()));
        }
        if (!topology.isRecorded()) {
            all.add("the cluster bootstrap is not committed yet; it needs a majority of the initial nodes");
        }
        return all;
    }

    /** Returns whether this node knows that it has left the cluster, or was removed or replaced. */
    public boolean isFormerMember() {
        return bootstrap.formerMembership().reason() != null;
    }

    /** Returns messages for the operator about conditions that do not affect readiness. */
    public List<Warning> warnings() {
        List<Warning> all = new ArrayList<>();
        reconciler.warnings().forEach(text -> all.add(Kind.RECONFIGURATION_FAILED.of(text)));
        addresses.warning().ifPresent(text -> all.add(Kind.ADDRESS_NOT_RECORDED.about(view.selfId(), text)));
        all.addAll(failureDetector.stalledDisks());
        view.brokenLinks().forEach(link -> all.add(link.warning(view.plan().nodes())));
        if (hasCaughtUp()) {
            all.addAll(failureDetector.tlsFailures());
        }
        return all;
    }

    /** Once the node has caught up, a peer that it cannot call no longer affects its readiness. */
    private boolean hasCaughtUp() {
        return view.stalenessMillis(ClusterPlan.META_SEGMENT) >= 0;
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
            leadershipCheck.stop();
            stopped.complete(null);
        });
        if (running) {
            stopped.completeOnTimeout(null, STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        threads.stopClusterThread();
    }
}
