package io.nexus.server.local;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.membership.SteadyCluster;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.cluster.replication.FeedMetrics;
import io.nexus.cluster.replication.FollowState;
import io.nexus.cluster.replication.ReplicaStates;
import io.nexus.cluster.replication.records.RecordMetrics;
import io.nexus.cluster.replication.records.RecordSettings;
import io.nexus.cluster.replication.records.RecordSync;
import io.nexus.cluster.replication.records.Records;
import io.nexus.cluster.replication.source.FeedHub;
import io.nexus.crdt.Position;
import io.nexus.server.access.AccessControl;
import io.nexus.server.access.TestAccess;
import io.nexus.server.admin.verify.AuditEndpoint;
import io.nexus.server.admin.verify.AuditMetrics;
import io.nexus.server.admin.verify.Auditor;
import io.nexus.server.admin.verify.ClusterAudit;
import io.nexus.server.admin.verify.Verifications;
import io.nexus.server.alert.AlertService;
import io.nexus.server.alert.BackupMonitor;
import io.nexus.server.alert.CollisionAlerts;
import io.nexus.server.alert.HeldGatewayAlerts;
import io.nexus.server.alert.NodeAlerts;
import io.nexus.server.alert.OldShareRooms;
import io.nexus.server.alert.OverdueLeases;
import io.nexus.server.alert.QuorumAlerts;
import io.nexus.server.radius.report.CounterCollector;
import io.nexus.server.radius.report.CurrentConflicts;
import io.nexus.server.radius.report.RadiusCounters;
import io.nexus.server.radius.report.RadiusReportService;
import io.nexus.server.radius.report.UpstreamSurvey;
import io.nexus.server.radius.session.SessionCounters;
import io.nexus.server.radius.transport.DropCause;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.Readiness;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactories;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.CredentialExpiry;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.allocation.BngReleaseService;
import io.nexus.server.service.bng.BngMonitor;
import io.nexus.server.service.bng.BngQueryService;
import io.nexus.server.service.cluster.ClusterService;
import io.nexus.server.service.cluster.MembershipService;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.server.service.events.EventQueryService;
import io.nexus.server.service.events.EventTable;
import io.nexus.server.service.events.Journal;
import io.nexus.server.service.events.JournalCollector;
import io.nexus.server.service.events.PoolEvents;
import io.nexus.server.service.events.RefusalTable;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.BlockService;
import io.nexus.server.service.pool.CatalogueServices;
import io.nexus.server.service.pool.IspService;
import io.nexus.server.service.pool.PoolGroupService;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.pool.PoolShrinking;
import io.nexus.server.service.pool.SingleReplicaPools;
import io.nexus.server.service.query.AllocationQueryService;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.server.service.record.RecordService;
import io.nexus.server.service.search.SearchIndex;
import io.nexus.server.service.search.SearchService;
import io.nexus.server.service.sync.SyncService;
import io.nexus.server.service.usage.UsageFiles;
import io.nexus.server.service.usage.UsageQueryService;
import io.nexus.server.watch.WatchHub;
import io.nexus.server.watch.Watches;
import io.nexus.server.watch.keyspace.AllocationsSubtree;
import io.nexus.server.watch.keyspace.CatalogueSubtrees;
import io.nexus.server.watch.keyspace.ClusterSubtrees;
import io.nexus.server.watch.keyspace.Keyspace;
import io.nexus.server.watch.keyspace.PoolsSubtree;
import io.nexus.server.watch.keyspace.RecordSubtrees;
import io.nexus.server.watch.keyspace.Subtree;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.InMemoryRecordDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of one node in the heap: the services of this module over real engines and a store without a disk. Time
 * stands still unless it is moved.
 */
public final class LocalCluster implements AutoCloseable {
    public static final String NODE = "6f9d8a54-0000-4000-8000-000000000001";
    public static final int SEGMENTS = 4;
    public static final int WATCHERS_MAX = 20;
    private static final long START_MILLIS = 1_790_000_000_000L;

    /** The contexts of the cluster that was created last. The tests of one JVM run one at a time. */
    private static volatile CallContextFactory latestContexts = TestAccess.withoutPools();

    public final AtomicLong clockMillis = new AtomicLong(START_MILLIS);
    public final AtomicLong nanoClock = new AtomicLong();
    /** Since this node heard of the owners; -1: it never did. */
    public final AtomicLong ageMillis = new AtomicLong();

