package io.nexus.api.node;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.access.AccessControl;
import io.nexus.api.access.AuditLog;
import io.nexus.api.admin.recovery.IncarnationReconciler;
import io.nexus.api.admin.recovery.RecoveryEndpoint;
import io.nexus.api.admin.recovery.replay.RecoveryFiles;
import io.nexus.api.admin.verify.AuditEndpoint;
import io.nexus.api.admin.verify.AuditMetrics;
import io.nexus.api.cluster.ClusterThreads;
import io.nexus.api.cluster.bootstrap.BootstrapService;
import io.nexus.api.cluster.bootstrap.JoinRefusedException;
import io.nexus.api.cluster.bootstrap.PeerServer;
import io.nexus.api.cluster.identity.DataDirectory;
import io.nexus.api.cluster.identity.DataDirectoryException;
import io.nexus.api.cluster.identity.DiskMarks;
import io.nexus.api.cluster.identity.JoinInstructionFile;
import io.nexus.api.cluster.identity.NodeIdentity;
import io.nexus.api.cluster.placement.PlacementMetrics;
import io.nexus.api.common.concurrent.ShutdownSequence;
import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.config.HostPort;
import io.nexus.api.config.NodeConfig;
import io.nexus.api.consensus.FatalHandler;
import io.nexus.api.metrics.DiskMetrics;
import io.nexus.api.metrics.Meters;
import io.nexus.api.metrics.MetricNames;
import io.nexus.api.metrics.ProcessMetrics;
import io.nexus.api.peer.tls.PeerTls;
import io.nexus.api.peer.tls.RefusalLog;
import io.nexus.api.raft.log.PersistedTerms;
import io.nexus.api.raft.metrics.ConsensusMetrics;
import io.nexus.api.raft.transport.EpollCheck;
import io.nexus.api.raft.transport.RaftPort;
import io.nexus.api.replication.FeedMetrics;
import io.nexus.api.replication.records.RecordMetrics;
import io.nexus.api.replication.records.RecordScrubber;
import io.nexus.api.replication.records.Records;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.access.CallContextFactory;
import io.nexus.api.service.access.CredentialDirectory;
import io.nexus.api.service.access.NewReplicaCredentials;
import io.nexus.api.service.access.Scope;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.directory.StorePoolDirectory;
import io.nexus.api.service.read.UnusedSegmentView;
import io.nexus.api.tls.NodeTls;
import io.nexus.api.tls.TlsSettings;
import io.nexus.api.watch.WatchHub;
import io.nexus.api.watch.Watches;
import io.nexus.api.watch.keyspace.RecordSubtrees;
import io.nexus.api.watch.keyspace.Subtree;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.RocksNodeStore;
import io.nexus.statemachine.storage.RocksRecordStore;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Nexus node. It constructs and starts all components of the server, and closes them in reverse order.
 *
 * <p>Startup opens the identity and the stores, then the peer port and the client endpoints, which respond with
 * NODE_STARTING for now. The node then bootstraps or joins a cluster in the background. Once it has the topology, it
 * starts its Raft groups, heartbeats and the feed. Shutdown drains the endpoints, transfers leadership, closes the Raft
 * groups, and closes the store last.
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
    private final ExecutorService startupExecutor =
            Threads.daemons("nexus-startup").fixedPool(1);
    private final ExecutorService peerCalls = Threads.daemons("peer-calls").fixedPool(PEER_THREADS);
    /** The components that {@link #start} has opened, except the endpoints, which must close first. */
    private final ShutdownSequence components = new ShutdownSequence();

    private volatile @Nullable NodeReadiness readiness;
    private volatile @Nullable ClusterThreads clusterThreads;
    private volatile @Nullable NodeTls tls;
    private volatile Supplier<List<String>> peerTlsWarnings = List::of;
    private volatile @Nullable RecordScrubber recordScrubber;
    private volatile @Nullable Endpoints endpoints;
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
        this.fatal = fatal;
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
     * @throws io.nexus.api.cluster.identity.DataDirectoryException if this process must not use the data directory
     * @throws io.nexus.api.tls.TlsFileException if a certificate, key or CRL file is unusable
     * @throws java.io.UncheckedIOException if the data directory cannot be read or written
     * @throws io.nexus.statemachine.storage.StorageFailure if the store cannot be opened
     * @throws IOException if an address is in use
     */
    public void start() throws IOException {
        ProcessMetrics.register(meters);
        EpollCheck.warnOnce();
        TlsSettings tlsSettings = setup.config().security().tls();
        tls = tlsSettings == null ? null : components.register(NodeTls.open(tlsSettings, meters));
        OwnCertificateCheck.requireFit(setup.config(), setup.machineName());
        DataDirectory directory = setup.directory();
        NodeIdentity identity = components.register(directory.open(setup.immutableSettings(), setup.addresses()));
        DiskMetrics.register(meters, directory.root());
        HostPort raft = setup.raftListen();
        RaftPort.requireFree(raft.isWildcard() ? "0.0.0.0" : raft.host(), raft.port());
        NodeStore store = components.register(RocksNodeStore.open(
                directory.store(),
                new NexusIndexRule(),
                setup.storeOptions(),
                failure -> fatal.fatal("The store could not be synced to disk.", failure)));
        AuditLog auditLog = components.register(AuditLog.open(
                setup.config().security().auditLog(), setup.addresses().name(), InstantSource.system(), meters));
        PeerTls peerTls = openPeerTls(identity, store, auditLog);
        StorePoolDirectory pools = new StorePoolDirectory(store, setup.maxSegments());
        pools.start();
        int expectedSegments = setup.expectedSegments(identity.plan());
        StartupGate gate = new StartupGate(
                setup.self(identity.nodeId()),
                expectedSegments,
                setup.immutableSettings().virtualNodes());
        Records records =
                components.register(openRecords(directory, identity, gate.clockWithFallback(InstantSource.system())));
        recordScrubber = components.register(new RecordScrubber(
                records,
                new RecordMetrics(meters),
                setup.config().clset().scrubInterval(),
                failure -> fatal.fatal("The record store failed during a scrub.", failure)));
        recordScrubber.start();
        ClusterThreads threads = components.register(new ClusterThreads());
        clusterThreads = threads;
        DiskMarks marks = DiskMarks.open(directory.marks(), identity.nodeId());
        BootstrapService bootstrap =
                components.register(new BootstrapService(identity, setup.bootstrapConfig(), threads, marks, peerTls));
        bootstrap.joinIfInstructed(setup.config().hashring().replication(), new JoinInstructionFile(directory.root()));
        bootstrap.checkForRollback(() -> PersistedTerms.read(directory.raft()));
        bootstrap.mustStop().thenAccept(this::failStartup);
        WatchHub changes = new WatchHub(expectedSegments + 1, store, pools, setup.watchWindowBytes());
        changes.start();
        List<Subtree> recordSubtrees = RecordSubtrees.of(records);
        Watches watches = components.register(new Watches(
                new Watches.Sources(changes, new UnusedSegmentView(gate.cluster(), pools), recordSubtrees),
                setup.maxWatchers(),
                meters));
        AuditEndpoint audits = components.register(new AuditEndpoint());
        CommandIds ids = new CommandIds();
        PoolResolver resolver =
                new PoolResolver(pools, pools.catalogueDirectory(), gate.router(), ids, System::nanoTime);
        NodeBase base = new NodeBase(
                setup,
                identity,
                store,
                pools,
                ids,
                new CallContextFactory(pools, resolver, ids),
                new CredentialDirectory(store),
                records,
                changes,
                recordSubtrees,
                watches,
                audits,
                bootstrap,
                threads,
                meters,
                components.register(new RecoveryEndpoint(new RecoveryFiles(directory.recovery()))),
                tls,
                peerTls);
        AccessControl access = new AccessControl(
                setup.config().security(),
                new AccessControl.Dependencies(
                        new NewReplicaCredentials(
                                base.credentials(), () -> gate.cluster().stalenessMillis(META_SEGMENT) >= 0),
                        limits -> Scope.of(limits, pools, pools.catalogueDirectory()),
                        base.contexts(),
                        chain -> base.tls() != null && base.tls().isStillTrusted(chain, false),
                        gate.clockWithFallback(InstantSource.system()),
                        auditLog,
                        meters));
        access.shutOffBy(new FormerMemberRefusal(bootstrap.formerMembership()));
        SecurityWarnings.of(setup.config(), access)
                .forEach(warning -> LOG.atWarn().log("Insecure configuration: {}", warning));
        NodeReadiness ready = new NodeReadiness(
                gate,
                bootstrap.formerMembership(),
                records.freshness()::complete,
                bootstrap::reasons,
                this::problems,
                () -> Stream.of(
                                warnings().stream(),
                                SecurityWarnings.of(setup.config(), access).stream(),
                                auditLog.warning().stream())
                        .flatMap(texts -> texts)
                        .toList());
        readiness = ready;
        PeerServer peerServer = components.register(new PeerServer(
                setup.peerListen(),
                identity,
                List.of(bootstrap.service(), bootstrap.addressService()),
                peerCalls,
                bootstrap.authorizer()));
        peerServer.start();
        Endpoints servers = new Endpoints(base, gate, new Services(base, gate, ready, version), ready, access);
        endpoints = servers;
        if (peerTls != null) {
            peerServer.add(servers.joinService(peerTls, access));
        }
        servers.start();
        JvmResources.log(setup.storeMemory());
        listening = true;
        LOG.atInfo()
                .addKeyValue("node", identity.nodeId())
                .addKeyValue("data", directory.root())
                .addKeyValue("grpc", setup.addresses().grpcAddr())
                .addKeyValue("http", setup.addresses().httpAddr())
                .log("Listening");
        bootstrap.start();
        bootstrap
                .committed()
                .whenCompleteAsync(
                        (topology, failure) -> startInCluster(base, gate, peerServer, topology, failure),
                        startupExecutor);
    }

    /** Loads changed TLS files without waiting for the next poll. */
    void reloadTls() {
        Objects.requireNonNull(tls).reload();
    }

    /** Returns null if this node has no certificate. */
    private @Nullable PeerTls openPeerTls(NodeIdentity identity, NodeStore store, AuditLog auditLog) {
        NodeTls certificates = tls;
        if (certificates == null) {
            return null;
        }
        NodeEntry self = setup.self(identity.nodeId());
        RefusalLog refusals = new RefusalLog(meters, PeerTlsSetup.auditTo(auditLog), System::nanoTime);
        PeerTls peerTls = PeerTlsSetup.open(certificates, refusals, identity, store, self);
        peerTlsWarnings = () -> PeerTlsSetup.warnings(peerTls, self);
        return peerTls;
    }

    private Records openRecords(DataDirectory directory, NodeIdentity identity, InstantSource time) {
        return new Records(new Records.Setup(
                RocksRecordStore.open(
                        directory.records(),
                        setup.recordStoreOptions(),
                        failure -> fatal.fatal("The record store could not be synced to disk.", failure)),
                identity.nodeId(),
                setup.records(),
                new RecordMetrics(meters),
                time,
                failure -> fatal.fatal("The record store failed.", failure)));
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
        ClusterThreads threads = clusterThreads;
        if (threads == null || !threads.cluster().run(() -> done.complete(null))) {
            done.complete(null);
        }
        return done;
    }

    private void startInCluster(
            NodeBase base,
            StartupGate gate,
            PeerServer peerServer,
            @Nullable ClusterPlan topology,
            @Nullable Throwable failure) {
        if (closing) {
            return;
        }
        if (failure instanceof DataDirectoryException) {
            failStartup(failure);
            return;
        }
        if (failure instanceof JoinRefusedException) {
            fatal.fatal("The cluster refused to admit this node: " + failure.getMessage() + '.', failure);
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
            node.start(gate, peerServer);
        } catch (IOException | RuntimeException e) {
            fatal.fatal("The node could not start its Raft groups.", e);
        }
    }

    private void failStartup(Throwable cause) {
        fatal.fatal(String.valueOf(cause.getMessage()), cause);
    }

    private List<String> warnings() {
        RunningNode node = running;
        RecordScrubber scrubber = recordScrubber;
        NodeTls certificates = tls;
        Endpoints servers = endpoints;
        return Stream.<List<String>>of(
                        node == null ? List.of() : node.warnings(),
                        scrubber == null ? List.of() : scrubber.warnings(),
                        certificates == null ? List.of() : certificates.warnings(),
                        servers == null ? List.of() : servers.warnings(),
                        peerTlsWarnings.get())
                .flatMap(List::stream)
                .toList();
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
