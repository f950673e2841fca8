package io.nexus.api.node;

import io.nexus.api.admin.audit.AuditEndpoint;
import io.nexus.api.admin.audit.AuditMetrics;
import io.nexus.api.admin.recovery.IncarnationReconciler;
import io.nexus.api.admin.recovery.RecoveryEndpoint;
import io.nexus.api.admin.recovery.replay.RecoveryFiles;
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
import io.nexus.api.metrics.Meters;
import io.nexus.api.metrics.MetricNames;
import io.nexus.api.metrics.ProcessMetrics;
import io.nexus.api.raft.log.PersistedTerms;
import io.nexus.api.raft.metrics.ConsensusMetrics;
import io.nexus.api.raft.transport.RaftPort;
import io.nexus.api.replication.FeedMetrics;
import io.nexus.api.replication.records.RecordMetrics;
import io.nexus.api.replication.records.RecordScrubber;
import io.nexus.api.replication.records.Records;
import io.nexus.api.service.directory.StorePoolDirectory;
import io.nexus.api.watch.WatchHub;
import io.nexus.api.watch.Watches;
import io.nexus.api.watch.keyspace.RecordSubtrees;
import io.nexus.api.watch.keyspace.Subtree;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.RocksNodeStore;
import io.nexus.statemachine.storage.RocksRecordStore;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node: everything constructed by hand, started in order, closed in the reverse.
 *
 * <p>Start: identity and store, then the endpoints (they answer "starting" with the reason), then the peer port and the
 * way into the cluster; when the plan is in force, groups, heartbeats and feed. Stop: endpoints drain, leadership is
 * handed over, groups close, the store last.
 *
 * <p>start and close are called by one thread each and block. A failure after start is told to the {@link FatalHandler}.
 */
