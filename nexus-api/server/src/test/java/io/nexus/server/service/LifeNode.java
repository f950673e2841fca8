package io.nexus.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.SteadyCluster;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
import io.nexus.crdt.StepCodec;
import io.nexus.server.admin.backup.PoolRestorer;
import io.nexus.server.service.LifeTruth.Has;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactories;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.server.service.lookup.Lookups;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.BlockService;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.pool.PoolShrinking;
import io.nexus.server.service.pool.SingleReplicaPools;
import io.nexus.server.service.read.LookupQuery;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.server.service.read.StoreReader;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A node with copies of all segments, each as far behind as it likes, and the services over them. */
final class LifeNode {
    final AllocationService allocations;
    private final CallContextFactory contexts;
    final PoolService pools;
    final PoolShrinking shrinking;
    final PoolRestorer restoring;
    final StoreReader reader;
    private final Set<Integer> segments;
    private final InMemoryNodeStore store = new InMemoryNodeStore(new NexusIndexRule());
    private final StorePoolDirectory directory;
    private final List<Deque<byte[]>> unheard = new ArrayList<>();

    LifeNode(
            ClusterPlan plan,
            CommandRouter router,
            UnaryOperator<PoolDirectory> around,
            LongSupplier nanoClock,
            Lookups lookups) {
        int segments = plan.segmentCount();
        this.segments = new HashSet<>(IntStream.rangeClosed(1, segments).boxed().toList());
        for (int segment = 0; segment <= segments; segment++) {
            unheard.add(new ArrayDeque<>());
        }
        directory = new StorePoolDirectory(store, segments);
        directory.start();
        PoolDirectory seen = around.apply(directory);
        reader = new StoreReader(store, seen);
        CommandIds ids = new CommandIds();
        PoolResolver poolResolver = new PoolResolver(seen, directory.catalogueDirectory(), router, ids, nanoClock);
        contexts = CallContextFactories.of(seen, poolResolver, ids);
        allocations = new AllocationService(
                new PoolGroupReader(store, Runnable::run),
                router,
                new NoLookups(),
                new Meters(MetricNames.base()),
                poolId -> 0);
        SteadyCluster cluster = new SteadyCluster("n", plan);
        SingleReplicaPools lone = new SingleReplicaPools(cluster, ReplicationFactor.fixed(3));
        ReplicaFreshness ages = new ReplicaFreshness(store, cluster, new NobodyKnown(), lookups, Map.of());
        pools = new PoolService(
                router,
                ages,
                lone,
                lookups,
                new BlockService(router, ages, InstantSource.system(), Runnable::run),
                InstantSource.system());
        shrinking = new PoolShrinking(router);
        restoring = new PoolRestorer(router, lone, () -> "c");
    }

    /** Returns the context of an unlimited call. */
    /** The simulated operator forces every change, because the simulation is meant to stop logins too. */
    CallContext context() {
        return contexts.create(Scope.ALL, Long.MAX_VALUE).withForce(true);
    }

    private static final class NobodyKnown implements RaftGroupView {
        @Override
        public GroupState group(int segment) {
            return new GroupState(segment, false, false, 0, null, List.of(), Condition.UNHOSTED);
        }

        @Override
        public String leader(int segment) {
            return null;
        }
    }

    /* --------------- the feed --------------- */

    void hear(Step step) {
        unheard.get(step.stream()).add(StepCodec.encode(step));
    }

    /** Applies the next step of the stream, if one has come. */
    boolean apply(int segment) {
        byte[] next = unheard.get(segment).poll();
        if (next != null) {
            Step step = StepCodec.decode(next);
            store.segment(segment).commitStep(step);
            directory.onStep(step);
        }
        return next != null;
    }

    /** Falls so far behind that it gets all rows at once. */
    void install(SegmentStore from) {
        int segment = from.segment();
        try (var rows = from.snapshot();
                var install = store.segment(segment).install()) {
            if (rows != null) {
                rows.scan(new byte[0], install::put);
                install.finish(rows.position());
                unheard.get(segment).clear();
                directory.onInstalled(segment);
            }
        }
    }

    private long seq(int segment) {
        Position position = store.segment(segment).position();
        return position == null ? 0 : position.seq();
    }

    /* --------------- what it answers --------------- */

    /** Whatever it knows of pools: it tells exactly what was so at the positions that it names. */
    void check(LifeTruth truth, Collection<String> subscribers, Collection<Prefix> addresses) {
        Set<Has> then = new HashSet<>();
        segments.forEach(segment -> then.addAll(truth.at(segment, seq(segment))));
        for (String subscriber : subscribers) {
            assertThat(found(LookupQuery.bySubscriber(subscriber, null), segments))
                    .as("what %s has", subscriber)
                    .containsExactlyInAnyOrderElementsOf(then.stream()
                            .filter(has -> has.subscriber().equals(subscriber))
                            .toList());
        }
        for (Prefix address : addresses) {
            assertThat(then).as("who has %s", address).containsAll(found(byAddress(address), segments));
        }
    }

    static LookupQuery byAddress(Prefix address) {
        return LookupQuery.byAddress("default", address);
    }

    List<Has> found(LookupQuery inquiry, Set<Integer> in) {
        Map<Integer, List<Allocation>> found = reader.read(inquiry, in);
        return found.values().stream().flatMap(List::stream).map(Has::of).toList();
    }

    /** For a backup: rows of one segment as this node has them. */
    SegmentStore copy(int segment) {
        return Objects.requireNonNull(store.segment(segment));
    }
}
