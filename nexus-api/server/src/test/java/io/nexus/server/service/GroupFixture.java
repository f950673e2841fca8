package io.nexus.server.service;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
import io.nexus.server.local.LocalRouter;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactories;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.statemachine.command.CatalogueCommand.CreateGroup;
import io.nexus.statemachine.command.CatalogueCommand.UpdateGroup;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Pools, groups and the service over real engines in one thread; this node may be behind what was decided. */
public final class GroupFixture {
    static final int SEGMENTS = 6;
    private static final long START_MILLIS = 1_790_000_000_000L;

    public final AtomicLong clockMillis = new AtomicLong(START_MILLIS);
    public final InMemoryNodeStore store = new InMemoryNodeStore(new NexusIndexRule());
    public final LocalRouter log = new LocalRouter(store, SEGMENTS, clockMillis::get, Runnable::run);
    public final StorePoolDirectory directory = new StorePoolDirectory(store, SEGMENTS);
    public final AllocationService allocations;
    private final CallContextFactory contexts;
    private final Deque<Step> unheard = new ArrayDeque<>();
    private final Set<String> confirmed = new HashSet<>();
    private final List<String> wrong = new ArrayList<>();
    private long lastId = 1L << 40;
    private int lag;

    /** @param around makes of the log what the service calls */
    public GroupFixture(Function<CommandRouter, CommandRouter> around) {
        for (int segment = 1; segment <= SEGMENTS; segment++) {
            store.segment(segment).commit(Position.start(segment, 1, 1).atLog(1, 0, 0), List.of());
        }
        directory.start();
        log.steps(step -> {
            unheard.add(step);
            hear(lag);
        });
        List<String> replicaSets = List.of("n");
        decide(
                0,
                new Command.FoundCluster(new ClusterPlan(
                        1,
                        "c",
                        List.of(new NodeEntry("n", "n", "h:2", "h:3", "h:0", "h:1")),
                        SEGMENTS,
                        42,
                        1,
                        150,
                        Collections.nCopies(SEGMENTS + 1, replicaSets))));
        CommandRouter router = around.apply(log);
        CommandIds ids = new CommandIds();
        PoolResolver poolResolver =
                new PoolResolver(directory, directory.catalogueDirectory(), router, ids, System::nanoTime);
        contexts = CallContextFactories.of(directory, poolResolver, ids);
        allocations = new AllocationService(
                new PoolGroupReader(store, Runnable::run),
                router,
                new NoLookups(),
                new Meters(MetricNames.base()),
                poolId -> 0);
    }

    /** Returns the context of an unlimited call. */
    public CallContext context() {
        return contexts.create(Scope.ALL, 0);
    }

    /** Returns the context of a call with an unlimited credential of this role. */
    public CallContext context(Role role) {
        return contexts.create(Scope.ALL, Author.NONE, role, 0);
    }

    /** Notes what is confirmed now. */
    void look() {
        for (Allocation allocation : allocated()) {
            if (!allocation.stage().isOffer()) {
                confirmed.add(name(allocation));
            }
        }
    }

    /** Somebody was told that he has it: it was confirmed at some time. */
    void told(Allocation allocation) {
        look();
        if (!confirmed.contains(name(allocation))) {
            wrong.add(name(allocation) + " was answered and never confirmed");
        }
    }

    List<String> wrong() {
        return wrong;
    }

    private static String name(Allocation allocation) {
        return allocation.holder().subscriber() + " " + allocation.prefix() + " " + allocation.generation();
    }

    /** The directory hears of steps so many later. */
    void lag(int steps) {
        lag = steps;
        hear(steps);
    }

    private void hear(int later) {
        while (unheard.size() > later) {
            directory.onStep(unheard.removeFirst());
        }
    }

    public Outcome decide(int segment, Command command) {
        return log.submit(segment, lastId++, command, Long.MAX_VALUE).join().outcome();
    }

    /** A pool of its segment; the id decides which that is. */
    public PoolEntry pool(String id, String cidr, PoolTerms terms) {
        PoolSpec spec = new PoolSpecBuilder(
                        id, "default", AddressText.parsePrefix(cidr).get(), 32, null, List.of(), List.of(), 0, Map.of())
                .terms(terms)
                .build();
        PoolEntry pool =
                Objects.requireNonNull(((Outcome.Accepted) decide(0, new Command.CreatePool(spec, List.of()))).pool());
        decide(pool.segment(), new Command.OpenPool(pool));
        return pool;
    }

    public GroupEntry group(String id, String... pools) {
        return ((Outcome.GroupAccepted) decide(0, new CreateGroup(id, List.of(pools)))).group();
    }

    GroupEntry update(GroupEntry group, List<String> pools) {
        return ((Outcome.GroupAccepted) decide(0, new UpdateGroup(group.instance(), -1, pools))).group();
    }

    /** What is allocated in the pools, offers too. */
    List<Allocation> allocated() {
        List<Allocation> found = new ArrayList<>();
        for (int segment = 1; segment <= SEGMENTS; segment++) {
            store.segment(segment).scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
                if (UnitRow.isAllocation(value)) {
                    PoolEntry pool = Objects.requireNonNull(directory.byInstance(RowKeys.instance(key)));
                    found.add(AllocationRow.decode(value).toAllocation(pool, RowKeys.unit(key)));
                }
            });
        }
        return found;
    }

    public static AllocateRequest ask(String subscriber, String pool) {
        return AllocationRequests.allocate(subscriber, pool).build();
    }

    public static ReleaseRequest release(String subscriber, String pool, String requestId) {
        return AllocationRequests.release(subscriber, pool)
                .setRequestId(requestId)
                .build();
    }
}
