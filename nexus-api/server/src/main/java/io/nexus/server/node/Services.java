package io.nexus.server.node;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.grpc.Channel;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.concurrent.ShutdownSequence;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.bootstrap.FeatureLevelProbe;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.peer.tls.Members;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.admin.backup.CatalogueRestorer;
import io.nexus.server.admin.backup.PoolRestorer;
import io.nexus.server.admin.backup.RecordRestorer;
import io.nexus.server.admin.diagnostics.NodeDiagnostics;
import io.nexus.server.admin.diagnostics.PeerProber;
import io.nexus.server.admin.diagnostics.RadiusSettingsProbe;
import io.nexus.server.alert.AlertService;
import io.nexus.server.alert.BackupMonitor;
import io.nexus.server.alert.CollisionAlerts;
import io.nexus.server.alert.CollisionService;
import io.nexus.server.alert.HeldGatewayAlerts;
import io.nexus.server.alert.NodeAlerts;
import io.nexus.server.alert.OldShareRooms;
import io.nexus.server.alert.OverdueLeases;
import io.nexus.server.alert.QuorumAlerts;
import io.nexus.server.config.RadiusConfig;
import io.nexus.server.radius.RadiusServices;
import io.nexus.server.radius.disconnect.DisconnectPlanner;
import io.nexus.server.radius.disconnect.DisconnectRelay;
import io.nexus.server.radius.disconnect.DisconnectService;
import io.nexus.server.radius.disconnect.SessionFinder;
import io.nexus.server.radius.report.CounterCollector;
import io.nexus.server.radius.report.CurrentConflicts;
import io.nexus.server.radius.report.RadiusCounters;
import io.nexus.server.radius.report.RadiusReportService;
import io.nexus.server.radius.report.UpstreamSurvey;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.radius.session.SessionCounters;
import io.nexus.server.radius.session.SessionRecordCloser;
import io.nexus.server.radius.session.WatchedSessionRecords;
import io.nexus.server.radius.transport.DisconnectSender;
import io.nexus.server.radius.transport.DropCause;
import io.nexus.server.service.Readiness;
import io.nexus.server.service.access.CatalogueCalls;
import io.nexus.server.service.access.CredentialExpiry;
import io.nexus.server.service.access.CredentialService;
import io.nexus.server.service.access.ReplicationConfirmation;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.allocation.BindingSweeper;
import io.nexus.server.service.allocation.BngReleaseService;
import io.nexus.server.service.bng.BngMonitor;
import io.nexus.server.service.bng.BngQueryService;
import io.nexus.server.service.bng.TableWaitStatus;
import io.nexus.server.service.cluster.CapacityGauge;
import io.nexus.server.service.cluster.ClockService;
import io.nexus.server.service.cluster.ClusterGauges;
import io.nexus.server.service.cluster.ClusterService;
import io.nexus.server.service.cluster.MembershipService;
import io.nexus.server.service.cluster.UpgradeService;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.events.ClusterObserver;
import io.nexus.server.service.events.EventQueryService;
import io.nexus.server.service.events.EventTable;
import io.nexus.server.service.events.Journal;
import io.nexus.server.service.events.JournalCollector;
import io.nexus.server.service.events.PoolEvents;
import io.nexus.server.service.events.RefusalTable;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.BlockMetrics;
import io.nexus.server.service.pool.BlockService;
import io.nexus.server.service.pool.CatalogueServices;
import io.nexus.server.service.pool.ExposedGatewayMonitor;
import io.nexus.server.service.pool.IspService;
import io.nexus.server.service.pool.LearningStatus;
import io.nexus.server.service.pool.LostWriteAlarm;
import io.nexus.server.service.pool.PoolGroupService;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.pool.PoolShrinking;
import io.nexus.server.service.pool.ShrinkMonitor;
import io.nexus.server.service.pool.SingleReplicaPools;
import io.nexus.server.service.pool.UtilizationAlerts;
import io.nexus.server.service.query.AllocationQueryService;
import io.nexus.server.service.read.LookupThreads;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.server.service.read.UnusedSegmentView;
import io.nexus.server.service.record.RecordService;
import io.nexus.server.service.search.SearchService;
import io.nexus.server.service.sync.ListingService;
import io.nexus.server.service.sync.SyncService;
import io.nexus.server.service.usage.UsageFiles;
import io.nexus.server.service.usage.UsageQueryService;
import io.nexus.server.service.usage.UsageSampler;
import io.nexus.server.watch.keyspace.AllocationsSubtree;
import io.nexus.server.watch.keyspace.CatalogueSubtrees;
import io.nexus.server.watch.keyspace.ClusterSubtrees;
import io.nexus.server.watch.keyspace.Keyspace;
import io.nexus.server.watch.keyspace.PoolsSubtree;
import io.nexus.server.watch.keyspace.Subtree;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Constructs the services that the transports share, and runs their background tasks. The services exist
 * before the node has joined a cluster, so they reach the cluster through {@link StartupGate}.
 */
