package io.nexus.server.node;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.cluster.common.concurrent.ShutdownSequence;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.membership.bootstrap.BootstrapService;
import io.nexus.cluster.membership.bootstrap.JoinRefusedException;
import io.nexus.cluster.membership.bootstrap.PeerServer;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.membership.placement.PlacementMetrics;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.metrics.ProcessMetrics;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.raft.FatalHandler;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.cluster.raft.transport.EpollCheck;
import io.nexus.cluster.replication.FeedMetrics;
import io.nexus.cluster.replication.records.RecordMetrics;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.server.access.AccessControl;
import io.nexus.server.access.StartupRules;
import io.nexus.server.admin.recovery.IncarnationReconciler;
import io.nexus.server.admin.verify.AuditMetrics;
import io.nexus.server.config.NodeConfig;
import io.nexus.server.config.RadiusConfig;
import io.nexus.server.service.access.CredentialExpiry;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.statemachine.model.ClusterPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Nexus node. It constructs and starts all components of the server, and closes them in reverse order.
 *
 * <p>Startup has four phases:
 *
 * <ol>
 *   <li>Storage: {@link NodeBaseFactory} opens the certificates, the identity and the stores.
 *   <li>Security: access control reads its credentials from the store.
 *   <li>Servers: the peer port opens, then the {@link Endpoints} of the {@link Services}. Requests that need a cluster
 *       fail with NODE_STARTING for now.
 *   <li>Cluster: the node bootstraps or joins a cluster in the background. Once it has the topology,
 *       {@link RunningNode} starts the Raft groups, heartbeats and the feed, and opens the {@link StartupGate}.
 * </ol>
 *
 * <p>Shutdown closes the RADIUS ports, so that BNGs turn to another node. It then drains the other endpoints, transfers
 * leadership, closes the Raft groups, and closes the store last.
 *
 * <p>{@link #start} and {@link #close} block, and neither may be called concurrently. Failures after the start go to
 * the {@link FatalHandler}.
 */
public final class NexusNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NexusNode.class);
    private static final int PEER_THREADS = 3;
    private static final long STARTUP_TIMEOUT_SECONDS = 20;

    private final NodeSetup setup;
    private final String version;
    private final FatalHandler fatal;
    private final Meters meters;
    private final CorruptCopies corruptCopies = new CorruptCopies();
    private final ExecutorService startupExecutor =
            Threads.daemons("nexus-startup").fixedPool(1);
    private final ExecutorService peerCalls = Threads.daemons("peer-calls").fixedPool(PEER_THREADS);
    /** The components that {@link #start} has opened, except the endpoints, which must close first. */
    private final ShutdownSequence components = new ShutdownSequence();

    private volatile @Nullable NodeBase base;
    private volatile @Nullable NodeReadiness readiness;
    private volatile @Nullable Endpoints endpoints;
    private volatile @Nullable RadiusSubsystem radius;
    private volatile @Nullable RunningNode running;
    private volatile boolean listening;
    private volatile boolean hasTopology;
    private volatile boolean closing;

    /**
     * Creates a node without starting it.
     *
     * @param version the software version to report in the status
     * @param machineName the host name to advertise if the configuration sets none
     * @param fatal ends the process after an unrecoverable failure
     */
    public NexusNode(NodeConfig config, String version, String machineName, FatalHandler fatal) {
        this.setup = new NodeSetup(config, machineName);
        this.version = version;
        this.fatal = (what, cause) -> {
            StoreOpener.noteFailure(setup.directory(), cause);
            fatal.fatal(what, cause);
        };
        this.meters = new Meters(MetricNames.base()
                .with(ConsensusMetrics.HELP)
                .with(FeedMetrics.HELP)
                .with(PlacementMetrics.HELP)
                .with(RecordMetrics.HELP)
                .with(IncarnationReconciler.HELP)
                .with(AuditMetrics.HELP));
    }

    /**
     * Opens the data directory and starts listening, then joins the cluster in the background. Call {@link #close} if
     * this method fails.
     *
     * @throws io.nexus.cluster.membership.identity.DataDirectoryException if this process must not use the data directory
     * @throws io.nexus.cluster.tls.TlsFileException if a certificate, key or CRL file is unusable
     * @throws io.nexus.server.config.RadiusFileException if the RADIUS clients file is invalid
     * @throws java.io.UncheckedIOException if the data directory cannot be read or written
     * @throws io.nexus.statemachine.storage.StorageFailureException if the store cannot be opened
     * @throws IOException if an address is in use
     */
    public void start() throws IOException {
        try {
            startComponents();
        } catch (RuntimeException e) {
            StoreOpener.noteFailure(setup.directory(), e);
            throw e;
        }
    }

    private void startComponents() throws IOException {
        ProcessMetrics.register(meters);
        EpollCheck.warnOnce();
        NodeBase opened = new NodeBaseFactory(setup, meters, fatal, components).open(corruptCopies);
        base = opened;
        CredentialCatchUp credentials =
                new CredentialCatchUp(opened.credentials(), opened.gate().cluster(), System::nanoTime);
        AccessControl access = newAccessControl(opened, credentials);
        CredentialExpiry expiry = new CredentialExpiry(
                opened.credentials()::credentials, opened.gate().credentialClock());
        expiry.registerGauge(meters);
        NodeReadiness ready = new NodeReadiness(
                opened,
                credentials,
                this::problems,
                () -> warnings(opened, access, expiry),
                new StartupBacklog(this::pendingRadiusRequests, System::nanoTime),
                this::forwardsRadius);
        readiness = ready;
        PeerServer peerServer = startServers(opened, access, ready);
        opened.bootstrap().start();
        var unused = opened.bootstrap()
                .committed()
                .whenCompleteAsync(
                        (topology, failure) -> startInCluster(opened, peerServer, credentials, topology, failure),
                        startupExecutor);
    }

    private AccessControl newAccessControl(NodeBase base, CredentialCatchUp credentials) {
        StartupGate gate = base.gate();
        StorePoolDirectory pools = base.pools();
        AccessControl access = new AccessControl(
                setup.config().security(),
                new AccessControl.Dependencies(
                        credentials,
                        limits -> Scope.of(limits, pools, pools.catalogueDirectory()),
                        base.contexts(),
                        chain -> base.tls() != null && base.tls().isStillTrusted(chain, false),
                        gate.credentialClock(),
                        base.auditLog(),
                        meters,
                        setup.remoteAccessAdvice()));
        FormerMemberRefusal formerMember =
                new FormerMemberRefusal(base.bootstrap().formerMembership());
        access.shutOffBy(operation -> {
            Problem removed = formerMember.refusal(operation);
            return removed != null || credentials.hasCatalogue()
                    ? removed
                    : StartupRules.refusalWithoutCatalogue(operation);
        });
        SecurityWarnings.of(setup.config(), access)
                .forEach(warning -> LOG.atWarn().log("Insecure configuration: {}", warning));
        return access;
    }

    /** Opens the peer port and then the client ports, and returns the server of the peer port. */
    private PeerServer startServers(NodeBase base, AccessControl access, NodeReadiness ready) throws IOException {
        BootstrapService bootstrap = base.bootstrap();
        PeerServer peerServer = components.register(new PeerServer(
                setup.peerListen(),
                base.identity(),
                List.of(bootstrap.service(), bootstrap.addressService()),
                peerCalls,
                bootstrap.authorizer(),
                base.plaintextCheck()));
        peerServer.start();
        Services services = new Services(base, ready, version);
        Endpoints servers = new Endpoints(base, services, ready, access);
        endpoints = servers;
        peerServer.add(services.usageSampler);
        peerServer.add(services.counterCollector);
        peerServer.add(services.upstreams);
        peerServer.add(services.journal);
        PeerTls peerTls = base.peerTls();
        if (peerTls != null) {
            peerServer.add(servers.joinService(peerTls, access));
        }
        servers.start();
        RadiusConfig radiusConfig = setup.config().radius();
        if (radiusConfig != null) {
            RadiusSubsystem subsystem = new RadiusSubsystem(radiusConfig, base, services, ready, access, fatal);
            radius = subsystem;
            subsystem.start();
            peerServer.add(services.radiusSettings);
            peerServer.add(services.disconnectRelay);
        }
        JvmResources.log(setup.storeMemory());
        listening = true;
        LOG.atInfo()
                .addKeyValue("node", base.identity().nodeId())
                .addKeyValue("data", setup.directory().root())
                .addKeyValue("grpc", setup.addresses().grpcAddr())
                .addKeyValue("http", setup.addresses().httpAddr())
                .log("Listening");
        return peerServer;
    }

    private boolean forwardsRadius() {
        RadiusSubsystem subsystem = radius;
        return subsystem == null || subsystem.forwards();
    }

    private int pendingRadiusRequests() {
        RadiusSubsystem subsystem = radius;
        return subsystem == null ? 0 : subsystem.pendingRequests();
    }

    /** Loads changed TLS files without waiting for the next poll. */
    void reloadTls() {
        Objects.requireNonNull(Objects.requireNonNull(base).tls()).reload();
    }

    /** Returns whether this node is ready to serve all requests, as {@code /ready} reports it. */
    public boolean ready() {
        NodeReadiness ready = readiness;
        return ready != null && ready.ready();
    }

    /** Returns how far the node is from being ready. Any thread may call this, also during {@link #start}. */
    public NodeCondition condition() {
        NodeReadiness ready = readiness;
        return ready == null || !listening
                ? new NodeCondition(NodeCondition.Phase.OPENING, List.of("this node is opening its data directory"))
                : ready.condition(hasTopology);
    }

    /**
     * Queues an empty task on the thread that runs heartbeats and leadership checks. That thread waits for neither disk
     * nor peers, so a future that does not complete means that the node is stuck.
     */
    public CompletableFuture<Void> probe() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        NodeBase opened = base;
        if (opened == null || !opened.threads().cluster().run(() -> done.complete(null))) {
            done.complete(null);
        }
        return done;
    }

    private void startInCluster(
            NodeBase base,
            PeerServer peerServer,
            CredentialCatchUp credentials,
            @Nullable ClusterPlan topology,
            @Nullable Throwable failure) {
        if (closing) {
            return;
        }
        if (failure instanceof DataDirectoryException) {
            fatal.fatal(String.valueOf(failure.getMessage()), failure);
            return;
        }
        if (failure instanceof JoinRefusedException) {
            String reason = String.valueOf(failure.getMessage());
            fatal.fatal(
                    "The cluster refused to admit this node: " + reason + (reason.endsWith(".") ? "" : "."), failure);
            return;
        }
        if (topology == null) {
            fatal.fatal(
                    "The node could not save its cluster membership to disk.",
                    failure == null ? new IllegalStateException("Bootstrap completed without a topology") : failure);
            return;
        }
        hasTopology = true;
        try {
            RunningNode node = new RunningNode(base, topology, fatal);
            running = node;
            node.start(peerServer);
            credentials.onJoined();
        } catch (IOException | RuntimeException e) {
            fatal.fatal("The node could not start its Raft groups.", e);
        }
    }

    private List<Warning> warnings(NodeBase base, AccessControl access, CredentialExpiry expiry) {
        String self = base.identity().nodeId();
        RunningNode node = running;
        List<Warning> all = new ArrayList<>(node == null ? List.of() : node.warnings());
        corruptCopies.warnings().forEach(warning -> all.add(warning.withNode(self)));
        base.recordScrubber().warnings().forEach(warning -> all.add(warning.withNode(self)));
        NodeTls tls = base.tls();
        if (tls != null) {
            tls.warnings().forEach(warning -> all.add(warning.withNode(self)));
        }
        Endpoints servers = endpoints;
        if (servers != null) {
            all.addAll(servers.warnings());
        }
        RadiusSubsystem subsystem = radius;
        if (subsystem != null) {
            all.addAll(subsystem.warnings());
        }
        PeerTls peerTls = base.peerTls();
        if (peerTls != null) {
            all.addAll(PeerTlsSetup.warnings(peerTls, setup.self(self)));
        }
        SecurityWarnings.of(setup.config(), access)
                .forEach(text -> all.add(Kind.INSECURE_CONFIGURATION.about(self, text)));
        all.addAll(expiry.warnings());
        base.auditLog().warning().ifPresent(text -> all.add(Kind.AUDIT_LOG_FAILED.about(self, text)));
        return all;
    }

    private List<String> problems() {
        RunningNode node = running;
        return node == null ? List.of() : node.problems();
    }

    /**
     * Shuts the node down in order: it refuses new calls, finishes those in flight, transfers leadership, closes the
     * Raft groups, and closes the store last. Blocks for a few seconds. Idempotent.
     */
    @Override
    public void close() {
        if (closing) {
            return;
        }
        closing = true;
        LOG.atInfo().log("Stopping");
        NodeReadiness ready = readiness;
        if (ready != null) {
            ready.markStopping();
        }
        ShutdownSequence.closeInOrder(radius);
        awaitStartup();
        Endpoints servers = endpoints;
        RunningNode node = running;
        if (servers != null) {
            servers.drain();
        }
        if (node != null) {
            node.transferLeadership();
        }
        ShutdownSequence.closeInOrder(servers, node, components, peerCalls::shutdown);
        LOG.atInfo().log("Stopped");
    }

    /**
     * Waits until a start of the Raft groups that is in progress has finished, because only then can they be closed.
     */
    private void awaitStartup() {
        startupExecutor.shutdown();
        try {
            if (!startupExecutor.awaitTermination(STARTUP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.atWarn().log("Timed out waiting for the Raft groups to start before shutdown");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
