package io.nexus.api.simulation;

import io.nexus.api.access.AccessControl;
import io.nexus.api.access.TestAccess;
import io.nexus.api.cluster.SteadyCluster;
import io.nexus.api.cluster.ring.ReplicationFactor;
import io.nexus.api.local.LocalCluster;
import io.nexus.api.local.LocalDirectory;
import io.nexus.api.local.LocalRouter;
import io.nexus.api.local.ScanningLookups;
import io.nexus.api.metrics.Meters;
import io.nexus.api.metrics.MetricNames;
import io.nexus.api.raft.Author;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.raft.RaftGroupView.Condition;
import io.nexus.api.raft.RaftGroupView.GroupState;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.access.CallContextFactories;
import io.nexus.api.service.access.CallContextFactory;
import io.nexus.api.service.access.Scope;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.allocation.BngReleaseService;
import io.nexus.api.service.bng.BngQueryService;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.directory.StorePoolDirectory;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.lookup.Lookups;
import io.nexus.api.service.lookup.PoolGroupReader;
import io.nexus.api.service.pool.BlockService;
import io.nexus.api.service.pool.CatalogueServices;
import io.nexus.api.service.pool.IspService;
import io.nexus.api.service.pool.PoolGroupService;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.service.pool.SingleReplicaPools;
import io.nexus.api.service.radius.DroppedReports;
import io.nexus.api.service.read.ReplicaFreshness;
import io.nexus.api.service.record.RecordService;
import io.nexus.api.service.sync.ListingService;
import io.nexus.api.service.sync.SyncService;
import io.nexus.crdt.Step;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/** One Nexus node: its own instances of the real services, over its own replica of the leaders' rows. */
final class SimulatedNode {
    final AllocationService allocations;
    final LookupService lookups;
    final PoolService pools;
    final CatalogueServices catalogue;
    final BngReleaseService gateways;
    final SyncService sync;
    final ListingService listings;
    final RecordService records;
    final AccessControl access;
    final InstantSource clock;
    final DroppedReports dropped;
    final ScriptedRouter router;

    /** The replica applies the steps of these segments only in {@link #catchUp}. */
    final Set<Integer> stalledSegments = new HashSet<>();

    private final Run run;
    private final InMemoryNodeStore replica = SimulatedCluster.emptyStore();
    private final StorePoolDirectory directory = new StorePoolDirectory(replica, LocalCluster.SEGMENTS);
    private final Map<Integer, Queue<Step>> unapplied = new HashMap<>();
    private final List<Step> missed = new ArrayList<>();
    private final CommandIds ids;
    private final LongSupplier nanoClock;
    private CallContextFactory contexts;
    private long cutOffMillis = Long.MAX_VALUE;

    SimulatedNode(
            Run run,
            int number,
            LocalRouter leaders,
            LocalDirectory allPools,
            Lookups atLeaders,
            RecordService records,
            Outages outages,
            InstantSource clock) {
        this.clock = clock;
        this.run = run;
        this.records = records;
        IntPredicate isUnreachable = segment -> {
            Packet cause = run.loop().cause();
            boolean fails = isCutOff() || outages.stops(segment, cause);
            if (fails && cause != null) {
                cause.noteFault();
            }
            return fails;
        };
        router = new ScriptedRouter(run.loop(), new FaultyRouter(run, leaders, isUnreachable));
        Meters meters = new Meters(MetricNames.base());
        directory.start();
        Lookups lagging = new LaggingLookups(
                run,
                new ScanningLookups(replica, allPools, leaders, LocalCluster.SEGMENTS),
                atLeaders,
                isUnreachable,
                this::catchUp);
        nanoClock = () -> TimeUnit.MILLISECONDS.toNanos(run.loop().now());
        dropped = new DroppedReports(nanoClock);
        SteadyCluster view = new SteadyCluster(
                LocalCluster.NODE,
                LocalCluster.plan(),
                () -> Math.max(0, run.loop().now() - cutOffMillis));
        ids = new CommandIds((number + 1L) << 48);
        contexts = newContexts();
        access = new TestAccess().control(directory, contexts, meters);
        ReplicaFreshness ages = new ReplicaFreshness(replica, view, new RemoteLeaders(), lagging, Map.of());
        allocations = new AllocationService(
                new PoolGroupReader(replica, Runnable::run), router, lagging, meters, poolId -> 0);
        lookups = new LookupService(lagging, LocalCluster.NODE, new Meters());
        pools = new PoolService(
                router,
                ages,
                new SingleReplicaPools(view, ReplicationFactor.fixed(3)),
                lagging,
                new BlockService(router, ages, InstantSource.system(), Runnable::run),
                InstantSource.system());
        catalogue = new CatalogueServices(
                new PoolGroupService(directory.catalogueDirectory(), ages, router),
                new IspService(directory.catalogueDirectory(), ages, router),
                ages);
        gateways = new BngReleaseService(router, ages, InstantSource.system());
        sync = new SyncService(router, ages, allocations.reclaimConflicts(), clock);
        listings = new ListingService(router, sync, new BngQueryService(ages, clock, Runnable::run));
    }