final class Services implements AutoCloseable {
    private static final int THREADS_PER_POOL = 2;

    private final LookupThreads recordThreads = new LookupThreads(THREADS_PER_POOL);
    private final LookupThreads groupThreads = new LookupThreads(THREADS_PER_POOL);
    /** Key space reads can take much longer than lookups, so they have their own threads. */
    private final LookupThreads keyspaceThreads = new LookupThreads(THREADS_PER_POOL);

    private final NodeBase base;
    private final StartupGate gate;
    private final String self;
    private final CatalogueDirectory catalogueDirectory;
    private final PoolGroupReader groupReader;
    private final ReplicaFreshness freshness;
    private final SingleReplicaPools singleReplicaPools;
    private final BngMonitor bngMonitor;
    private final BindingSweeper bindingSweeper;
    private final ShrinkMonitor shrinkMonitor;
    private final ExposedGatewayMonitor gatewayMonitor;
    private final LostWriteAlarm lostWrites;
    private final SessionRecordCloser sessionCloser;
    private final WatchedSessionRecords watchedSessions;
    private final DisconnectSender disconnectSender;
    private final PoolEvents poolEvents;
    private final ClusterObserver clusterObserver;

    final InstantSource clock;
    final ClusterView readView;
    final LookupService lookups;
    final BngQueryService bngs;
    final AllocationService allocations;
    final PoolService pools;
    final CatalogueServices catalogue;
    final ClusterService cluster;
    final MembershipService members;
    final RecordService records;
    final Keyspace keyspace;
    final AllocationQueryService queries;
    final UsageQueryService usage;
    final UsageSampler usageSampler;
    final SearchService search;
    final BngReleaseService bngReleases;
    final SyncService sync;
    final ListingService sessionListings;
    final DisconnectService disconnects;
    final RadiusServices radius;
    final RadiusCounters radiusCounters;
    final CounterCollector counterCollector;
    final RadiusReportService radiusReports;
    final UpstreamSurvey upstreams;
    final DisconnectRelay disconnectRelay;
    final BackupMonitor backups;
    final AlertService alerts;
    final CollisionService collisions;
    final Journal journal;
    final EventQueryService events;
    final CredentialService credentials;
    final UpgradeService upgrades;
    final ClockService clocks;
    final RadiusSettingsProbe radiusSettings;
    final NodeDiagnostics diagnostics;
    final PoolRestorer poolRestorer;
    final CatalogueRestorer catalogueRestorer;
    final RecordRestorer recordRestorer;

