package io.nexus.api.node;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.nexus.api.access.AccessControl;
import io.nexus.api.admin.backup.BackupEndpoint;
import io.nexus.api.admin.backup.CatalogueRestorer;
import io.nexus.api.admin.backup.PoolRestorer;
import io.nexus.api.admin.backup.RecordRestorer;
import io.nexus.api.admin.backup.RestoreEndpoint;
import io.nexus.api.admin.diagnostics.NodeDiagnostics;
import io.nexus.api.admin.diagnostics.PeerProber;
import io.nexus.api.admin.verify.Verifications;
import io.nexus.api.cluster.ClusterView;
import io.nexus.api.cluster.bootstrap.FeatureLevelProbe;
import io.nexus.api.cluster.bootstrap.JoinAuthorizer;
import io.nexus.api.cluster.bootstrap.NamespaceCheck;
import io.nexus.api.cluster.bootstrap.PeerAuthorizer;
import io.nexus.api.common.concurrent.ShutdownSequence;
import io.nexus.api.peer.PeerDialer;
import io.nexus.api.peer.tls.Members;
import io.nexus.api.peer.tls.PeerTls;
import io.nexus.api.service.CatalogueCalls;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Readiness;
import io.nexus.api.service.access.CredentialService;
import io.nexus.api.service.access.ReplicationConfirmation;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.allocation.BindingSweeper;
import io.nexus.api.service.allocation.BngReleaseService;
import io.nexus.api.service.bng.BngMonitor;
import io.nexus.api.service.bng.BngQueryService;
import io.nexus.api.service.cluster.CapacityGauge;
import io.nexus.api.service.cluster.ClusterGauges;
import io.nexus.api.service.cluster.ClusterService;
import io.nexus.api.service.cluster.MembershipService;
import io.nexus.api.service.cluster.UpgradeService;
import io.nexus.api.service.directory.CatalogueDirectory;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.lookup.PoolGroupReader;
import io.nexus.api.service.pool.CatalogueServices;
import io.nexus.api.service.pool.IspService;
import io.nexus.api.service.pool.PoolGroupService;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.service.pool.PoolShrinking;
import io.nexus.api.service.pool.ShrinkMonitor;
import io.nexus.api.service.pool.SingleReplicaPools;
import io.nexus.api.service.pool.UtilizationAlerts;
import io.nexus.api.service.query.AllocationQueryService;
import io.nexus.api.service.read.LookupThreads;
import io.nexus.api.service.read.ReplicaFreshness;
import io.nexus.api.service.read.UnusedSegmentView;
import io.nexus.api.service.record.RecordService;
import io.nexus.api.transport.grpc.AccessInterceptor;
import io.nexus.api.transport.grpc.AllocationEndpoint;
import io.nexus.api.transport.grpc.BngEndpoint;
import io.nexus.api.transport.grpc.ClusterEndpoint;
import io.nexus.api.transport.grpc.CredentialEndpoint;
import io.nexus.api.transport.grpc.DeadlineInterceptor;
import io.nexus.api.transport.grpc.DiagnosticsEndpoint;
import io.nexus.api.transport.grpc.GatewayEndpoint;
import io.nexus.api.transport.grpc.GroupEndpoint;
import io.nexus.api.transport.grpc.GrpcServer;
import io.nexus.api.transport.grpc.HistoryEndpoint;
import io.nexus.api.transport.grpc.IspEndpoint;
import io.nexus.api.transport.grpc.KeyspaceEndpoint;
import io.nexus.api.transport.grpc.PoolEndpoint;
import io.nexus.api.transport.grpc.QueryEndpoint;
import io.nexus.api.transport.grpc.RecordEndpoint;
import io.nexus.api.transport.grpc.StreamEndpoint;
import io.nexus.api.transport.grpc.UpgradeEndpoint;
import io.nexus.api.transport.grpc.WatchEndpoint;
import io.nexus.api.transport.http.HttpServer;
import io.nexus.api.transport.http.json.JsonValues;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.watch.Watches;
import io.nexus.api.watch.keyspace.AllocationsSubtree;
import io.nexus.api.watch.keyspace.CatalogueSubtrees;
import io.nexus.api.watch.keyspace.ClusterSubtrees;
import io.nexus.api.watch.keyspace.Keyspace;
import io.nexus.api.watch.keyspace.PoolsSubtree;
import io.nexus.api.watch.keyspace.Subtree;
import io.nexus.statemachine.model.ClusterChanges;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Builds the services of a node and the gRPC and HTTP servers that share them. The servers start before the node has
 * joined a cluster, so the services reach the cluster through {@link StartupGate}.
 */
final class Endpoints implements AutoCloseable {
    private static final int RECORD_THREADS = 2;

    private final LookupThreads recordThreads = new LookupThreads(RECORD_THREADS);
    /** Key space reads can take much longer than lookups, so they have their own threads. */
    private static final int KEYSPACE_THREADS = 2;

    private final BackupEndpoint backups;
    private final GrpcServer grpc;
    private final HttpServer http;
    private final Watches watches;
    private final ServerServiceDefinition clusterEndpoint;
    private final DeadlineInterceptor deadlines;
    private final StreamEndpoint streams;
    private static final int GROUP_THREADS = 2;

