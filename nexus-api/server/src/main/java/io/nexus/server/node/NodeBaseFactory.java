package io.nexus.server.node;

import io.nexus.cluster.common.concurrent.ShutdownSequence;
import io.nexus.cluster.membership.ClusterThreads;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.bootstrap.BootstrapService;
import io.nexus.cluster.membership.bootstrap.PlaintextCallerCheck;
import io.nexus.cluster.membership.identity.DataDirectory;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.membership.identity.JoinInstructionFile;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.metrics.DiskMetrics;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.peer.tls.RefusalLog;
import io.nexus.cluster.raft.FatalHandler;
import io.nexus.cluster.raft.log.PersistedTerms;
import io.nexus.cluster.raft.transport.RaftPort;
import io.nexus.cluster.replication.records.RecordMetrics;
import io.nexus.cluster.replication.records.RecordSalvage;
import io.nexus.cluster.replication.records.RecordScrubber;
import io.nexus.cluster.replication.records.Records;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.cluster.tls.TlsSettings;
import io.nexus.server.access.AuditLog;
import io.nexus.server.admin.recovery.RecoveryEndpoint;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.server.admin.verify.AuditEndpoint;
import io.nexus.server.config.HostPort;
import io.nexus.server.config.RadiusClientsReloader;
import io.nexus.server.config.SecurityConfig;
import io.nexus.server.radius.DroppedReports;
import io.nexus.server.radius.session.SessionCounters;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.CredentialDirectory;
import io.nexus.server.service.access.RevocationFence;
import io.nexus.server.service.check.LoginRoute;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.server.service.read.UnusedSegmentView;
import io.nexus.server.service.search.SearchIndex;
import io.nexus.server.watch.WatchHub;
import io.nexus.server.watch.Watches;
import io.nexus.server.watch.keyspace.RecordSubtrees;
import io.nexus.server.watch.keyspace.Subtree;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.storage.NodeStore;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Opens the components of a {@link NodeBase}. It registers each one for shutdown as soon as it is open, so the order of
 * the calls here is the reverse of the shutdown order, and a failed start closes what it has opened.
 */
final class NodeBaseFactory {
    private final NodeSetup setup;
    private final DataDirectory directory;
    private final Meters meters;
    private final FatalHandler fatal;
    private final ShutdownSequence components;

    NodeBaseFactory(NodeSetup setup, Meters meters, FatalHandler fatal, ShutdownSequence components) {
        this.setup = setup;
        this.directory = setup.directory();
        this.meters = meters;
        this.fatal = fatal;
        this.components = components;
    }

    /** Opens all components. {@link NexusNode#start} lists the exceptions. */
    NodeBase open(CorruptCopies corruptCopies) throws IOException {
        NodeTls tls = openCertificates();
        RadiusClientsReloader radiusClients =
                components.register(RadiusClientsReloader.start(setup.config().radius(), AttributeDictionary.names()));
        NodeIdentity identity = components.register(directory.open(setup.immutableSettings(), setup.addresses()));
        NodeEntry self = setup.self(identity.nodeId());
        corruptCopies.load(directory.root());
        StoreOpener stores = new StoreOpener(setup, identity, corruptCopies, fatal);
        NodeStore store = openStore(stores);
        CredentialDirectory credentials = new CredentialDirectory(store);
        checkUpgrade(identity, credentials);
        AuditLog auditLog = components.register(AuditLog.open(
                setup.config().security().auditLog(), setup.addresses().name(), InstantSource.system(), meters));
        PeerTls peerTls = tls == null
                ? null
                : PeerTlsSetup.open(tls, refusalLog(auditLog), identity, store, self, directory.removals());

        StorePoolDirectory pools = new StorePoolDirectory(store, setup.maxSegments());
        pools.start();
        int segments = setup.expectedSegments(identity.plan());
        StartupGate gate =
                new StartupGate(self, segments, setup.immutableSettings().virtualNodes());
        Records records = openRecords(stores, identity, gate.clockWithFallback(InstantSource.system()));
        Files.deleteIfExists(directory.verificationRequest());
        RecordSalvage salvage = components.register(new RecordSalvage(records, stores::openRecords));
        corruptCopies.list().forEach(salvage::start);
        RecordScrubber recordScrubber = startScrubber(records);
        SearchIndex searchIndex = components.register(new SearchIndex(store, records));
        searchIndex.start(setup.maxSegments());

        ClusterThreads threads = components.register(new ClusterThreads());
        BootstrapService bootstrap = openBootstrap(identity, threads, peerTls);

        WatchHub changes = new WatchHub(segments + 1, store, pools, setup.watchWindowBytes());
        changes.forwardTo(searchIndex);
        changes.start();
        List<Subtree> recordSubtrees = RecordSubtrees.of(records, new SessionCounters(store));
        Watches watches = components.register(new Watches(
                new Watches.Sources(changes, new UnusedSegmentView(gate.cluster(), pools), recordSubtrees),
                setup.maxWatchers(),
                meters));
        AuditEndpoint audits = components.register(new AuditEndpoint());
        RecoveryEndpoint recovery = components.register(new RecoveryEndpoint(new RecoveryFiles(directory.recovery())));
        CommandIds ids = new CommandIds();
        PoolResolver resolver =
                new PoolResolver(pools, pools.catalogueDirectory(), gate.router(), ids, System::nanoTime);
        ClusterView cluster = gate.cluster();
        RevocationFence fence = new RevocationFence(
                new RevocationFence.Sources(
                        credentials::credentials,
                        () -> credentials.stalenessMillis(cluster.stalenessMillis(ClusterPlan.META_SEGMENT)),
                        gate::peerReports,
                        gate.credentialClock(),
                        System::nanoTime),
                setup.config().security().revocationWindow());
        return new NodeBase(
                setup,
                identity,
                gate,
                store,
                pools,
                ids,
                new CallContextFactory(
                        pools,
                        resolver,
                        ids,
                        credentials::credentials,
                        fence,
                        () -> radiusClients.get().all().stream()
                                .map(client -> LoginRoute.ofClient(client.name(), client.pools()))),
                credentials,
                fence,
                records,
                recordScrubber,
                searchIndex,
                changes,
                recordSubtrees,
                watches,
                audits,
                bootstrap,
                threads,
                meters,
                recovery,
                auditLog,
                radiusClients,
                tls,
                peerTls,
                setup.config().security().authentication().admitsEverybody()
                        ? null
                        : new PlaintextCallerCheck(
                                identity, bootstrap.config(), refusalLog(auditLog), InetAddress::getAllByName),
                new DroppedReports(System::nanoTime));
    }

