package io.nexus.api.node;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.admin.recovery.IncarnationReconciler;
import io.nexus.api.admin.recovery.Incarnations;
import io.nexus.api.admin.recovery.OrphanRecorder;
import io.nexus.api.admin.recovery.RecoveryContext;
import io.nexus.api.admin.recovery.RecoveryEndpoint;
import io.nexus.api.admin.verify.AuditMetrics;
import io.nexus.api.admin.verify.Auditor;
import io.nexus.api.admin.verify.ClusterAudit;
import io.nexus.api.cluster.ClusterView;
import io.nexus.api.cluster.LocalState;
import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.cluster.address.PeerChannels;
import io.nexus.api.cluster.bootstrap.PeerServer;
import io.nexus.api.cluster.clock.ClockGuard;
import io.nexus.api.cluster.clock.LeaseClock;
import io.nexus.api.cluster.placement.PlacementMetrics;
import io.nexus.api.cluster.placement.Rebalancer;
import io.nexus.api.common.concurrent.ShutdownSequence;
import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.config.HostPort;
import io.nexus.api.consensus.FatalHandler;
import io.nexus.api.metrics.MetricNames;
import io.nexus.api.peer.tls.PeerTls;
import io.nexus.api.raft.RaftSetup;
import io.nexus.api.raft.group.RecoveryGroupAccess;
import io.nexus.api.replication.FeedListener;
import io.nexus.api.replication.FeedMetrics;
import io.nexus.api.replication.PeerProgress;
import io.nexus.api.replication.records.RecordMetrics;
import io.nexus.api.replication.records.RecordSync;
import io.nexus.api.replication.records.RecordSyncEndpoint;
import io.nexus.api.replication.scrub.Scrubber;
import io.nexus.api.replication.sink.FeedClient;
import io.nexus.api.replication.sink.SegmentPuller;
import io.nexus.api.replication.source.FeedEndpoint;
import io.nexus.api.replication.source.FeedHub;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.cluster.UpgradeService;
import io.nexus.api.service.lookup.LocalLookups;
import io.nexus.api.service.read.LeaderReadEndpoint;
import io.nexus.api.service.read.LookupThreads;
import io.nexus.api.service.read.PositionWaiters;
import io.nexus.api.service.read.ReadSources;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeStanding;
import io.nexus.statemachine.rows.NexusIndexRule;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;

/**
 * Assembles the components that need a cluster: Raft groups, membership, the feed, recovery, audits and lookups.
 * {@link NexusNode} creates it once the node has the topology. {@link #start} and {@link #close} block, and must not be
 * called concurrently.
 */
final class RunningNode implements AutoCloseable {
    private static final int LOOKUP_THREADS = 4;
    private static final int LEADERSHIP_CHECK_THREADS = 2;

    private final NodeBase base;
    private final String clusterId;
    private final FatalHandler fatal;
    private final TopologyTracker topology;
    private final Incarnations incarnations;
    private final RecoveryContext recovery;
    private final IncarnationReconciler incarnationReconciler;
    private final PeerChannels channels;
    private final ClockGuard clock;
    private final LeaseClock leaseClock;
    private final FeedHub hub;
    private final FeedListener listeners;
    private final FeedEndpoint feedEndpoint;
    private final RaftSubsystem raft;
    private final MembershipSubsystem membership;
    private final FeedClient feed;
    private final RepairDispatcher repairs;
    private final SegmentPuller puller;
    private final Scrubber scrubber;
    private final Auditor auditor;
    private final FeedMetrics feedMetrics;
    private final RecordSyncEndpoint recordEndpoint;
    private final RecordSync recordSync;
    private final LookupThreads lookupThreads = new LookupThreads(LOOKUP_THREADS);
    private final LocalLookups lookups;
    private final Rebalancer rebalancer;
    private final ExecutorService leadershipCheckExecutor =
            Threads.daemons("leadership-checks").fixedPool(LEADERSHIP_CHECK_THREADS);

