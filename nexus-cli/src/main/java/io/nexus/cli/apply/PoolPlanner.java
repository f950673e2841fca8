package io.nexus.cli.apply;

import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Pool;
import io.nexus.cli.apply.Change.Action;
import io.nexus.cli.apply.Change.Difference;
import io.nexus.cli.apply.Change.Subject;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.pool.PoolSpecMapper;
import io.nexus.statemachine.model.PoolSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Plans the creation of pools, and passes the existing ones to {@link PoolUpdatePlanner}. */
final class PoolPlanner {
    private final Plan plan;
    private final DesiredConfig desired;
    private final RunningConfig running;
    private final boolean acceptsRisk;
    private final List<PoolSpec> shrinkingPools;
    /** A pool that is recovering from lost writes, or null if new pools need no care. */
    private final @Nullable String learningPoolId;

    PoolPlanner(Plan plan, DesiredConfig desired, RunningConfig running, boolean acceptsRisk) {
        this.plan = plan;
        this.desired = desired;
        this.running = running;
        this.acceptsRisk = acceptsRisk;
        this.shrinkingPools = running.pools.values().stream()
                .filter(pool -> pool.status().hasShrinking())
                .map(RunningPool::owned)
                .toList();
        this.learningPoolId = running.pools.values().stream()
                .filter(pool -> !acceptsRisk && pool.status().hasLearning())
                .map(pool -> pool.owned().id())
                .findFirst()
                .orElse(null);
    }

    void plan() {
        desired.pools.forEach((id, pool) -> {
            checkOverlapWithShrinkingPools(pool.value(), pool.source());
            if (running.pools.containsKey(id)) {
                new PoolUpdatePlanner(plan, desired, running, pool, acceptsRisk).plan();
            } else {
                planCreation(pool.value(), pool.source());
            }
        });
        plan.listMissing(ObjectKind.POOL, running.pools.keySet(), desired.pools.keySet());
    }

    private void planCreation(PoolSpec pool, Definition source) {
        Subject subject = Subject.of(ObjectKind.POOL, pool.id());
        CreatePoolRequest request = CreatePoolRequest.newBuilder()
                .setSpec(PoolSpecMapper.message(pool))
                .setNode(source.nodeName())
                .build();
        Map<String, Object> values = ConfigExport.statedValues(pool);
        if (!source.nodeName().isEmpty()) {
            values.put(Definition.NODE, source.nodeName());
        }
        plan.add(new Change(
                subject,
                Action.CREATE,
                Difference.between(Map.of(), values),
                source,
                client -> client.createPool(request).thenApply(Pool::getSpec)));
        checkNode(source);
        if (learningPoolId != null) {
            plan.stopAt(
                    subject,
                    source.position("id"),
                    "Pool " + learningPoolId
                            + " shows that the cluster may have lost writes, as after a restore. If this pool existed before,"
                            + " sessions may still use its addresses, so it must learn them before any login reaches it. If it has"
                            + " never been in use, repeat the command with --accept-risk. Otherwise:",
                    createCommand(request),
                    learnCommand(pool));
        }
    }

    private void checkNode(Definition source) {
        String node = source.nodeName();
        if (!node.isEmpty() && !running.hasNode(node)) {
            source.error(Definition.NODE, "the cluster has no node " + node + "; `nexus status` lists the nodes");
        }
    }

    private void checkOverlapWithShrinkingPools(PoolSpec pool, Definition source) {
        for (PoolSpec other : shrinkingPools) {
            if (!other.id().equals(pool.id())
                    && other.space().equals(pool.space())
                    && other.addresses().overlaps(pool.addresses())) {
                plan.stopAt(
                        Subject.of(ObjectKind.POOL, pool.id()),
                        source.position(pool.addressesField()),
                        "Pool " + other.id()
                                + " owns some of these addresses until its shrink has ended. To see what it waits for:",
                        Remedy.nexus("pool show").operand(other.id()));
            }
        }
    }

    /** Within one lease time, every client of the API has renewed its address or lost it. */
    static Remedy learnCommand(PoolSpec pool) {
        long seconds = pool.defaultTtlSeconds() == 0 ? TimeUnit.HOURS.toSeconds(1) : pool.defaultTtlSeconds();
        return Remedy.nexus("pool learn").operand(pool.id()).option("--wait", seconds);
    }

    /** Has the settings that cannot change later, and those that decide which addresses the pool gives out and for how long. */
    private static Remedy createCommand(CreatePoolRequest request) {
        io.nexus.api.v1.PoolSpec pool = request.getSpec();
        Remedy command = Remedy.nexus("pool create").operand(pool.getId()).space(pool.getSpace());
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("--cidr", pool.getCidr());
        options.put("--range", pool.getRange());
        options.put("--prefix-length", pool.getCidr().contains(":") ? pool.getPrefixLength() : 0);
        options.put("--gateway", pool.getGateway());
        options.put("--exclude", String.join(",", pool.getExclusionsList()));
        options.put("--on-request", String.join(",", pool.getOnRequestList()));
        options.put("--ttl", pool.getDefaultTtlSeconds());
        options.put("--replicas", pool.getReplicas());
        options.put("--node", request.getNode());
        options.values().removeIf(value -> value.toString().matches("0?"));
        options.forEach(command::option);
        command.option("--history", pool.getHistorySeconds());
        return pool.getAllAddresses() ? command.option("--all-addresses") : command;
    }
}