public final class NexusNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NexusNode.class);
    private static final int PEER_THREADS = 3;
    private static final long ASSEMBLY_SECONDS = 20;

    private final NodeSetup setup;
    private final String version;
    private final FatalHandler fatal;
    private final Meters meters;
    private final ExecutorService assembly = Threads.daemons("nexus-startup").fixedPool(1);
    private final ExecutorService peerCalls = Threads.daemons("peer-calls").fixedPool(PEER_THREADS);
    /** In the order of construction; closed in the reverse. */
    private final ShutdownSequence opened = new ShutdownSequence();

    private @Nullable NodeReadiness readiness;
    private volatile @Nullable RecordScrubber scrub;
    private volatile @Nullable Endpoints endpoints;
    private volatile @Nullable RunningNode running;
    private volatile boolean closing;

    /**
     * @param version of the software, for status
     * @param machineName under which others reach this machine, where the configuration says nothing
     * @param fatal ends the process
     */
    public NexusNode(NodeConfig config, String version, String machineName, FatalHandler fatal) {
        this.setup = new NodeSetup(config, machineName);
        this.version = version;
        this.fatal = (what, cause) -> end(fatal, what, cause);
        this.meters = new Meters(MetricNames.base()
                .with(ConsensusMetrics.HELP)
                .with(FeedMetrics.HELP)
                .with(PlacementMetrics.HELP)
                .with(RecordMetrics.HELP)
                .with(IncarnationReconciler.HELP)
                .with(AuditMetrics.HELP));
    }

    /**
     * Opens the data directory and listens; goes on to enter the cluster in the background. After a failure call close.
     *
     * @throws io.nexus.api.cluster.identity.DataDirectoryException if this process must not start on the data directory
     * @throws java.io.UncheckedIOException if the data directory cannot be read or written
     * @throws io.nexus.statemachine.storage.StorageFailure if the store cannot be opened
     * @throws IOException if an address is taken
     */
    public void start() throws IOException {
        ProcessMetrics.register(meters);
        DataDirectory directory = setup.directory();
        NodeIdentity identity = opened.register(directory.open(setup.hardSettings(), setup.addresses()));
        HostPort raft = setup.raftListen();
        RaftPort.requireFree(raft.isWildcard() ? "0.0.0.0" : raft.host(), raft.port());
        NodeStore store = opened.register(RocksNodeStore.open(
                directory.store(),
                new NexusIndexRule(),
                setup.storeOptions(),
                failure -> fatal.fatal("The store could not be synced to disk.", failure)));
        StorePoolDirectory pools = new StorePoolDirectory(store, setup.segmentsMax());
        pools.start();
        StartupGate ports = new StartupGate(
                setup.self(identity.nodeId()),
                setup.segments(),
                setup.hardSettings().virtualNodes());
        Records records = opened.register(openRecords(directory, identity, ports.clockAtHand(InstantSource.system())));
        scrub = opened.register(new RecordScrubber(
                records,
                new RecordMetrics(meters),
                setup.config().clset().scrubInterval(),
                failure -> fatal.fatal("The records' store failed while it was checked.", failure)));
        scrub.start();
        ClusterThreads threads = opened.register(new ClusterThreads());
        DiskMarks marks = DiskMarks.open(directory.marks(), identity.nodeId());
        BootstrapService entrance = opened.register(new BootstrapService(identity, setup.terms(), threads, marks));
        entrance.order(setup.config().hashring().replication(), new JoinInstructionFile(directory.root()));
        entrance.guard(() -> PersistedTerms.read(directory.raft()));
        entrance.outdated().thenAccept(this::refuse);
        WatchHub changes = new WatchHub(setup.segments() + 1, store, pools, setup.watchWindowBytes());
        changes.start();
        List<Subtree> plugged = RecordSubtrees.of(records);
        Watches watches = opened.register(
                new Watches(new Watches.Sources(changes, ports.cluster(), plugged), setup.watchersMax(), meters));
        AuditEndpoint audits = opened.register(new AuditEndpoint());
        NodeBase base = new NodeBase(
                setup,
                identity,
                store,
                pools,
                records,
                changes,
                plugged,
                watches,
                audits,
                entrance,
                threads,
                meters,
                opened.register(new RecoveryEndpoint(new RecoveryFiles(directory.recovery()))));
        NodeReadiness ready = new NodeReadiness(
                ports, records.freshness()::complete, entrance::reasons, this::problems, this::warnings);
        readiness = ready;
        PeerServer peerServer = opened.register(new PeerServer(
                setup.peerListen(), identity, List.of(entrance.service(), entrance.addressService()), peerCalls));
        peerServer.start();
        Endpoints faces = new Endpoints(base, ports, ready, version);
        endpoints = faces;
        faces.start();
        LOG.atInfo()
                .addKeyValue("node", identity.nodeId())
                .addKeyValue("data", directory.root())
                .addKeyValue("grpc", setup.addresses().grpcAddr())
                .addKeyValue("http", setup.addresses().httpAddr())
                .log("listening");
        entrance.start();
        entrance.inForce()
                .whenCompleteAsync((plan, failure) -> enter(base, ports, peerServer, plan, failure), assembly);
    }

    private Records openRecords(DataDirectory directory, NodeIdentity identity, InstantSource time) {
        return new Records(new Records.Setup(
                RocksRecordStore.open(
                        directory.records(),
                        setup.recordStoreOptions(),
                        failure -> fatal.fatal("The records' store could not be synced to disk.", failure)),
                identity.nodeId(),
                setup.records(),
                new RecordMetrics(meters),
                time,
                failure -> fatal.fatal("The records' store failed.", failure)));
    }

    /** Whatever failed, it may be the disk. */
    private void end(FatalHandler ending, String what, Throwable cause) {
        RunningNode node = running;
        if (node != null) {
            node.keepVotes();
        }
        ending.fatal(what, cause);
    }

    /** True once this node serves everything; see {@code /ready}. */
    public boolean ready() {
        NodeReadiness ready = readiness;
        return ready != null && ready.ready();
    }

    private void enter(
            NodeBase base,
            StartupGate ports,
            PeerServer peerServer,
            @Nullable ClusterPlan plan,
            @Nullable Throwable failure) {
        if (closing) {
            return;
        }
        if (failure instanceof DataDirectoryException) {
            refuse(failure);
            return;
        }
        if (failure instanceof JoinRefusedException) {
            fatal.fatal("The cluster does not take this node in: " + failure.getMessage() + '.', failure);
            return;
        }
        if (plan == null) {
            fatal.fatal(
                    "The node could not write down which cluster it belongs to.",
                    failure == null ? new IllegalStateException("no plan") : failure);
            return;
        }
        try {
            RunningNode node = new RunningNode(base, plan, fatal);
            running = node;
            node.start(ports, peerServer);
            Endpoints faces = endpoints;
            if (faces != null) {
                faces.serving();
            }
        } catch (IOException | RuntimeException e) {
            fatal.fatal("The node could not start its groups.", e);
        }
    }

    private void refuse(Throwable why) {
        fatal.fatal(String.valueOf(why.getMessage()), why);
    }

    private List<String> warnings() {
        RunningNode node = running;
        RecordScrubber reader = scrub;
        return Stream.concat(
                        node == null ? Stream.empty() : node.warnings().stream(),
                        reader == null ? Stream.empty() : reader.warnings().stream())
                .toList();
    }

    private List<String> problems() {
        RunningNode node = running;
        return node == null ? List.of() : node.problems();
    }

    /**
     * The orderly stop: no new calls, what is under way ends, leadership goes to other nodes, groups close, the store
     * last. Blocks for some seconds. Idempotent.
     */
    @Override
    public void close() {
        if (closing) {
            return;
        }
        closing = true;
        LOG.atInfo().log("stopping");
        NodeReadiness ready = readiness;
        if (ready != null) {
            ready.stopping();
        }
        awaitAssembly();
        Endpoints faces = endpoints;
        RunningNode node = running;
        if (faces != null) {
            faces.drain();
        }
        if (node != null) {
            node.handOver();
        }
        ShutdownSequence.closeInOrder(faces, node, opened, peerCalls::shutdown);
        LOG.atInfo().log("stopped");
    }

    /** A node that is just starting its groups must have done so before they can be closed. */
    private void awaitAssembly() {
        assembly.shutdown();
        try {
            if (!assembly.awaitTermination(ASSEMBLY_SECONDS, TimeUnit.SECONDS)) {
                LOG.atWarn().log("the start of the groups did not end in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
