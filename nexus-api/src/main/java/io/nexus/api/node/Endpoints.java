package io.nexus.api.node;

import io.grpc.BindableService;
import io.nexus.api.admin.audit.Verifications;
import io.nexus.api.admin.backup.BackupEndpoint;
import io.nexus.api.admin.backup.CatalogueRestorer;
import io.nexus.api.admin.backup.PoolRestorer;
import io.nexus.api.admin.backup.RecordRestorer;
import io.nexus.api.admin.backup.RestoreEndpoint;
import io.nexus.api.cluster.bootstrap.FeatureLevelProbe;
import io.nexus.api.common.concurrent.ShutdownSequence;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Readiness;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.allocation.BindingSweeper;
import io.nexus.api.service.allocation.BngReleaseService;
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
import io.nexus.api.service.query.Queries;
import io.nexus.api.service.read.LookupThreads;
import io.nexus.api.service.read.ReplicaFreshness;
import io.nexus.api.service.record.RecordService;
import io.nexus.api.service.status.ClusterGauges;
import io.nexus.api.service.status.ClusterService;
import io.nexus.api.service.status.MembershipService;
import io.nexus.api.service.status.UpgradeService;
import io.nexus.api.transport.grpc.AllocationEndpoint;
import io.nexus.api.transport.grpc.ClusterEndpoint;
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
import io.nexus.api.watch.Watches;
import io.nexus.api.watch.keyspace.AllocationsSubtree;
import io.nexus.api.watch.keyspace.CatalogueSubtrees;
import io.nexus.api.watch.keyspace.ClusterSubtrees;
import io.nexus.api.watch.keyspace.Keyspace;
import io.nexus.api.watch.keyspace.PoolsSubtree;
import io.nexus.api.watch.keyspace.Subtree;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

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
    private final StreamEndpoint streams;
    private static final int GROUP_THREADS = 2;

    private final LookupThreads groupThreads = new LookupThreads(GROUP_THREADS);
    private final BindingSweeper claimSweep;
    private final ShrinkMonitor shrinkWatch;
    private final int segments;
    private final LookupThreads keyspaceThreads = new LookupThreads(KEYSPACE_THREADS);

    Endpoints(NodeBase base, StartupGate ports, Readiness readiness, String version) {
        CommandIds ids = new CommandIds();
        CatalogueDirectory further = base.pools().further();
        PoolResolver poolResolver = new PoolResolver(base.pools(), further, ports.router(), ids, System::nanoTime);

        LookupService lookups = new LookupService(
                ports.lookups(), poolResolver, base.pools(), base.identity().nodeId());
        PoolGroupReader groupReader = new PoolGroupReader(base.store(), base.pools(), groupThreads);
        AllocationService allocations = new AllocationService(new AllocationService.Ports(
                poolResolver, groupReader, ports.router(), ids, ports.lookups(), base.meters()));
        this.segments = base.setup().segmentsMax();
        this.claimSweep = new BindingSweeper(
                base.store(),
                base.pools(),
                ports.groups(),
                ports.router(),
                ids,
                base.identity().nodeId());
        int replication = base.setup().config().hashring().replication();
        SingleReplicaPools lone = new SingleReplicaPools(ports.cluster(), replication);
        ReplicaFreshness ages = new ReplicaFreshness(base.store(), ports.cluster(), ports.groups(), ports.lookups());
        PoolService pools =
                new PoolService(base.pools(), poolResolver, ports.router(), ids, ages, lone, ports.lookups());
        this.shrinkWatch = new ShrinkMonitor(
                base.store(),
                base.pools(),
                ports.groups(),
                new PoolShrinking(poolResolver, ports.router(), ids),
                pools.leaving(),
                base.identity().nodeId());
        CatalogueServices catalogue = new CatalogueServices(
                new PoolGroupService(further, base.pools(), ages, poolResolver, ports.router(), ids),
                new IspService(further, ages, ports.router(), ids),
                ages);
        ClusterService cluster = new ClusterService(
                new ClusterService.Sources(
                        ports.cluster(),
                        ports.groups(),
                        base.store(),
                        base.pools(),
                        readiness,
                        ports.copies(),
                        ports.intact()),
                version,
                System::nanoTime);
        MembershipService members = new MembershipService(
                ports.cluster(),
                ports.router(),
                ids,
                replication,
                ports.clockAtHand(InstantSource.system()),
                base.setup().self(base.identity().nodeId()));
        RecordService records = new RecordService(base.records(), recordThreads, ports::isOpen);
        ClusterGauges.register(base.meters(), cluster, base.pools(), base.store());
        GrpcServer.Settings settings = base.setup().grpc();
        streams = new StreamEndpoint(
                allocations,
                lookups,
                new StreamEndpoint.Limits(settings.defaultDeadline(), settings.maxDeadline()),
                base.meters());
        Keyspace keyspace = new Keyspace(subtrees(base, cluster), ages, keyspaceThreads);
        Queries queries =
                new Queries(ages, base.pools(), further, ports.clockAtHand(InstantSource.system()), keyspaceThreads);
        BngReleaseService gateways = new BngReleaseService(base.pools(), poolResolver, ports.router(), ids);
        backups = new BackupEndpoint(base.store(), ports.cluster(), ports.intact(), base.records());
        RestoreEndpoint restores = new RestoreEndpoint(
                new PoolRestorer(poolResolver, ports.router(), ids, lone),
                new CatalogueRestorer(poolResolver, ports.router(), ids, groupReader),
                new RecordRestorer(base.records(), ports.router(), ids, recordThreads));
        UtilizationAlerts thresholds = new UtilizationAlerts(
                base.meters(), ports.groups(), base.identity().nodeId());
        thresholds.register(base.pools());
        base.pools().onCrossing(thresholds);
        List<BindableService> services = List.of(
                streams,
                new AllocationEndpoint(allocations, lookups),
                new HistoryEndpoint(lookups, allocations.outlooks()),
                new PoolEndpoint(pools, lookups),
                new ClusterEndpoint(cluster, members),
                new UpgradeEndpoint(new UpgradeService(
                        ports.cluster(),
                        new FeatureLevelProbe(base.identity(), ports::peers)::probe,
                        ports.router(),
                        ids)),
                new GroupEndpoint(catalogue.groups(), pools),
                new IspEndpoint(catalogue.isps()),
                new RecordEndpoint(records),
                new KeyspaceEndpoint(keyspace),
                new QueryEndpoint(queries),
                new GatewayEndpoint(gateways),
                new WatchEndpoint(base.watches()),
                base.recovery(),
                backups,
                restores,
                base.audits());
        this.watches = base.watches();
        this.grpc = new GrpcServer(settings, services, base.meters());
        this.http = new HttpServer(
                base.setup().http(),
                new HttpServer.Services(
                        allocations,
                        lookups,
                        pools,
                        cluster,
                        records,
                        keyspace,
                        queries,
                        gateways,
                        base.watches(),
                        catalogue,
                        new Verifications(base.audits()),
                        ports.clock()),
                base.meters());
    }

    private static List<Subtree> subtrees(NodeBase base, ClusterService cluster) {
        JsonValues values = new JsonValues();
        List<Subtree> subtrees = new ArrayList<>(List.of(
                new PoolsSubtree(base.store(), base.pools(), values),
                new AllocationsSubtree(
                        base.store(), base.pools(), values, base.setup().segmentsMax()),
                ClusterSubtrees.peers(cluster, InstantSource.system()),
                ClusterSubtrees.hashring(cluster)));
        subtrees.addAll(CatalogueSubtrees.of(base.pools().further()));
        subtrees.addAll(base.plugged());
        return subtrees;
    }

    void start() throws IOException {
        grpc.start();
        claimSweep.start(segments);
        shrinkWatch.start();
        try {
            http.start();
        } catch (RuntimeException e) {
            throw new IOException("Cannot listen for HTTP on " + e.getMessage(), e);
        }
    }

    /** Reports to gRPC health checks that the node is serving. */
    void serving() {
        grpc.serving();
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
                backups, grpc, streams, http, claimSweep, shrinkWatch, recordThreads, groupThreads, keyspaceThreads);
    }
}