    public final List<String> notReady = new CopyOnWriteArrayList<>();
    /** Segments whose copies here are known to be wrong. */
    public final Set<Integer> suspect = ConcurrentHashMap.newKeySet();

    public final List<String> warnings = new CopyOnWriteArrayList<>();
    public final TestAccess access = new TestAccess();
    public final Meters meters = new Meters(MetricNames.base());
    public final InMemoryNodeStore store = new InMemoryNodeStore(new NexusIndexRule());
    public final LocalRouter router;
    public final LocalDirectory directory;
    public final ScanningLookups lookups;
    public final StorePoolDirectory catalogueDirectory;
    public final CatalogueServices catalogue;
    public final AllocationService allocations;
    public final PoolService pools;
    /** Has no stored history, because nothing samples this cluster. */
    public final UsageQueryService usage;

    public final CallContextFactory contexts;
    public final PoolShrinking shrinking;
    public final LookupService lookupService;
    public final ClusterService cluster;
    public final MembershipService membership;
    /** False: as before the node is in a cluster. */
    public final AtomicBoolean joined = new AtomicBoolean(true);

    public final Keyspace keyspace;
    public final AllocationQueryService queries;
    public final BngReleaseService gateways;
    public final SyncService sync;
    public final BngQueryService bngs;
    public final RadiusCounters radiusCounters;
    public final RadiusReportService radiusReports;
    /** Not started: a test calls {@link BngMonitor#check}. */
    public final BngMonitor bngMonitor;

    public final EventQueryService events;

    public final Watches watches;
    public final AlertService alerts;

    public final Verifications verifications;

    public final RecordService records;

    public final InMemoryRecordDisk recordDisk = new InMemoryRecordDisk();
    public final Records replica;

    public final SearchIndex searchIndex;

    public final SearchService search;

    private final AuditEndpoint audits = new AuditEndpoint();
    private final ExecutorService threads = Executors.newFixedThreadPool(2, task -> {
        Thread thread = new Thread(task, "local-router");
        thread.setDaemon(true);
        return thread;
    });

