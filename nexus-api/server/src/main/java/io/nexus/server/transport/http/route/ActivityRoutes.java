package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.metrics.LatencyTimeline;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.Timeline;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.pool.PoolService;

/**
 * Serves {@code GET /api/v1/activity}: allocation rates and latencies of the last 15 minutes, for the status page's
 * charts. The data comes from this node's memory and needs no quorum.
 */
public final class ActivityRoutes {
    private static final int POOLS_MAX = 1_000;

    private final PoolService pools;
    private final Meters meters;

    public ActivityRoutes(PoolService pools, Meters meters) {
        this.pools = pools;
        this.meters = meters;
    }

    public void register(Routes routes) {
        routes.get("/api/v1/activity", exchange -> exchange.json(200, activity(exchange.context())));
    }

    /** The time series count the requests of all pools, so they are empty for a limited caller. */
    private ObjectNode activity(CallContext context) {
        Scope scope = context.scope();
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("slot_seconds", Timeline.SLOT_SECONDS);
        ArrayNode allocationRates = json.putArray("begun_per_second");

        ArrayNode responseRates = json.putArray("answered_per_second");
        ArrayNode p50 = json.putArray("answer_p50_ms");
        ArrayNode p99 = json.putArray("answer_p99_ms");
        if (scope.isUnlimited()) {
            for (double perSecond : pools.allocationsPerSecond(context)) {
                allocationRates.add(perSecond);
            }
            for (LatencyTimeline.Slot slot : meters.allocateLatency().slots()) {
                responseRates.add(slot.perSecond());
                p50.add(slot.p50Millis());
                p99.add(slot.p99Millis());
            }
        }
        ArrayNode busiestPools = json.putArray("pools");
        pools.busiest(Integer.MAX_VALUE, context).stream()
                .filter(pool -> scope.allowsTarget(pool.id()))
                .limit(POOLS_MAX)
                .forEach(pool -> busiestPools
                        .addObject()
                        .put("id", pool.id())
                        .put("begun_per_second", Math.rint(pool.perSecond() * 1_000) / 1_000));
        return json;
    }
}