    private final LookupThreads groupThreads = new LookupThreads(GROUP_THREADS);
    private final BindingSweeper bindingSweeper;
    private final ShrinkMonitor shrinkMonitor;
    private final BngMonitor bngMonitor;
    private final int segments;
    private final LookupThreads keyspaceThreads = new LookupThreads(KEYSPACE_THREADS);

    Endpoints(NodeBase base, StartupGate gate, Readiness readiness, AccessControl access, String version) {
        CommandIds ids = new CommandIds();
        CatalogueDirectory catalogueDirectory = base.pools().catalogueDirectory();
        PoolResolver poolResolver =
                new PoolResolver(base.pools(), catalogueDirectory, gate.router(), ids, System::nanoTime);

        LookupService lookups = new LookupService(
                gate.lookups(), poolResolver, base.pools(), base.identity().nodeId(), base.meters());
        PoolGroupReader groupReader = new PoolGroupReader(base.store(), base.pools(), groupThreads);
        ClusterView readView = new UnusedSegmentView(gate.cluster(), base.pools());
        ReplicaFreshness freshness = new ReplicaFreshness(base.store(), readView, gate.groups(), gate.lookups());
        BngQueryService bngs = new BngQueryService(
                freshness,
                base.pools(),
                gate.router()::featureLevel,
                gate.clockWithFallback(InstantSource.system()),
                keyspaceThreads);
        this.bngMonitor = new BngMonitor(bngs, base.meters(), gate::isOpen);
        AllocationService allocations = new AllocationService(new AllocationService.Dependencies(
                poolResolver,
                groupReader,
                gate.router(),
                ids,
                gate.lookups(),
                base.meters(),
                bngMonitor::silentLeases));
        this.segments = base.setup().maxSegments();
        this.bindingSweeper = new BindingSweeper(
                base.store(),
                base.pools(),
                gate.groups(),
                gate.router(),
                ids,
                base.identity().nodeId());
        int replication = base.setup().config().hashring().replication();
        SingleReplicaPools singleReplicaPools = new SingleReplicaPools(gate.cluster(), replication);
        PoolService pools = new PoolService(
                base.pools(), poolResolver, gate.router(), ids, freshness, singleReplicaPools, gate.lookups());
        this.shrinkMonitor = new ShrinkMonitor(
                base.store(),
                base.pools(),
                gate.groups(),
                new PoolShrinking(poolResolver, gate.router(), ids),
                pools.shrinkLeases(),
                base.identity().nodeId());
        CatalogueServices catalogue = new CatalogueServices(
                new PoolGroupService(catalogueDirectory, base.pools(), freshness, poolResolver, gate.router(), ids),
                new IspService(catalogueDirectory, freshness, gate.router(), ids),
                freshness);
        ClusterService cluster = new ClusterService(
                new ClusterService.Sources(
                        gate.cluster(),
                        gate.groups(),
                        base.store(),
                        base.pools(),
                        readiness,
                        gate.replicaStates(),
                        gate.intact()),
                version,
                System::nanoTime);
        MembershipService members = new MembershipService(
                gate.cluster(),
                gate.router(),
                ids,
                replication,
                gate.clockWithFallback(InstantSource.system()),
                base.setup().self(base.identity().nodeId()));
        RecordService records = new RecordService(base.records(), recordThreads, gate::isOpen);
        ClusterGauges.register(base.meters(), cluster, base.pools(), base.store());
        CapacityGauge.register(base.meters(), base.pools(), catalogueDirectory);
        GrpcServer.Settings settings = base.setup().grpc(base.tls());
        streams = new StreamEndpoint(
                allocations,
                lookups,
                new StreamEndpoint.Limits(settings.defaultDeadline(), settings.maxDeadline()),
                base.meters());
        Keyspace keyspace = new Keyspace(subtrees(base, cluster), freshness, keyspaceThreads);
        AllocationQueryService queries = new AllocationQueryService(
                freshness,
                base.pools(),
                catalogueDirectory,
                gate.clockWithFallback(InstantSource.system()),
                keyspaceThreads);
        BngReleaseService bngReleases = new BngReleaseService(
                base.pools(), poolResolver, gate.router(), ids, gate.clockWithFallback(InstantSource.system()));
        backups = new BackupEndpoint(base.store(), readView, gate.intact(), base.records());
        RestoreEndpoint restores = new RestoreEndpoint(
                new PoolRestorer(poolResolver, gate.router(), ids, singleReplicaPools),
                new CatalogueRestorer(poolResolver, gate.router(), ids, groupReader),
                new RecordRestorer(base.records(), gate.router(), ids, recordThreads));
        UtilizationAlerts utilizationAlerts = new UtilizationAlerts(
                base.meters(), gate.groups(), base.identity().nodeId());
        utilizationAlerts.register(base.pools());
        base.pools().onCrossing(utilizationAlerts);
        CredentialService credentials = new CredentialService(
                base.credentials(),
                base.setup().config().security().adminKeyHashes(),
                new CatalogueCalls(gate.router(), ids),
                freshness,
                new ReplicationConfirmation(gate.cluster(), base.store(), gate::peerReport));
        clusterEndpoint = ServerInterceptors.intercept(
                new ClusterEndpoint(cluster, members),
                new NamespaceCheck(base.setup().config().clset().namespace()));
        deadlines = new DeadlineInterceptor(settings.defaultDeadline(), settings.maxDeadline(), base.meters());
        PeerTls peerTls = base.peerTls();
        List<BindableService> services = List.of(
                streams,
                new AllocationEndpoint(allocations, lookups),
                new HistoryEndpoint(lookups, allocations.dryRuns()),
                new PoolEndpoint(pools, lookups),
                peerTls == null
                        ? () -> clusterEndpoint
                        : () -> ServerInterceptors.intercept(clusterEndpoint, new JoinAuthorizer(peerTls, "grpc")),
                new UpgradeEndpoint(new UpgradeService(
                        gate.cluster(),
                        new FeatureLevelProbe(base.identity(), gate::peers)::probe,
                        gate.router(),
                        ids)),
                new DiagnosticsEndpoint(diagnostics(base, gate)),
                new GroupEndpoint(catalogue.groups(), pools),
                new IspEndpoint(catalogue.isps()),
                new CredentialEndpoint(credentials, gate.clockWithFallback(InstantSource.system())),
                new RecordEndpoint(records),
                new KeyspaceEndpoint(keyspace),
                new QueryEndpoint(queries),
                new GatewayEndpoint(bngReleases),
                new BngEndpoint(bngs),
                new WatchEndpoint(base.watches()),
                base.recovery(),
                backups,
                restores,
                base.audits());
        this.watches = base.watches();
        this.grpc = new GrpcServer(settings, services, access, base.meters());
        grpc.reportServing(readiness::servesLookups);
        grpc.reportReadiness(readiness::ready, readiness::writable);
        this.http = new HttpServer(
                base.setup().http(base.tls()),
                new HttpServer.Services(
                        allocations,
                        lookups,
                        pools,
                        cluster,
                        records,
                        keyspace,
                        queries,
                        bngReleases,
                        bngs,
                        base.watches(),
                        catalogue,
                        new Verifications(base.audits()),
                        gate.clock()),
                access,
                base.meters());
    }