    public LocalCluster() {
        router = new LocalRouter(store, SEGMENTS, clockMillis::get, threads);
        directory = new LocalDirectory(store, SEGMENTS);
        router.listen(directory::learn);
        lookups = new ScanningLookups(store, directory, router, SEGMENTS);
        CommandIds ids = new CommandIds();
        catalogueDirectory = new StorePoolDirectory(store, SEGMENTS);
        catalogueDirectory.useClock(() -> Instant.ofEpochMilli(clockMillis.get()));
        catalogueDirectory.start();
        directory.takeStaticsFrom(catalogueDirectory);
        router.steps(catalogueDirectory::onStep);
        PoolResolver poolResolver =
                new PoolResolver(directory, catalogueDirectory.catalogueDirectory(), router, ids, nanoClock::get);
        contexts = CallContextFactories.of(directory, poolResolver, ids, access::credentials);
        latestContexts = contexts;
        ReplicaFreshness ages = new ReplicaFreshness(
                store, new SteadyCluster(NODE, plan(), ageMillis::get), new Groups(), lookups, Map.of());
        bngs = new BngQueryService(ages, router::featureLevel, () -> Instant.ofEpochMilli(clockMillis.get()), threads);
        InstantSource leaseClock = () -> Instant.ofEpochMilli(clockMillis.get());
        radiusCounters = new RadiusCounters(leaseClock, () -> TimeUnit.MILLISECONDS.toNanos(clockMillis.get()));
        radiusReports = new RadiusReportService(
                new CounterCollector(radiusCounters, NODE, () -> plan().nodes(), id -> null, threads),
                bngs,
                store,
                DropCause.adviceByLabel(),
                leaseClock,
                threads);
        bngMonitor = new BngMonitor(bngs, directory, meters, () -> true);
        alerts = new AlertService(
                new AlertService.Sources(
                        catalogueDirectory.catalogueDirectory(),
                        new QuorumAlerts(new SteadyCluster(NODE, plan()), List::of),
                        new CollisionAlerts(store, directory, meters, () -> 0),
                        new HeldGatewayAlerts(store),
                        new OldShareRooms(store, directory, () -> 0),
                        new OverdueLeases(store, directory, () -> 0),
                        new CurrentConflicts(
                                new CounterCollector(radiusCounters, NODE, () -> plan().nodes(), id -> null, threads),
                                store,
                                directory,
                                leaseClock,
                                () -> TimeUnit.MILLISECONDS.toNanos(clockMillis.get()),
                                threads)::survey,
                        new UpstreamSurvey(NODE, Map::of),
                        bngMonitor,
                        new BackupMonitor(store, router, leaseClock, () -> false),
                        new CredentialExpiry(access::credentials, leaseClock),
                        new NodeAlerts(new SteadyCluster(NODE, plan()), List::of, () -> false)),
                leaseClock,
                threads);
        allocations = new AllocationService(
                new PoolGroupReader(store, threads), router, lookups, meters, bngMonitor::silentLeases);
        pools = new PoolService(
                router,
                ages,
                new SingleReplicaPools(new SteadyCluster(NODE, plan()), ReplicationFactor.fixed(3)),
                lookups,
                new BlockService(router, ages, leaseClock, threads),
                leaseClock);
        usage = new UsageQueryService(
                new UsageFiles(Path.of("target", "no-usage-history")),
                ages,
                catalogueDirectory.catalogueDirectory(),
                leaseClock,
                threads);
        shrinking = new PoolShrinking(router);
        CatalogueDirectory groups = catalogueDirectory.catalogueDirectory();
        EventTable eventTable = new EventTable(directory, groups, leaseClock, leaseClock);
        Journal journal = new Journal(
                NODE,
                eventTable,
                new RefusalTable(allocations.refusals(), directory, groups, leaseClock),
                limits -> Scope.of(limits, directory, groups));
        events = new EventQueryService(
                new JournalCollector(journal, new SteadyCluster(NODE, plan()), id -> null, threads));
        PoolEvents poolEvents = new PoolEvents(eventTable, directory, segment -> 0, leaseClock);
        catalogueDirectory.onCrossing(poolEvents);
        radiusCounters.onConflict(poolEvents::conflict);
        allocations.reclaimConflicts().addListener(radiusCounters::refusedReclaim);
        radiusCounters.onRestart(poolEvents::restarted);
        allocations.lineLeases().statics().onMove(poolEvents::staticMoved);
        lookupService = new LookupService(lookups, NODE, meters);
        catalogue = new CatalogueServices(
                new PoolGroupService(catalogueDirectory.catalogueDirectory(), ages, router),
                new IspService(catalogueDirectory.catalogueDirectory(), ages, router),
                ages);
        cluster = new ClusterService(
                new ClusterService.Sources(
                        new SteadyCluster(NODE, plan()),
                        new Groups(),
                        store,
                        directory,
                        new Ready(),
                        new NoFeed(),
                        segment -> !suspect.contains(segment)),
                "1.2.3",
                nanoClock::get);
        membership = new MembershipService(
                new SteadyCluster(NODE, plan()),
                router,
                ReplicationFactor.fixed(3),
                () -> Instant.ofEpochMilli(clockMillis.get()),
                plan().nodes().get(0));
        RecordSettings settings = new RecordSettings(Duration.ofSeconds(5), Duration.ofMillis(500));
        RecordMetrics recordMetrics = new RecordMetrics(new Meters());
        replica = new Records(new Records.Setup(
                recordDisk, NODE, settings, recordMetrics, () -> Instant.ofEpochMilli(clockMillis.get()), failure -> {
                    throw new AssertionError(failure);
                }));
        new RecordSync(replica, new NoPeers(), () -> 0, recordMetrics, settings).start(true);
        records = new RecordService(replica, new SessionCounters(store), threads, joined::get);
        searchIndex = new SearchIndex(store, replica);
        search = new SearchService(searchIndex, ages, catalogueDirectory.catalogueDirectory(), replica, threads);
        lookupService.findConflictsWith(search::leasesInConflictWith);
        WatchHub changes = new WatchHub(SEGMENTS + 1, store, directory, 1 << 20);
        changes.forwardTo(searchIndex);
        changes.start();
        router.steps(step -> {
            catalogueDirectory.onStep(step);
            changes.onStep(step);
        });
        List<Subtree> recordSubtrees = RecordSubtrees.of(replica, new SessionCounters(store));
        watches = new Watches(
                new Watches.Sources(changes, new SteadyCluster(NODE, plan()), recordSubtrees), WATCHERS_MAX, meters);
        gateways = new BngReleaseService(router, ages, () -> Instant.ofEpochMilli(clockMillis.get()));
        sync = new SyncService(
                router, ages, allocations.reclaimConflicts(), () -> Instant.ofEpochMilli(clockMillis.get()));
        List<Subtree> subtrees = new ArrayList<>(List.of(
                new PoolsSubtree(store, directory),
                new AllocationsSubtree(store, directory, SEGMENTS),
                ClusterSubtrees.peers(cluster, InstantSource.fixed(Instant.EPOCH)),
                ClusterSubtrees.hashring(cluster)));
        subtrees.addAll(CatalogueSubtrees.of(catalogueDirectory.catalogueDirectory()));
        subtrees.addAll(recordSubtrees);
        keyspace = new Keyspace(subtrees, ages, threads);
        queries = new AllocationQueryService(
                ages, catalogueDirectory.catalogueDirectory(), () -> Instant.ofEpochMilli(clockMillis.get()), threads);
        audits.open(audit());
        verifications = new Verifications(audits);
        for (int segment = 1; segment <= SEGMENTS; segment++) {
            store.segment(segment).commit(Position.start(segment, 1, 1).atLog(1, 0, 0), List.of());
        }
        watches.start(segment -> true);
        router.submit(0, 1, new Command.FoundCluster(plan()), deadlineNanos()).join();
        router.drainSubmitted();
    }

