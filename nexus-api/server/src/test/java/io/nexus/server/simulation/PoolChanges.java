package io.nexus.server.simulation;

import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Requests;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Has the {@link Operator} grow a pool, add a pool, and add and remove exclusions. The pools begin with three or four addresses and end with
 * about ten, so subscribers soon use the gained ones. If the run loses writes, most changes fall into the lost period.
 */
final class PoolChanges implements ApiObserver {
    /**
     * The pools of one address family.
     *
     * @param initial the first of these grows, and the second has the exclusions
     * @param exclusions the second pool begins with the first of these
     */
    record Layout(List<String> initial, String grown, List<String> exclusions, String added) {
        static final Layout IPV4 = new Layout(
                List.of("10.0.0.0/30", "10.0.1.0/29"),
                "10.0.0.0/29",
                List.of("10.0.1.4-10.0.1.6", "10.0.1.2-10.0.1.4"),
                "10.0.2.1-10.0.2.2");
        static final Layout IPV6 = new Layout(
                List.of("2001:db8::/55", "2001:db8:1::/54"),
                "2001:db8::/54",
                List.of("2001:db8:1:200::/55", "2001:db8:1::/55"),
                "2001:db8:2::/55");
    }

    private final Run run;
    private final SimulatedCluster cluster;
    private final RandomStream random;
    private final Operator operator;
    private final ApiTopology topology;
    private final SyncProgress progress;
    private final PoolSettings settings;
    private final Layout layout;
    private final PoolEntry growing;
    private final PoolEntry excluding;
    private final String addedId;
    private final boolean joinsGroup;
    private final List<Runnable> inLostPeriod = new ArrayList<>();
    private boolean hasCreated;
    private boolean isLost;
    private long repairedMillis;

    PoolChanges(
            Run run,
            SimulatedCluster cluster,
            Operator operator,
            ApiTopology topology,
            SyncProgress progress,
            PoolSettings settings) {
        this.run = run;
        this.cluster = cluster;
        this.operator = operator;
        this.topology = topology;
        this.progress = progress;
        this.settings = settings;
        random = run.random("pool changes");
        layout = topology.source.isIpv4() ? Layout.IPV4 : Layout.IPV6;
        growing = cluster.pool(operator.members().get(0));
        excluding = cluster.pool(operator.members().get(1));
        addedId = "added-" + random.between(0, 99); // the id decides the segment
        joinsGroup = random.chance(0.6);
    }

    /** Returns the ids that a key has to name so that it reaches all pools of the source. */
    List<String> targets() {
        return joinsGroup ? List.of(topology.source.id) : List.of(topology.source.id, addedId);
    }

    void plan() {
        exclude(layout.exclusions.subList(0, 1));
        plan(this::grow);
        plan(this::addPool);
        plan(this::removeExclusions);
        if (random.chance(0.5)) {
            plan(() -> {
                run.trace().reached(SyncScenario.EXCLUSION_ADDED);
                exclude(layout.exclusions.subList(1, 2));
            });
            plan(this::removeExclusions);
        }
    }

    private void plan(Runnable change) {
        if (run.model().hasDisasters() && random.chance(0.7)) {
            inLostPeriod.add(change);
        } else {
            operator.after(random.between(1_000, 400_000), change);
        }
    }

    private void grow() {
        update(growing, "cidr", layout.grown, List.of());
    }

    void removeExclusions() {
        exclude(List.of());
    }

    private void exclude(List<String> exclusions) {
        update(excluding, "exclusions", "", exclusions);
    }

    private void update(PoolEntry pool, String field, String cidr, List<String> exclusions) {
        String id = pool.spec().id();
        Requests.PoolChange change = new Requests.PoolChange(
                NewPools.of(id, cidr, 0, "", exclusions, List.of(), "", 0, Map.of()), Set.of(field), false, null);
        operator.change(id + " gets the " + field + " " + (cidr.isEmpty() ? exclusions : cidr), node -> {
            if (repairedMillis != 0 && !cidr.isEmpty()) {
                run.trace()
                        .reached(
                                haveTablesArrived()
                                        ? SyncScenario.GROWTH_AFTER_TABLES
                                        : SyncScenario.GROWTH_BEFORE_TABLES);
            }
            return node.pools.update(change, Idempotency.NONE, node.context());
        });
    }

    private void addPool() {
        PoolSpec pool = new PoolSettings(settings.terms(), false)
                .pool(addedId, layout.added, topology.source.isIpv4() ? 0 : 56, (int)
                        growing.spec().defaultTtlSeconds());
        boolean[] needsLearn = {false};
        operator.change("creates " + addedId, node -> {
            hasCreated = true;
            if (isLost && cluster.pool(addedId) == null) {
                needsLearn[0] = !haveTablesArrived();
                run.trace()
                        .reached(
                                needsLearn[0]
                                        ? SyncScenario.POOL_CREATED_AGAIN_WITH_LEARN
                                        : SyncScenario.POOL_CREATED_AGAIN_WITHOUT_LEARN);
                topology.observers.forEach(observer -> observer.createdAgain(addedId));
            }
            return node.pools.create(pool, "", Idempotency.NONE, node.context());
        });
        operator.change(
                "runs `pool learn` if need be",
                node -> needsLearn[0] ? learn(node) : CompletableFuture.completedFuture(true));
        operator.then("admits clients to " + addedId, () -> {
            topology.observers.forEach(observer -> observer.admitted(addedId, needsLearn[0]));
            topology.source.furtherPool = joinsGroup ? null : addedId;
        });
        run.trace().reached(joinsGroup ? SyncScenario.NEW_POOL_IN_GROUP : SyncScenario.NEW_POOL_IN_ISP);
        if (joinsGroup) {
            operator.setInGroup(addedId, true);
        } else {
            operator.setInIsp(addedId, true);
        }
    }

    private CompletableFuture<?> learn(SimulatedNode node) {
        RepairPoolRequest request = RepairPoolRequest.newBuilder()
                .setPoolId(addedId)
                .setAction("learn")
                .build();
        return node.pools.repairs().repair(request, Idempotency.NONE, node.context());
    }

    /** True if every node has two tables of each BNG since the restore. One would do, except that it may be wrong. */
    private boolean haveTablesArrived() {
        long replicatedMillis = run.loop().now() - run.faults().lagMillisMax();
        return topology.bngsOf(topology.source).stream()
                .allMatch(bng -> progress.countTables(bng, repairedMillis, replicatedMillis) >= 2);
    }

    @Override
    public void backedUp() {
        inLostPeriod.forEach(change -> operator.after(random.between(1, 30_000), change));
    }

    /** Until the operator knows whether the added pool has survived, no BNG may name it. */
    @Override
    public void clusterFailed() {
        String further = topology.source.furtherPool;
        topology.source.furtherPool = null;
        if (further != null) {
            operator.then("admits clients to " + further, () -> topology.source.furtherPool = further);
        }
    }

    @Override
    public void catalogueRestored() {
        isLost = hasCreated && cluster.pool(addedId) == null;
    }

    @Override
    public void repaired() {
        repairedMillis = run.loop().now();
    }
}
