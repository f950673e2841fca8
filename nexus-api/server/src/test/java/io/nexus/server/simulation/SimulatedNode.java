package io.nexus.server.simulation;

import io.nexus.cluster.membership.SteadyCluster;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.RaftGroupView.Condition;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.crdt.Step;
import io.nexus.server.access.AccessControl;
import io.nexus.server.access.TestAccess;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.local.LocalDirectory;
import io.nexus.server.local.LocalRouter;
import io.nexus.server.local.ScanningLookups;
import io.nexus.server.radius.DroppedReports;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactories;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.allocation.BngReleaseService;
import io.nexus.server.service.bng.BngQueryService;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.lookup.Lookups;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.BlockService;
import io.nexus.server.service.pool.CatalogueServices;
import io.nexus.server.service.pool.IspService;
import io.nexus.server.service.pool.PoolGroupService;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.pool.SingleReplicaPools;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.server.service.record.RecordService;
import io.nexus.server.service.sync.ListingService;
import io.nexus.server.service.sync.SyncService;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Role;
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
        listings =
                new ListingService(router, sync, new BngQueryService(ages, router::featureLevel, clock, Runnable::run));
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
    /** The simulated operator forces every change, because the simulation is meant to stop logins too. */
    CallContext context() {
        return contexts.create(Scope.ALL, LocalCluster.deadlineNanos()).withForce(true);
    }

    CallContext contextWithBngRole(Scope scope) {
        return contexts.create(scope, Author.NONE, Role.BNG, LocalCluster.deadlineNanos());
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