    Services(NodeBase base, Readiness readiness, String version) {
        this.base = base;
        gate = base.gate();
        self = base.identity().nodeId();
        clock = gate.clockWithFallback(InstantSource.system());
        base.pools().useClock(clock);
        CommandRouter router = gate.router();
        ReplicationFactor replication = base.newReplicationFactor();

        catalogueDirectory = base.pools().catalogueDirectory();
        groupReader = new PoolGroupReader(base.store(), groupThreads);
        readView = new UnusedSegmentView(gate.cluster(), base.pools());
        freshness = new ReplicaFreshness(base.store(), readView, gate.groups(), gate.lookups(), Map.of());
        singleReplicaPools = new SingleReplicaPools(gate.cluster(), replication);

        lookups = new LookupService(gate.lookups(), self, base.meters());
        lostWrites = new LostWriteAlarm(router, freshness, base.contexts());
        lookups.onUnreachedToken(lostWrites::onUnreachedToken);
        bngs = new BngQueryService(freshness, router::featureLevel, clock, keyspaceThreads);
        bngMonitor = new BngMonitor(bngs, base.pools(), base.meters(), gate::isOpen);
        allocations =
                new AllocationService(groupReader, router, gate.lookups(), base.meters(), bngMonitor::silentLeases);
        bindingSweeper = new BindingSweeper(base.store(), base.pools(), gate.groups(), router, base.ids(), self);
        queries = new AllocationQueryService(freshness, catalogueDirectory, clock, keyspaceThreads);
        UsageFiles usageFiles = new UsageFiles(base.setup().directory().usage());
        usage = new UsageQueryService(usageFiles, freshness, catalogueDirectory, clock, keyspaceThreads);
        usageSampler = new UsageSampler(usageFiles, base.pools(), readView::stalenessMillis, this::bulkChannels, clock);
        bngReleases = new BngReleaseService(router, freshness, clock);
        sync = new SyncService(router, freshness, allocations.reclaimConflicts(), clock);
        sessionListings = new ListingService(router, sync, bngs);
        search = new SearchService(base.searchIndex(), freshness, catalogueDirectory, base.records(), keyspaceThreads);
        lookups.findConflictsWith(search::leasesInConflictWith);
        records = new RecordService(base.records(), new SessionCounters(base.store()), recordThreads, gate::isOpen);

        pools = new PoolService(
                router,
                freshness,
                singleReplicaPools,
                gate.lookups(),
                new BlockService(router, freshness, clock, keyspaceThreads),
                clock);
        sessionCloser = newSessionCloser();
        watchedSessions = new WatchedSessionRecords(
                records,
                base.contexts(),
                this::areSessionRecordsWatched,
                () -> self.equals(gate.groups().leader(META_SEGMENT)));
        shrinkMonitor = newShrinkMonitor();
        gatewayMonitor = new ExposedGatewayMonitor(
                pools,
                base.contexts(),
                () -> router.featureLevel() >= FeatureLevel.LEVEL_6
                        && self.equals(gate.groups().leader(META_SEGMENT)));
        catalogue = new CatalogueServices(
                new PoolGroupService(catalogueDirectory, freshness, router),
                new IspService(catalogueDirectory, freshness, router),
                freshness);
        radiusCounters = new RadiusCounters(clock, System::nanoTime);
        radius = RadiusServices.create(
                allocations,
                lookups,
                pools,
                catalogue,
                new RadiusSessions(records, gate.clock(), this::areSessionRecordsWatched),
                gate.clock(),
                radiusCounters,
                base.droppedReports());
        counterCollector = new CounterCollector(
                radiusCounters,
                self,
                () -> gate.cluster().plan().nodes(),
                id -> gate.peers().bulk(id),
                keyspaceThreads);
        radiusReports = new RadiusReportService(
                counterCollector, bngs, base.store(), DropCause.adviceByLabel(), clock, keyspaceThreads);
        upstreams = new UpstreamSurvey(self, this::memberChannels);
        backups = new BackupMonitor(base.store(), router, InstantSource.system(), this::hasAllocations);
        alerts = newAlertService(readiness);
        collisions = new CollisionService(router);

        InstantSource wallClock = InstantSource.system(); // operators compare events with logs
        EventTable eventTable = new EventTable(
                base.pools(),
                catalogueDirectory,
                wallClock,
                gate.clockWithFallback(InstantSource.fixed(Instant.EPOCH)));
        journal = new Journal(
                self,
                eventTable,
                new RefusalTable(allocations.refusals(), base.pools(), catalogueDirectory, wallClock),
                limits -> Scope.of(limits, base.pools(), catalogueDirectory));
        events = new EventQueryService(
                new JournalCollector(journal, gate.cluster(), id -> gate.peers().bulk(id), keyspaceThreads));
        poolEvents = new PoolEvents(eventTable, base.pools(), gate.cluster()::stalenessMillis, wallClock);
        radiusCounters.onConflict(poolEvents::conflict);
        allocations.reclaimConflicts().addListener(radiusCounters::refusedReclaim);
        radiusCounters.onRestart(poolEvents::restarted);
        allocations.lineLeases().statics().onMove(poolEvents::staticMoved);
        clusterObserver = new ClusterObserver(
                eventTable,
                new ClusterObserver.Sources(
                        gate.cluster(), gate.groups(), readiness, bngMonitor::latestSurvey, version));

        credentials = newCredentialService();
        disconnectSender = new DisconnectSender(radiusAddress(), DisconnectSender.WAITS, System::nanoTime);
        disconnectRelay = new DisconnectRelay(
                disconnectSender,
                radiusAddress(),
                DisconnectRelay::isOnThisHost,
                base.radiusClients(),
                this::memberChannels);
        disconnects = newDisconnectService();

        cluster = newClusterService(readiness, version);
        members = new MembershipService(
                gate.cluster(), router, replication, clock, base.setup().self(self));
        upgrades =
                new UpgradeService(gate.cluster(), new FeatureLevelProbe(base.identity(), gate::peers)::probe, router);
        members.refuseJoinsWhile(() -> gate.leaseClock().needsConfirmation());
        clocks = new ClockService(gate::leaseClock);
        radiusSettings = new RadiusSettingsProbe(base.radiusClients(), this::memberChannels);
        diagnostics = newDiagnostics(replication);
        keyspace = new Keyspace(subtrees(), freshness, keyspaceThreads);

        poolRestorer = new PoolRestorer(
                router, singleReplicaPools, () -> gate.cluster().plan().clusterId());
        catalogueRestorer = new CatalogueRestorer(router, groupReader);
        recordRestorer = new RecordRestorer(base.records(), router, recordThreads);
        registerMetrics();
    }

