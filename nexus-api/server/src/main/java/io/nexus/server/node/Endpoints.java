package io.nexus.server.node;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.concurrent.ShutdownSequence;
import io.nexus.cluster.membership.bootstrap.JoinAuthorizer;
import io.nexus.cluster.membership.bootstrap.NamespaceCheck;
import io.nexus.cluster.membership.bootstrap.PeerAuthorizer;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.server.access.AccessControl;
import io.nexus.server.admin.backup.BackupEndpoint;
import io.nexus.server.admin.backup.RestoreEndpoint;
import io.nexus.server.admin.verify.Verifications;
import io.nexus.server.service.Readiness;
import io.nexus.server.transport.grpc.AccessInterceptor;
import io.nexus.server.transport.grpc.AlertEndpoint;
import io.nexus.server.transport.grpc.AllocationEndpoint;
import io.nexus.server.transport.grpc.BlockEndpoint;
import io.nexus.server.transport.grpc.BngEndpoint;
import io.nexus.server.transport.grpc.CallDeadlines;
import io.nexus.server.transport.grpc.ClockEndpoint;
import io.nexus.server.transport.grpc.ClusterEndpoint;
import io.nexus.server.transport.grpc.CredentialEndpoint;
import io.nexus.server.transport.grpc.DiagnosticsEndpoint;
import io.nexus.server.transport.grpc.DisconnectEndpoint;
import io.nexus.server.transport.grpc.EventEndpoint;
import io.nexus.server.transport.grpc.GatewayEndpoint;
import io.nexus.server.transport.grpc.GroupEndpoint;
import io.nexus.server.transport.grpc.GrpcServer;
import io.nexus.server.transport.grpc.HistoryEndpoint;
import io.nexus.server.transport.grpc.IspEndpoint;
import io.nexus.server.transport.grpc.KeyspaceEndpoint;
import io.nexus.server.transport.grpc.PoolEndpoint;
import io.nexus.server.transport.grpc.QueryEndpoint;
import io.nexus.server.transport.grpc.RecordEndpoint;
import io.nexus.server.transport.grpc.SearchEndpoint;
import io.nexus.server.transport.grpc.StreamEndpoint;
import io.nexus.server.transport.grpc.SyncEndpoint;
import io.nexus.server.transport.grpc.UpgradeEndpoint;
import io.nexus.server.transport.grpc.UsageEndpoint;
import io.nexus.server.transport.grpc.WatchEndpoint;
import io.nexus.server.transport.http.HttpServer;
import java.io.IOException;
import java.util.List;

/** Puts the {@link Services} behind the gRPC and HTTP servers, and starts and closes them together. */
final class Endpoints implements AutoCloseable {
    private final NodeBase base;
    private final Services services;
    private final StreamEndpoint streams;
    private final SyncEndpoint sync;
    private final BackupEndpoint backups;
    private final ServerServiceDefinition clusterEndpoint;
    private final CallDeadlines deadlines;
    private final GrpcServer grpc;
    private final HttpServer http;

    Endpoints(NodeBase base, Services services, Readiness readiness, AccessControl access) {
        this.base = base;
        this.services = services;
        GrpcServer.Settings settings = base.setup().grpc(base.tls());
        streams = new StreamEndpoint(
                services.allocations,
                services.lookups,
                new StreamEndpoint.Limits(settings.defaultDeadline(), settings.maxDeadline()),
                base.meters());
        sync = new SyncEndpoint(services.sync);
        backups = new BackupEndpoint(
                base.store(),
                services.readView,
                base.gate().integrity(),
                base.records(),
                services.backups,
                AccessInterceptor::context);
        clusterEndpoint = ServerInterceptors.intercept(
                new ClusterEndpoint(services.cluster, services.members),
                new NamespaceCheck(base.setup().config().clset().namespace()));
        deadlines = new CallDeadlines(settings.defaultDeadline(), settings.maxDeadline(), base.meters());
        grpc = new GrpcServer(settings, grpcEndpoints(), access, base.meters());
        grpc.reportServing(readiness::servesLookups);
        grpc.reportReadiness(readiness::ready, readiness::writable, readiness::connected);
        http = new HttpServer(base.setup().http(base.tls()), httpServices(), access, base.meters());
    }

    private List<BindableService> grpcEndpoints() {
        PeerTls peerTls = base.peerTls();
        return List.of(
                streams,
                new AllocationEndpoint(services.allocations, services.lookups),
                new HistoryEndpoint(services.lookups, services.allocations.dryRuns()),
                new PoolEndpoint(services.pools, services.lookups),
                peerTls == null
                        ? () -> clusterEndpoint
                        : () -> ServerInterceptors.intercept(clusterEndpoint, new JoinAuthorizer(peerTls, "grpc")),
                new UpgradeEndpoint(services.upgrades),
                new ClockEndpoint(services.clocks),
                new AlertEndpoint(services.alerts, services.collisions),
                new DiagnosticsEndpoint(services.diagnostics),
                new UsageEndpoint(services.usage),
                new BlockEndpoint(services.pools.blocks()),
                new GroupEndpoint(services.catalogue.groups(), services.pools),
                new IspEndpoint(services.catalogue.isps()),
                new CredentialEndpoint(services.credentials, base.gate().credentialClock()),
                new RecordEndpoint(services.records),
                new KeyspaceEndpoint(services.keyspace),
                new QueryEndpoint(services.queries),
                new GatewayEndpoint(services.bngReleases),
                sync,
                new SearchEndpoint(services.search),
                new BngEndpoint(services.bngs, services.sync, services.sessionListings, services.radiusReports),
                new EventEndpoint(services.events),
                new DisconnectEndpoint(services.disconnects),
                new WatchEndpoint(base.watches()),
                base.recovery(),
                backups,
                new RestoreEndpoint(
                        services.poolRestorer,
                        services.catalogueRestorer,
                        services.recordRestorer,
                        AccessInterceptor::context),
                base.audits());
    }

    private HttpServer.Services httpServices() {
        return new HttpServer.Services(
                services.allocations,
                services.lookups,
                services.pools,
                services.usage,
                services.cluster,
                services.alerts,
                services.records,
                services.keyspace,
                services.search,
                services.queries,
                services.bngReleases,
                services.sync,
                services.bngs,
                services.radiusReports,
                base.watches(),
                services.events,
                services.catalogue,
                new Verifications(base.audits()),
                services.radius);
    }

    /** Returns the Join call alone, for the peer port. A new node uses it if the gRPC port has another CA. */
    BindableService joinService(PeerTls tls, AccessControl access) {
        ServerServiceDefinition join = ServerServiceDefinition.builder(ClusterServiceGrpc.SERVICE_NAME)
                .addMethod(clusterEndpoint.getMethod(
                        ClusterServiceGrpc.getJoinMethod().getFullMethodName()))
                .build();
        return () -> ServerInterceptors.intercept(
                join, new JoinAuthorizer(tls, PeerAuthorizer.PORT), new AccessInterceptor(access, deadlines));
    }

    List<Warning> warnings() {
        return services.warnings();
    }

    void start() throws IOException {
        grpc.start();
        services.start();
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
        base.watches().drain();
        grpc.drain();
    }

    @Override
    public void close() {
        ShutdownSequence.closeInOrder(backups, grpc, streams, sync, http, services);
    }
}