    private static NodeDiagnostics diagnostics(NodeBase base, StartupGate gate) {
        String self = base.identity().nodeId();
        // A restarting node knows its members from node.json before it has rejoined them.
        Supplier<Members> members = () -> gate.isOpen()
                ? new Members(gate.cluster().plan(), gate.cluster().changes())
                : new Members(base.identity().plan(), ClusterChanges.NONE);
        return new NodeDiagnostics(
                base.setup().config(),
                base.tls(),
                () -> gate.cluster().plan().featureLevel(),
                new PeerProber(
                        self,
                        base.setup().bootstrapConfig().peers(),
                        members,
                        new PeerDialer("", self, base.peerTls())));
    }

    private static List<Subtree> subtrees(NodeBase base, ClusterService cluster) {
        JsonValues values = new JsonValues();
        List<Subtree> subtrees = new ArrayList<>(List.of(
                new PoolsSubtree(base.store(), base.pools(), values),
                new AllocationsSubtree(
                        base.store(), base.pools(), values, base.setup().maxSegments()),
                ClusterSubtrees.peers(cluster, InstantSource.system()),
                ClusterSubtrees.hashring(cluster)));
        subtrees.addAll(CatalogueSubtrees.of(base.pools().catalogueDirectory()));
        subtrees.addAll(base.extraSubtrees());
        return subtrees;
    }

    /** Returns the Join call alone, for the peer port. A new node uses it if the gRPC port has another CA. */
    BindableService joinService(PeerTls tls, AccessControl access) {
        ServerServiceDefinition join = ServerServiceDefinition.builder(ClusterServiceGrpc.SERVICE_NAME)
                .addMethod(clusterEndpoint.getMethod(
                        ClusterServiceGrpc.getJoinMethod().getFullMethodName()))
                .build();
        return () -> ServerInterceptors.intercept(
                join, deadlines, new JoinAuthorizer(tls, PeerAuthorizer.PORT), new AccessInterceptor(access));
    }

    List<String> warnings() {
        return bngMonitor.warnings();
    }

    void start() throws IOException {
        grpc.start();
        bindingSweeper.start(segments);
        shrinkMonitor.start();
        bngMonitor.start();
        try {
            http.start();
        } catch (RuntimeException e) {
            throw new IOException("Cannot listen for HTTP: " + e.getMessage(), e);
        }
    }

    /**
     * Refuses new gRPC calls and lets those in flight finish. Watches and call streams never finish, so they are ended.
     */
    void drain() {
        streams.drain();
        watches.drain();
        grpc.drain();
    }

    @Override
    public void close() {
        ShutdownSequence.closeInOrder(
                backups,
                grpc,
                streams,
                http,
                bindingSweeper,
                shrinkMonitor,
                bngMonitor,
                recordThreads,
                groupThreads,
                keyspaceThreads);
    }
}