    private ClusterAudit audit() {
        Auditor auditor = new Auditor(new Auditor.Dependencies(
                store,
                new NexusIndexRule(),
                (segment, instance, unit) -> null,
                (segment, because) -> false,
                segment -> {},
                new AuditMetrics(new Meters())));
        FeedHub hub = new FeedHub(SEGMENTS + 1, store, new FeedMetrics(new Meters()));
        return new ClusterAudit(
                new ClusterAudit.Dependencies(auditor, store, hub, new SteadyCluster(NODE, plan()), new NoPeers()));
    }

    /** Returns the context of an unlimited call to the cluster that was created last. */
    public static CallContext deadline() {
        return latestContexts.create(Scope.ALL, deadlineNanos());
    }

    public static long deadlineNanos() {
        return System.nanoTime() + 10_000_000_000L;
    }

    public static ClusterPlan plan() {
        return new ClusterPlan(
                1,
                "0b51f0a4-0000-4000-8000-00000000000c",
                List.of(new NodeEntry(NODE, "nexus-0", "h:9002", "h:9003", "h:9000", "h:9001")),
                SEGMENTS,
                42,
                1,
                150,
                Collections.nCopies(SEGMENTS + 1, List.of(NODE)));
    }

    /** Moves the time of the state, and ends the leases that are over. */
    public void passSeconds(long seconds) {
        clockMillis.addAndGet(seconds * 1_000);
        router.expire();
    }

    public AccessControl accessControl() {
        return access.control(catalogueDirectory, contexts, meters);
    }

    @Override
    public void close() {
        bngMonitor.close();
        audits.close();
        replica.close();
        watches.close();
        threads.shutdownNow();
    }

    private final class Groups implements RaftGroupView {
        @Override
        public GroupState group(int segment) {
            boolean leads = router.hasLeader(segment);
            return new GroupState(
                    segment, true, leads, 1, leads ? NODE : null, List.of(NODE), RaftGroupView.Condition.LIVE);
        }

        @Override
        public String leader(int segment) {
            return router.hasLeader(segment) ? NODE : null;
        }
    }

    private final class Ready implements Readiness {
        @Override
        public boolean forwardsRadius() {
            return notReady.isEmpty();
        }

        @Override
        public boolean servesLookups() {
            return true;
        }

        @Override
        public boolean ready() {
            return notReady.isEmpty();
        }

        @Override
        public List<String> reasons() {
            return List.copyOf(notReady);
        }

        @Override
        public List<Warning> warnings() {
            return warnings.stream().map(Warning.Kind.CLOCK_OFFSET::of).toList();
        }
    }

    private static final class NoFeed implements ReplicaStates {
        @Override
        public @Nullable FollowState state(int segment) {
            return null;
        }

        @Override
        public long lag(int segment) {
            return 0;
        }
    }

    /** All segments, the meta group first. */
    public static IntStream segments() {
        return IntStream.rangeClosed(0, SEGMENTS);
    }
}
