package io.nexus.server.node;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.cluster.common.concurrent.ShutdownSequence;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.address.PeerChannels;
import io.nexus.cluster.membership.bootstrap.FeatureLevelProbe;
import io.nexus.cluster.membership.bootstrap.PeerServer;
import io.nexus.cluster.membership.bootstrap.PlaintextCallerCheck;
import io.nexus.cluster.membership.clock.ClockGuard;
import io.nexus.cluster.membership.clock.LeaseClock;
import io.nexus.cluster.membership.clock.SegmentClocks;
import io.nexus.cluster.membership.placement.PlacementMetrics;
import io.nexus.cluster.membership.placement.Rebalancer;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.metrics.RecentClaimDecisions;
import io.nexus.cluster.metrics.SessionRuleLog;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.raft.Connectivity;
import io.nexus.cluster.raft.FatalHandler;
import io.nexus.cluster.raft.RaftSetup;
import io.nexus.cluster.raft.group.RecoveryGroupAccess;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.cluster.replication.FeedMetrics;
import io.nexus.cluster.replication.PeerProgress;
import io.nexus.cluster.replication.records.RecordMetrics;
import io.nexus.cluster.replication.records.RecordSync;
import io.nexus.cluster.replication.records.RecordSyncEndpoint;
import io.nexus.cluster.replication.scrub.Scrubber;
import io.nexus.cluster.replication.sink.FeedClient;
import io.nexus.cluster.replication.sink.SegmentPuller;
import io.nexus.cluster.replication.source.FeedEndpoint;
import io.nexus.cluster.replication.source.FeedHub;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.IncarnationReconciler;
import io.nexus.server.admin.recovery.Incarnations;
import io.nexus.server.admin.recovery.OrphanRecorder;
import io.nexus.server.admin.recovery.RecoveryContext;
import io.nexus.server.admin.recovery.RecoveryEndpoint;
import io.nexus.server.admin.verify.AuditMetrics;
import io.nexus.server.admin.verify.Auditor;
import io.nexus.server.admin.verify.ClusterAudit;
import io.nexus.server.config.HostPort;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.bng.UnattributedReleases;
import io.nexus.server.service.cluster.UpgradeService;
import io.nexus.server.service.lookup.LocalLookups;
import io.nexus.server.service.read.LeaderReadEndpoint;
import io.nexus.server.service.read.LookupThreads;
import io.nexus.server.service.read.PositionWaiters;
import io.nexus.server.service.read.ReadSources;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.NodeStore;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
    private final NodeSetup setup;
    private final NodeStore store;
    private final String self;
    private final String clusterId;
    private final FatalHandler fatal;
    private final TopologyTracker topology;
    private final Incarnations incarnations;
    private final RecoveryContext recovery;
    private final IncarnationReconciler incarnationReconciler;
    private final PeerChannels channels;
    private final ClockGuard clock;
    private final LeaseClock leaseClock;
    private final SegmentClocks segmentClocks;
    private final FeedHub hub;
    private final FeedListener listeners;
    private final FeedEndpoint feedEndpoint;
    private final RaftSubsystem raft;
    private final MembershipSubsystem membership;
    private final ClusterView view;
    private final FeedClient feed;
    private final RepairDispatcher repairs;
    private final SegmentPuller puller;
    private final Scrubber scrubber;
    private final Auditor auditor;
    private final FeedMetrics feedMetrics;
    private final RecordSyncEndpoint recordEndpoint;
    private final RecordSync recordSync;
    private final LookupThreads lookupThreads = new LookupThreads(LOOKUP_THREADS);
    private final RecentClaimDecisions claimDecisions = new RecentClaimDecisions();
    private final UnattributedReleases unattributedReleases = new UnattributedReleases();
    private final ReadSources readSources;
    private final LocalLookups lookups;
    private final Rebalancer rebalancer;
    private final EnginePreloader preloader = new EnginePreloader();
    private final ExecutorService leadershipCheckExecutor =
            Threads.daemons("leadership-checks").fixedPool(LEADERSHIP_CHECK_THREADS);
    private volatile boolean stopping;

    RunningNode(NodeBase base, ClusterPlan initialTopology, FatalHandler fatal) {
        this.base = base;
        this.fatal = fatal;
        setup = base.setup();
        store = base.store();
        self = base.identity().nodeId();
        clusterId = initialTopology.clusterId();
        topology = new TopologyTracker(
                base.identity(), store.segment(META_SEGMENT), base.threads().diskExecutor());
        incarnations =
                new Incarnations(store.segment(META_SEGMENT), base.recovery().files());
        channels = new PeerChannels(self, topology, base.peerTls());
        clock = new ClockGuard(InstantSource.system(), System::nanoTime, setup.clock());
        leaseClock = new LeaseClock(clock, System::nanoTime, setup.clock().max(), this::latestAppliedTimestamp);
        segmentClocks = new SegmentClocks(
                leaseClock,
                System::nanoTime,
                this::appliedTimestamp,
                (segment, key) -> store.segment(segment).get(key));

        // The listeners of applied changes must exist before the Raft groups and the feed client, which call them.
        feedMetrics = new FeedMetrics(base.meters());
        hub = new FeedHub(initialTopology.ringSegments().size() + 1, store, feedMetrics);
        divideWindows(initialTopology);
        topology.addListener(this::divideWindows);
        PositionWaiters waiters = new PositionWaiters(store, setup.maxSegments());
        repairs = new RepairDispatcher(new RepairDispatcher.Dependencies(
                this::raft,
                this::feed,
                hub,
                feedMetrics,
                segment -> puller().isThere(segment, store.segment(segment))));
        listeners = newListeners(waiters);
        feedEndpoint = new FeedEndpoint(hub, () -> clusterId, setup.fanOut());

        RaftSubsystem.Dependencies dependencies = raftDependencies();
        raft = new RaftSubsystem(raftSetup(), dependencies, setup.raftLimits());
        raft.groups().diskStalls().watch(base.bootstrap().marks()::syncsInProgress);
        LocalState state = new LocalState(self, raft.groups(), store, repairs, System::nanoTime);
        WriterHandoff handoff = new WriterHandoff(raft.groups(), this::feed, this::incarnationReconciler, repairs);
        membership = newMembership(state, handoff);
        raft.groups().onRestart(repairs::writerChanged);
        raft.checkAuthorsBy(base.fence());
        base.searchIndex().pauseUnder(raft::cpuPressure);
        membership.reportEndedCredentials(base.fence()::recentlyEnded);
        membership.announceFixedSegments(!setup.config().cluster().hasAutoSegments());
        membership.announceSessionWatcher(base.watches()::watchesSessionRecords);
        membership.announceDroppedReports(base.droppedReports()::isAnyRecent);
        // A stopping node must get no leadership either. Otherwise the ends of a broken link would hand back those that
        // it gives up.
        membership.announceLoading(() -> preloader.isLoading() || stopping);
        view = membership.view();
        recovery = newRecoveryContext(handoff);
        incarnationReconciler = new IncarnationReconciler(recovery);
        rebalancer = newRebalancer(state);

        PeerProgress progress = PeerProgress.from(membership.reports());
        feed = newFeedClient(progress);
        recordEndpoint = new RecordSyncEndpoint(base.records(), setup.records());
        recordSync = newRecordSync();
        puller = new SegmentPuller(channels, raft.groups(), view, progress, listeners, feedMetrics);
        auditor = newAuditor();
        scrubber = newScrubber(progress);
        hub.setCorruptionListener(repairs);
        readSources = newReadSources(waiters);
        lookups = new LocalLookups(readSources, lookupThreads, claimDecisions);
    }

    private void divideWindows(ClusterPlan plan) {
        hub.divideWindow(plan.ringSegments().size() + 1);
        base.changes().divideWindow(plan.ringSegments().size() + 1);
    }

    private FeedListener newListeners(PositionWaiters waiters) {
        return FeedListener.all(List.of(
                hub,
                base.pools(),
                base.searchIndex(),
                base.credentials(),
                waiters,
                new TopologyListener(topology),
                base.changes(),
                repairs,
                new OrphanRecorder(self, base.recovery().files())));
    }

    private MembershipSubsystem newMembership(LocalState state, WriterHandoff handoff) {
        return new MembershipSubsystem(
                new MembershipSubsystem.ClusterComponents(
                        base.identity(), topology, channels, base.bootstrap(), base.threads()),
                state,
                new MembershipSubsystem.Dependencies(
                        handoff, raft.router(), raft.groups()::learnLeader, leadershipCheckExecutor, leaseClock),
                setup.heartbeats());
    }

    private RecoveryContext newRecoveryContext(WriterHandoff handoff) {
        return new RecoveryContext(
                self,
                topology,
                channels,
                store,
                raft.groups(),
                new RecoveryGroupAccess(raft.groups()),
                handoff,
                raft.router(),
                new UpgradeService(view, new FeatureLevelProbe(base.identity(), () -> channels)::probe, raft.router()),
                membership.reports(),
                repairs,
                incarnations,
                base.recovery().files(),
                setup.directory().raft(),
                segment -> Genesis.position(clusterId, segment),
                listeners,
                setup.leaderContactLimit());
    }

    private Rebalancer newRebalancer(LocalState state) {
        PlacementMetrics metrics = new PlacementMetrics(base.meters());
        return new Rebalancer(
                new Rebalancer.Dependencies(
                        state,
                        view,
                        membership.reports(),
                        raft.router(),
                        new CommandIds()::next,
                        metrics,
                        base.pools()::isUnused,
                        base.pools()::countsBySegment,
                        !setup.config().cluster().hasAutoSegments()),
                setup.placement(base.newReplicationFactor()));
    }

    private FeedClient newFeedClient(PeerProgress progress) {
        return new FeedClient(new FeedClient.Dependencies(
                channels,
                raft.groups(),
                view,
                progress,
                store,
                listeners,
                feedMetrics,
                segment -> Genesis.position(clusterId, segment),
                failure -> fatal.fatal("The store failed while updating a read replica.", failure)));
    }

    private RecordSync newRecordSync() {
        RecordMetrics metrics = new RecordMetrics(base.meters());
        return new RecordSync(
                base.records(), channels, () -> view.stalenessMillis(META_SEGMENT), metrics, setup.records());
    }

    private Auditor newAuditor() {
        AuditMetrics metrics = new AuditMetrics(base.meters());
        return new Auditor(new Auditor.Dependencies(
                store, new NexusIndexRule(), raft::inspect, raft::stopReplica, hub::reportCorruption, metrics));
    }

    private Scrubber newScrubber(PeerProgress progress) {
        return new Scrubber(new Scrubber.Dependencies(
                auditor,
                hub,
                progress,
                view,
                raft.groups(),
                feedMetrics,
                setup.config().clset().scrubInterval(),
                failure -> fatal.fatal("The store failed during a scrub.", failure)));
    }

    private ReadSources newReadSources(PositionWaiters waiters) {
        return new ReadSources(
                store,
                base.pools(),
                waiters,
                view,
                raft.groups(),
                membership.leadershipCheck(),
                membership.termReports(),
                channels,
                repairs,
                raft.router()::outageTimeoutNanos);
    }

    /** Starts the replicas, and only then opens the services to peers and clients. */
    void start(PeerServer peerServer) throws IOException {
        registerMetrics();
        startReplicas();
        openToPeers(peerServer);
        scrubber.start();
        base.watches().start(repairs);
        base.gate()
                .open(new StartupGate.Components(
                        view,
                        raft.groups(),
                        raft.router(),
                        lookups,
                        feed,
                        repairs,
                        leaseClock,
                        channels,
                        membership.reports()));
        preloader.start(raft.groups().hosted().stream()
                .<Runnable>map(group -> group.machine()::preload)
                .toList());
        var unused = membership.start().whenComplete((done, failure) -> {
            if (failure == null) {
                rebalancer.start();
            } else if (!stopping) {
                fatal.fatal("The node could not create its Raft groups.", failure);
            }
        });
    }

    private void registerMetrics() {
        base.meters().gauge(MetricNames.CLOCK_OFFSET, () -> clock.offsetMillis() / 1e3);
        base.meters().gauge(MetricNames.CLOCK_CORRECTED, () -> clock.corrected() ? 1 : 0);
        base.meters().gauge(MetricNames.LEASE_CLOCK_LAG, () -> leaseClock.lagMillis() / 1e3);
        base.meters().gauge(MetricNames.LOG_AHEAD, () -> leaseClock.logLeadMillis() / 1e3);
        base.meters().gauge(MetricNames.FEATURE_LEVEL, () -> topology.current().featureLevel());
        base.meters().gauge(MetricNames.FEATURE_LEVEL_SUPPORTED, () -> FeatureLevel.HIGHEST);
    }

    /** Starts the Raft groups that are on disk, then follows the feed of all other segments. */
    private void startReplicas() throws IOException {
        PlaintextCallerCheck plaintextCheck = base.plaintextCheck();
        if (plaintextCheck != null) {
            plaintextCheck.follow(topology);
        }
        membership.openToPeers();
        hub.start();
        feedEndpoint.start();
        recordEndpoint.start();
        incarnationReconciler.beforeGroupsStart();
        PeerTls peerTls = base.peerTls();
        if (peerTls != null) {
            PeerTlsSetup.follow(
                    peerTls,
                    topology,
                    setup.directory().removals(),
                    base.threads().diskExecutor());
        }
        raft.start();
        feed.start();
        for (int segment = 0; segment < topology.current().groupCount(); segment++) {
            if (!raft.groups().group(segment).hosted()) {
                feed.follow(segment).join();
            }
        }
    }

    private void openToPeers(PeerServer peerServer) {
        peerServer.add(raft.forwardEndpoint());
        peerServer.add(raft.failoverEndpoint());
        peerServer.add(feedEndpoint);
        peerServer.add(recordEndpoint);
        recordSync.start(base.identity().isForming());
        peerServer.add(new LeaderReadEndpoint(readSources, raft.groups()::readBarrierServed, lookupThreads));
        peerServer.add(RecoveryEndpoint.forPeers(recovery));
        base.recovery().open(recovery);
        incarnationReconciler.start(base.meters());
        peerServer.add(base.audits());
        base.audits().open(new ClusterAudit(new ClusterAudit.Dependencies(auditor, store, hub, view, channels)));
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
        return Stream.of(membership.problems(), raft.groups().tornAppends().problems(), preloader.problems())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns messages for the operator about conditions that do not affect readiness. */
    List<Warning> warnings() {
        if (membership.isFormerMember()) {
            return List.of(); // The peers refuse this node, so it would report a healthy cluster as lost.
        }
        List<Warning> all = new ArrayList<>();
        UpgradeService.warning(topology.current()).ifPresent(all::add);
        Stream.of(clock.warning(), leaseClock.warning(), segmentClocks.warning())
                .flatMap(Optional::stream)
                .forEach(warning -> all.add(warning.withNode(self)));
        unattributedReleases.warning(latestAppliedTimestamp()).ifPresent(all::add);
        all.addAll(membership.warnings());
        all.addAll(rebalancer.warnings());
        all.addAll(incarnationReconciler.warnings());
        auditor.warnings().forEach(text -> all.add(Kind.VERIFICATION_FAILED.about(self, text)));
        return all;
    }

    /** Transfers leadership while the node still serves requests. Blocks for a few seconds at most. */
    void transferLeadership() {
        stopping = true;
        raft.transferLeadership();
    }

    /** Stops the Raft groups, the feed and the components around them. The store may be closed afterwards. */
    @Override
    public void close() {
        ShutdownSequence.closeInOrder(
                preloader,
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

    private RaftSetup raftSetup() {
        HostPort listen = setup.raftListen();
        PlaintextCallerCheck plaintextCheck = base.plaintextCheck();
        return new RaftSetup(
                self,
                UUID.fromString(clusterId),
                setup.directory().raft(),
                listen.isWildcard() ? "0.0.0.0" : listen.host(),
                listen.port(),
                setup.ratisProperties(),
                incarnations::number,
                base.peerTls(),
                plaintextCheck == null ? source -> null : plaintextCheck::raftRefusal);
    }

    private RaftSubsystem.Dependencies raftDependencies() {
        SessionRuleLog rules = new SessionRuleLog(base.meters(), decision -> {
            claimDecisions.add(decision);
            unattributedReleases.add(decision);
        });
        return new RaftSubsystem.Dependencies(
                new EngineFactory(store, clusterId, this::puller, rules),
                listeners,
                channels,
                topology::current,
                this::alive,
                this::mayLead,
                this::connectivity,
                this::dropsReports,
                base.meters(),
                fatal,
                segmentClocks,
                new Random(new SecureRandom().nextLong()));
    }

    private long latestAppliedTimestamp() {
        return topology.current()
                .groups()
                .mapToLong(this::appliedTimestamp)
                .max()
                .orElse(0);
    }

    private long appliedTimestamp(int segment) {
        Position position = store.segment(segment).position();
        return position == null ? 0 : position.clockMillis();
    }

    private boolean alive(String nodeId) {
        return membership.view().liveness(nodeId).state() == ClusterView.State.UP;
    }

    private Connectivity connectivity() {
        return membership.connectivity();
    }

    private boolean mayLead(String nodeId) {
        MembershipState membershipState = topology.changes().membershipState(nodeId);
        return (membershipState == MembershipState.ACTIVE || membershipState == MembershipState.JOINING)
                && !isLoading(nodeId);
    }

    private boolean isLoading(String nodeId) {
        PeerReport report = membership.reports().report(nodeId);
        return nodeId.equals(self) ? preloader.isLoading() : report != null && report.loading();
    }

    private boolean dropsReports(String nodeId) {
        if (nodeId.equals(self)) {
            return base.droppedReports().isAnyRecent();
        }
        PeerReport report = membership.reports().report(nodeId);
        return report != null && report.dropsReports();
    }
}