    private CallContextFactory newContexts() {
        return CallContextFactories.of(
                directory, new PoolResolver(directory, directory.catalogueDirectory(), router, ids, nanoClock), ids);
    }

    /** Forgets what the node has cached about the pools, as a restart does. */
    void clearCaches() {
        contexts = newContexts();
    }

    /** Returns the context of a call whose credential has these limits. */
    CallContext context(Credential.Limits key) {
        return contexts.create(Scope.of(key, directory, directory.catalogueDirectory()), LocalCluster.deadlineNanos());
    }

    /** Returns the context of an unlimited call. */
    CallContext context() {
        return contexts.create(Scope.ALL, LocalCluster.deadlineNanos());
    }

    CallContext contextWithBngRole(Scope scope) {
        return contexts.create(scope, Author.NONE, /* hasBngRole= */ true, LocalCluster.deadlineNanos());
    }

    /** A partition separates the node from the majority. The BNGs still reach it. */
    void cutOff() {
        cutOffMillis = run.loop().now();
    }

    void reconnect() {
        cutOffMillis = Long.MAX_VALUE;
        missed.forEach(this::apply);
        missed.clear();
    }

    void catchUp(Set<Integer> segments) {
        if (!isCutOff()) {
            missed.stream().filter(step -> segments.contains(step.stream())).forEach(this::apply);
            missed.removeIf(step -> segments.contains(step.stream()));
        }
    }

    boolean isCutOff() {
        return cutOffMillis != Long.MAX_VALUE;
    }

    /** The replica has every step from before this time. */
    long replicatedUntilMillis() {
        return Math.min(cutOffMillis, run.loop().now()) - run.faults().lagMillisMax();
    }

    boolean isBehind() {
        return unapplied.values().stream().anyMatch(steps -> !steps.isEmpty());
    }

    /** Applies a leader's step to the replica after the run's lag. The steps of one segment stay in order. */
    void replicate(Step step) {
        if (isCutOff() || stalledSegments.contains(step.stream())) {
            missed.add(step);
            return;
        }
        Queue<Step> steps = unapplied.computeIfAbsent(step.stream(), segment -> new ArrayDeque<>());
        steps.add(step);
        run.loop().after(run.clusterRandom().between(0, run.faults().lagMillisMax()), () -> apply(steps.remove()));
    }

    void install(SegmentImage image) {
        image.installInto(replica);
        directory.onInstalled(image.position().stream());
    }

    private void apply(Step next) {
        replica.segment(next.stream()).commitStep(next);
        directory.onStep(next);
    }

    private static final class RemoteLeaders implements RaftGroupView {
        @Override
        public GroupState group(int segment) {
            return new GroupState(
                    segment, true, false, 1, LocalCluster.NODE, List.of(LocalCluster.NODE), Condition.LIVE);
        }

        @Override
        public String leader(int segment) {
            return LocalCluster.NODE;
        }
    }
}