    private boolean hasAllocations() {
        return gate.cluster().plan().ringSegments().stream()
                .map(segment -> base.store().segment(segment).position())
                .anyMatch(position -> position != null && position.live() > 0);
    }

    private AlertService newAlertService(Readiness readiness) {
        CurrentConflicts conflicts = new CurrentConflicts(
                counterCollector, base.store(), base.pools(), clock, System::nanoTime, keyspaceThreads);
        AlertService.Sources sources = new AlertService.Sources(
                catalogueDirectory,
                new QuorumAlerts(gate.cluster(), readiness::warnings),
                new CollisionAlerts(base.store(), base.pools(), base.meters(), System::nanoTime),
                new HeldGatewayAlerts(base.store()),
                new OldShareRooms(base.store(), base.pools(), System::nanoTime),
                new OverdueLeases(base.store(), base.pools(), System::nanoTime),
                () -> gate.whenOpen(running -> conflicts.survey()),
                upstreams,
                bngMonitor,
                backups,
                new CredentialExpiry(base.credentials()::credentials, gate.credentialClock()),
                new NodeAlerts(
                        gate.cluster(), readiness::warnings, () -> gate.groups().diskStalled()));
        radiusCounters.allocators().register(base.meters(), sources.conflicts());
        return new AlertService(sources, clock, keyspaceThreads);
    }

    private DisconnectService newDisconnectService() {
        DisconnectPlanner planner = new DisconnectPlanner(
                base.radiusClients(), base.credentials(), base.pools(), catalogueDirectory, clock);
        DisconnectService service = new DisconnectService(
                new SessionFinder(freshness, keyspaceThreads), planner, disconnectRelay, gate.router());
        allocations.lineLeases().onTakeover(service::disconnectReplaced);
        return service;
    }

    private @Nullable InetAddress radiusAddress() {
        RadiusConfig radius = base.setup().config().radius();
        return radius == null ? null : new InetSocketAddress(radius.acctAddr().host(), 0).getAddress();
    }

    private boolean areSessionRecordsWatched() {
        return base.watches().watchesSessionRecords()
                || gate.peerReports().stream().anyMatch(PeerReport::watchesSessions);
    }

    private SessionRecordCloser newSessionCloser() {
        return new SessionRecordCloser(
                records,
                allocations.lineLeases(),
                base.contexts(),
                clock,
                () -> self.equals(gate.groups().leader(META_SEGMENT)),
                base.searchIndex()::isCpuBusy);
    }

    private ShrinkMonitor newShrinkMonitor() {
        PoolShrinking shrinking = new PoolShrinking(gate.router());
        return new ShrinkMonitor(
                base.store(), base.pools(), gate.groups(), shrinking, base.contexts(), pools.shrinkLeases(), self);
    }

    private CredentialService newCredentialService() {
        return new CredentialService(
                base.credentials(),
                base.setup().config().security().adminKeyHashes(),
                new CatalogueCalls(gate.router()),
                freshness,
                new ReplicationConfirmation(gate.cluster(), base.store(), gate::peerReport));
    }