    /** Returns null if this node has no certificate. */
    private @Nullable NodeTls openCertificates() {
        TlsSettings settings = setup.config().security().tls();
        NodeTls tls = settings == null ? null : components.register(NodeTls.open(settings, meters));
        OwnCertificateCheck.requireFit(setup.config(), setup.machineName());
        return tls;
    }

    private NodeStore openStore(StoreOpener stores) throws IOException {
        DiskMetrics.register(meters, directory.root());
        HostPort raft = setup.raftListen();
        RaftPort.requireFree(raft.isWildcard() ? "0.0.0.0" : raft.host(), raft.port());
        return components.register(stores.openSegments());
    }

    /** A store without the meta group, as after a repair, cannot show whether the cluster has credentials. */
    private void checkUpgrade(NodeIdentity identity, CredentialDirectory credentials) {
        if (setup.config().security().authentication() == SecurityConfig.Authentication.LOOPBACK
                && identity.stage().isCommitted()
                && credentials.isLoaded()) {
            UnsecuredUpgradeCheck.check(
                    identity.requirePlan(),
                    identity.nodeId(),
                    credentials.credentials(),
                    System.currentTimeMillis(),
                    setup.remoteAccessAdvice());
        }
    }

    private RefusalLog refusalLog(AuditLog auditLog) {
        return new RefusalLog(meters, PeerTlsSetup.auditTo(auditLog), System::nanoTime);
    }

    private Records openRecords(StoreOpener stores, NodeIdentity identity, InstantSource time) throws IOException {
        return components.register(new Records(new Records.Setup(
                stores.openRecords(),
                identity.nodeId(),
                setup.records(),
                new RecordMetrics(meters),
                time,
                failure -> fatal.fatal("The record store failed.", failure))));
    }

    private RecordScrubber startScrubber(Records records) {
        RecordScrubber scrubber = components.register(new RecordScrubber(
                records,
                new RecordMetrics(meters),
                setup.config().clset().scrubInterval(),
                failure -> fatal.fatal("The record store failed during a scrub.", failure)));
        scrubber.start();
        return scrubber;
    }

    private BootstrapService openBootstrap(NodeIdentity identity, ClusterThreads threads, @Nullable PeerTls peerTls) {
        DiskMarks marks = DiskMarks.open(directory.marks(), identity.nodeId());
        BootstrapService bootstrap =
                components.register(new BootstrapService(identity, setup.bootstrapConfig(), threads, marks, peerTls));
        bootstrap.joinIfInstructed(
                setup.config().hashring().configuredReplication(), new JoinInstructionFile(directory.root()));
        bootstrap.checkForRollback(() -> PersistedTerms.read(directory.raft()));
        var unused = bootstrap.mustStop().thenAccept(cause -> fatal.fatal(String.valueOf(cause.getMessage()), cause));
        return bootstrap;
    }
}