    RunningNode(NodeBase base, ClusterPlan initialTopology, FatalHandler fatal) {
        this.base = base;
        this.clusterId = initialTopology.clusterId();
        this.fatal = fatal;
        String self = base.identity().nodeId();
        topology = new TopologyTracker(
                base.identity(),
                base.store().segment(META_SEGMENT),
                base.threads().diskExecutor());
        incarnations = new Incarnations(
                base.store().segment(META_SEGMENT), base.recovery().files());
        channels = new PeerChannels(self, topology, base.peerTls());
        clock = new ClockGuard(
                InstantSource.system(), System::nanoTime, base.setup().clock());
        leaseClock =
                new LeaseClock(clock, System::nanoTime, base.setup().clock().max(), this::latestAppliedTimestamp);
        feedMetrics = new FeedMetrics(base.meters());
        hub = new FeedHub(initialTopology.segmentCount() + 1, base.store(), feedMetrics);
        base.changes().divideWindow(initialTopology.segmentCount() + 1);
        PositionWaiters waiters = new PositionWaiters(base.store(), base.setup().maxSegments());
        repairs = new RepairDispatcher(new RepairDispatcher.Dependencies(
                this::raft,
                this::feed,
                hub,
                feedMetrics,
                segment -> puller().isThere(segment, base.store().segment(segment))));
        listeners = FeedListener.all(List.of(
                hub,
                base.pools(),
                base.credentials(),
                waiters,
                new TopologyListener(topology),
                base.changes(),
                repairs,
                new OrphanRecorder(self, base.recovery().files())));
        feedEndpoint = new FeedEndpoint(hub, () -> clusterId, base.setup().fanOut());
        raft = new RaftSubsystem(
                raftSetup(self), raftDependencies(), base.setup().raftLimits());
        raft.groups().diskStalls().watch(base.bootstrap().marks()::syncsInProgress);
        LocalState state = new LocalState(self, raft.groups(), base.store(), repairs, System::nanoTime);
        WriterHandoff writerHandoff =
                new WriterHandoff(raft.groups(), this::feed, this::incarnationReconciler, repairs);
        membership = new MembershipSubsystem(
                new MembershipSubsystem.ClusterComponents(
                        base.identity(), topology, channels, base.bootstrap(), base.threads()),
                state,
                new MembershipSubsystem.Dependencies(
                        writerHandoff, raft.router(), raft.groups()::learnLeader, leadershipCheckExecutor, leaseClock),
                base.setup().heartbeats());
        recovery = new RecoveryContext(
                self,
                topology,
                channels,
                base.store(),
                raft.groups(),
                new RecoveryGroupAccess(raft.groups()),
                writerHandoff,
                raft.router(),
                membership.reports(),
                repairs,
                incarnations,
                base.recovery().files(),
                base.setup().directory().raft(),
                segment -> Genesis.position(clusterId, segment),
                listeners);
        incarnationReconciler = new IncarnationReconciler(recovery);
        ClusterView view = membership.view();
        rebalancer = new Rebalancer(
                new Rebalancer.Dependencies(
                        state,
                        view,
                        membership.reports(),
                        raft.router(),
                        new CommandIds()::next,
                        new PlacementMetrics(base.meters()),
                        base.pools()::isUnused),
                base.setup().placement());
        PeerProgress progress = PeerProgress.from(membership.reports());
        feed = new FeedClient(new FeedClient.Dependencies(
                channels,
                raft.groups(),
                view,
                progress,
                base.store(),
                listeners,
                feedMetrics,
                segment -> Genesis.position(clusterId, segment),
                failure -> fatal.fatal("The store failed while updating a read replica.", failure)));
        recordEndpoint = new RecordSyncEndpoint(base.records(), base.setup().records());
        recordSync = new RecordSync(
                base.records(),
                channels,
                () -> view.stalenessMillis(META_SEGMENT),
                new RecordMetrics(base.meters()),
                base.setup().records());
        puller = new SegmentPuller(channels, raft.groups(), view, progress, listeners, feedMetrics);
        auditor = new Auditor(new Auditor.Dependencies(
                base.store(),
                new NexusIndexRule(),
                raft::inspect,
                raft::stopReplica,
                hub::reportCorruption,
                new AuditMetrics(base.meters())));
        scrubber = new Scrubber(new Scrubber.Dependencies(
                auditor,
                hub,
                progress,
                view,
                raft.groups(),
                feedMetrics,
                base.setup().config().clset().scrubInterval(),
                failure -> fatal.fatal("The store failed during a scrub.", failure)));
        hub.setCorruptionListener(repairs);
        lookups = new LocalLookups(
                new ReadSources(
                        base.store(),
                        base.pools(),
                        waiters,
                        view,
                        raft.groups(),
                        membership.leadershipCheck(),
                        channels,
                        repairs,
                        raft.router()::outageTimeoutNanos),
                lookupThreads);
    }