    private ClusterService newClusterService(Readiness readiness, String version) {
        ClusterService.Sources sources = new ClusterService.Sources(
                gate.cluster(),
                gate.groups(),
                base.store(),
                base.pools(),
                readiness,
                gate.replicaStates(),
                gate.integrity());
        return new ClusterService(sources, version, System::nanoTime);
    }

    private NodeDiagnostics newDiagnostics(ReplicationFactor replication) {
        // A restarting node knows its members from node.json before it has rejoined them.
        Supplier<Members> members = () -> gate.isOpen()
                ? new Members(gate.cluster().plan(), gate.cluster().changes())
                : new Members(base.identity().plan(), ClusterChanges.NONE);
        return new NodeDiagnostics(
                base.setup().config(),
                replication,
                base.tls(),
                () -> gate.cluster().plan().featureLevel(),
                new PeerProber(
                        self,
                        base.setup().bootstrapConfig().peers(),
                        members,
                        new PeerDialer("", self, base.peerTls())),
                radiusSettings);
    }

    private Map<String, Channel> memberChannels() {
        Map<String, Channel> channels = new HashMap<>();
        if (gate.isOpen()) {
            for (NodeEntry node :
                    new Members(gate.cluster().plan(), gate.cluster().changes()).listed()) {
                Channel channel =
                        node.nodeId().equals(self) ? null : gate.peers().live(node.nodeId());
                if (channel != null) {
                    channels.put(node.nodeId(), channel);
                }
            }
        }
        return channels;
    }

    private List<Channel> bulkChannels() {
        return gate.cluster().plan().nodes().stream()
                .filter(node -> !node.nodeId().equals(self))
                .<Channel>flatMap(node -> Stream.ofNullable(gate.peers().bulk(node.nodeId())))
                .toList();
    }

    private List<Subtree> subtrees() {
        List<Subtree> subtrees = new ArrayList<>(List.of(
                new PoolsSubtree(base.store(), base.pools()),
                new AllocationsSubtree(base.store(), base.pools(), base.setup().maxSegments()),
                ClusterSubtrees.peers(cluster, InstantSource.system()),
                ClusterSubtrees.hashring(cluster)));
        subtrees.addAll(CatalogueSubtrees.of(base.pools().catalogueDirectory()));
        subtrees.addAll(base.extraSubtrees());
        return subtrees;
    }

    private void registerMetrics() {
        ClusterGauges.register(base.meters(), cluster, base.pools(), base.store());
        CapacityGauge.register(base.meters(), base.pools(), catalogueDirectory);
        LearningStatus.register(base.meters(), base.pools(), clock);
        TableWaitStatus.register(base.meters(), base.pools(), clock);
        backups.registerGauges(base.meters());
        BlockMetrics.register(base.meters(), base.pools());
        UtilizationAlerts utilizationAlerts = new UtilizationAlerts(base.meters(), gate.groups(), self);
        utilizationAlerts.register(base.pools());
        base.pools().onCrossing((pool, from, to, usage) -> {
            utilizationAlerts.crossed(pool, from, to, usage);
            poolEvents.crossed(pool, from, to, usage);
        });
    }

    List<Warning> warnings() {
        return Stream.concat(
                        LearningStatus.warning(base.pools(), clock.millis()).stream(), bngMonitor.warnings().stream())
                .toList();
    }

    /** Starts the background tasks. */
    void start() {
        bindingSweeper.start(base.setup().maxSegments());
        shrinkMonitor.start();
        gatewayMonitor.start();
        var unused = base.bootstrap().majorityRolledBack().thenAccept(lostWrites::onRolledBackMajority);
        base.changes().forwardTo(sessionCloser);
        sessionCloser.start();
        watchedSessions.start();
        usageSampler.start(gate::isOpen);
        bngMonitor.start();
        journal.start(base.setup().directory().events(), clusterObserver, gate::isOpen);
    }

    @Override
    public void close() {
        ShutdownSequence.closeInOrder(
                disconnectSender,
                bindingSweeper,
                shrinkMonitor,
                gatewayMonitor,
                lostWrites,
                sessionCloser,
                watchedSessions,
                usageSampler,
                bngMonitor,
                journal,
                recordThreads,
                groupThreads,
                keyspaceThreads);
    }
}