    /**
     * Starts the Raft groups that are on disk, then follows the feed of all other segments, and only then opens the
     * services to peers and clients.
     */
    void start(StartupGate gate, PeerServer peerServer) throws IOException {
        base.meters().gauge(MetricNames.CLOCK_OFFSET, () -> clock.offsetMillis() / 1e3);
        base.meters().gauge(MetricNames.CLOCK_CORRECTED, () -> clock.corrected() ? 1 : 0);
        base.meters().gauge(MetricNames.LEASE_CLOCK_LAG, () -> leaseClock.lagMillis() / 1e3);
        base.meters().gauge(MetricNames.FEATURE_LEVEL, () -> topology.current().featureLevel());
        base.meters().gauge(MetricNames.FEATURE_LEVEL_SUPPORTED, () -> FeatureLevel.HIGHEST);
        membership.openToPeers();
        hub.start();
        feedEndpoint.start();
        recordEndpoint.start();
        incarnationReconciler.beforeGroupsStart();
        PeerTls peerTls = base.peerTls();
        if (peerTls != null) {
            PeerTlsSetup.follow(peerTls, topology, base.threads().diskExecutor());
        }
        raft.start();
        feed.start();
        for (int segment = 0; segment < topology.current().groupCount(); segment++) {
            if (!raft.groups().group(segment).hosted()) {
                feed.follow(segment).join();
            }
        }
        peerServer.add(raft.forwardEndpoint());
        peerServer.add(raft.failoverEndpoint());
        peerServer.add(feedEndpoint);
        peerServer.add(recordEndpoint);
        recordSync.start(base.identity().isForming());
        peerServer.add(new LeaderReadEndpoint(
                base.store(),
                base.pools(),
                raft.groups(),
                membership.leadershipCheck(),
                () -> clusterId,
                lookupThreads));
        peerServer.add(RecoveryEndpoint.forPeers(recovery));
        base.recovery().open(recovery);
        incarnationReconciler.start(base.meters());
        peerServer.add(base.audits());
        base.audits()
                .open(new ClusterAudit(
                        new ClusterAudit.Dependencies(auditor, base.store(), hub, membership.view(), channels)));
        scrubber.start();
        base.watches().start(repairs);
        gate.open(new StartupGate.Components(
                membership.view(),
                raft.groups(),
                raft.router(),
                lookups,
                feed,
                repairs,
                leaseClock,
                channels,
                membership.reports()));
        membership.start().whenComplete((done, failure) -> {
            if (failure != null) {
                fatal.fatal("The node could not create its Raft groups.", failure);
            } else {
                rebalancer.start();
            }
        });
    }

    private RaftSubsystem raft() {
        return raft;
    }

    private SegmentPuller puller() {
        return puller;
    }

    private FeedClient feed() {
        return feed;
    }

    private IncarnationReconciler incarnationReconciler() {
        return incarnationReconciler;
    }

    List<String> problems() {
        return Stream.concat(membership.problems().stream(), raft.groups().tornAppends().problems().stream())
                .toList();
    }

    /** Returns messages for the operator about conditions that do not affect readiness. */
    List<String> warnings() {
        if (membership.isFormerMember()) {
            return List.of(); // The peers refuse this node, so it would report a healthy cluster as lost.
        }
        return Stream.of(
                        UpgradeService.warning(topology.current()).stream(),
                        clock.warning().stream(),
                        leaseClock.warning().stream(),
                        membership.warnings().stream(),
                        rebalancer.warnings().stream(),
                        incarnationReconciler.warnings().stream(),
                        auditor.warnings().stream())
                .flatMap(warnings -> warnings)
                .toList();
    }

    /** Transfers leadership while the node still serves requests. Blocks for a few seconds at most. */
    void transferLeadership() {
        raft.transferLeadership();
    }

    /** Stops the Raft groups, the feed and the components around them. The store may be closed afterwards. */
    @Override
    public void close() {
        ShutdownSequence.closeInOrder(
                rebalancer,
                incarnationReconciler,
                scrubber,
                base.audits(),
                recordSync,
                membership,
                feed,
                raft,
                feedEndpoint,
                recordEndpoint,
                lookupThreads,
                leadershipCheckExecutor::shutdown,
                channels);
    }

    private RaftSetup raftSetup(String self) {
        HostPort listen = base.setup().raftListen();
        return new RaftSetup(
                self,
                UUID.fromString(clusterId),
                base.setup().directory().raft(),
                listen.isWildcard() ? "0.0.0.0" : listen.host(),
                listen.port(),
                Map.of(),
                incarnations::number,
                base.peerTls());
    }

    private RaftSubsystem.Dependencies raftDependencies() {
        return new RaftSubsystem.Dependencies(
                new EngineFactory(base.store(), clusterId, this::puller),
                listeners,
                channels,
                topology::current,
                this::alive,
                this::mayLead,
                base.meters(),
                fatal,
                leaseClock,
                new Random(new SecureRandom().nextLong()));
    }

    private long latestAppliedTimestamp() {
        return topology.current()
                .groups()
                .mapToLong(segment -> {
                    Position position = base.store().segment(segment).position();
                    return position == null ? 0 : position.clockMillis();
                })
                .max()
                .orElse(0);
    }

    private boolean alive(String nodeId) {
        return membership.view().liveness(nodeId).state() == ClusterView.State.UP;
    }

    private boolean mayLead(String nodeId) {
        NodeStanding membershipState = topology.changes().membershipState(nodeId);
        return membershipState == NodeStanding.ACTIVE || membershipState == NodeStanding.JOINING;
    }
}
