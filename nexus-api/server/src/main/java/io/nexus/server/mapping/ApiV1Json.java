package io.nexus.server.mapping;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.v1.Learning;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.directory.PoolForecast;
import io.nexus.server.service.pool.PoolService.PoolView;
import io.nexus.server.service.pool.ShrinkLeaseTracker;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.BlockSummaryRow;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes allocations and pools in the JSON format of {@code /api/v1}, which BNGs read. {@code ip} is an address without
 * a prefix length, times are RFC 3339, and fields without a value are omitted.
 */
public final class ApiV1Json {
    private static final HexFormat MAC = HexFormat.ofDelimiter(":");
    private static final HexFormat DUID = HexFormat.of();
    /** The read-only fields of a pool. */
    public static final Set<String> READ_ONLY_POOL_FIELDS = Set.of(
            "bound_blocks",
            "outside_blocks",
            "blocks_paused_until",
            "instance",
            "segment",
            "node_id",
            "size",
            "allocated",
            "resting",
            "suspect",
            "kept",
            "utilization",
            "addresses",
            "threshold_crossed",
            "state",
            "shrinking",
            "learning",
            "forecast",
            "warnings",
            "as_of");

    private ApiV1Json() {}

    /**
     * Returns the allocation with the {@code node_id} of its leader.
     *
     * @param leaderOf returns the leader of a pool's segment, or null while it is unknown
     */
    public static ObjectNode allocation(AllocationView view, Function<PoolEntry, @Nullable String> leaderOf) {
        ObjectNode json = allocation(view);
        String node = view.pool() == null ? null : leaderOf.apply(view.pool());
        return node == null ? json : json.put("node_id", node);
    }

    public static ObjectNode allocation(AllocationView view) {
        Allocation allocation = view.allocation();
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("pool_id", allocation.poolId())
                .put("subscriber_id", view.subscriber())
                .put("ip", allocation.prefix().address())
                .put("prefix", allocation.prefix().length())
                .put("timestamp", time(allocation.allocatedAtMillis()))
                .put("alloc_type", allocation.type().name().toLowerCase(Locale.ROOT))
                .put("epoch", allocation.generation());
        if (!view.otherStoredSubscriber().isEmpty()) {
            json.put("stored_subscriber_id", view.otherStoredSubscriber());
        }
        if (allocation.stage().isOffer()) {
            json.put("state", "offered");
        }
        if (allocation.expiresAtMillis() != 0) {
            json.put("ttl", (allocation.expiresAtMillis() - allocation.renewedAtMillis() + 999) / 1_000);
            json.put("expires_at", time(allocation.expiresAtMillis()));
        }
        if (allocation.type() != AllocType.PERMANENT) {
            json.put("last_renewed", time(allocation.renewedAtMillis()));
        }
        if (allocation.mac().length > 0) {
            json.put("mac", MAC.formatHex(allocation.mac()));
        }
        if (allocation.holder().duid().length > 0) {
            json.put("duid", DUID.formatHex(allocation.holder().duid()));
            json.put("iaid", Integer.toUnsignedLong(allocation.holder().iaid()));
        }
        putAttachment(json, allocation.attachment());
        json.put("space", allocation.space());
        PoolEntry pool = view.pool();
        if (pool != null) {
            putGatewayAndDns(json, pool.spec());
        }
        return json;
    }

    private static void putAttachment(ObjectNode json, Attachment attachment) {
        if (!attachment.gateway().isEmpty()) {
            json.put("gateway_id", attachment.gateway());
        }
        if (!attachment.circuit().isEmpty()) {
            json.put("circuit_id", attachment.circuit());
        }
    }

    /**
     * Returns an object with the {@code as_of} field.
     *
     * @param stalenessMillis in milliseconds, or -1 if unknown
     */
    public static ObjectNode asOf(long stalenessMillis, String position) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.putObject("as_of").put("staleness_ms", stalenessMillis).put("position", position);
        return json;
    }

    public static ObjectNode allocations(List<AllocationView> views, Function<PoolEntry, @Nullable String> leaderOf) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode list = json.putArray("allocations");
        views.forEach(view -> list.add(allocation(view, leaderOf)));
        return json.put("count", views.size());
    }

    public static ObjectNode pool(PoolView view) {
        ObjectNode json = pool(view.entry());
        if (view.leader() != null) {
            json.put("node_id", view.leader());
        }
        if (view.node() != null) {
            json.put("node", view.node());
        }
        if (view.entry().spec().extent().shrinksTo() != null) {
            json.set("shrinking", shrinking(view));
        }
        if (view.learning() != null) {
            json.set("learning", learning(view.learning()));
        }
        if (view.reuse() != null) {
            json.set("reuse", ProtoJson.of(view.reuse()));
        }
        if (view.tableWait() != null) {
            json.set("table_wait", ProtoJson.of(view.tableWait()));
        }
        BlockSummaryRow blocks = view.usage().blocks();
        if (view.entry().spec().options().blockLength() != 0) {
            json.put("bound_blocks", blocks.boundBlocks()).put("outside_blocks", blocks.outsideLeases());
        }
        if (blocks.pausedUntilMillis() != 0) {
            json.put("blocks_paused_until", time(blocks.pausedUntilMillis()));
        }
        json.set("addresses", ProtoJson.of(view.addresses()));
        view.kept().forEach(kept -> json.withArrayProperty("kept").add(ProtoJson.of(kept)));
        if (view.usage().suspect() > 0) {
            json.put("suspect", view.usage().suspect());
        }
        return json.put("size", view.usage().size())
                .put("allocated", view.usage().allocated())
                .put("resting", view.usage().onHold())
                .put("utilization", view.utilization())
                .put("threshold_crossed", view.usage().crossedThreshold())
                .put("state", view.state())
                .set("forecast", forecast(view.forecast()));
    }

    private static ObjectNode learning(Learning learning) {
        ObjectNode json = ProtoJson.of(learning);
        json.remove("expected_end");
        return learning.getExpectedEnd() == 0
                ? json
                : json.put("expected_end", time(learning.getExpectedEnd() * 1_000));
    }

    private static ObjectNode shrinking(PoolView view) {
        PoolRange range = view.entry().spec().range();
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("cidr", (range == null ? view.entry().spec().staying() : range.subnet()).toString())
                .put("allocated", view.usage().toVacate());
        if (range != null) {
            json.put("range", range.staying().firstToLast());
        }
        long lastExpiryMillis = view.lastEndMillis();
        if (lastExpiryMillis == ShrinkLeaseTracker.NEVER) {
            return json.put("permanent", true);
        }
        return lastExpiryMillis == ShrinkLeaseTracker.UNKNOWN ? json : json.put("last_ends_at", time(lastExpiryMillis));
    }

    private static ObjectNode forecast(PoolForecast forecast) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("observed_seconds", forecast.observedSeconds());
        if (forecast.isKnown()) {
            json.put("net_per_hour_1h", roundToTenths(forecast.perHourNow()))
                    .put("net_per_hour_24h", roundToTenths(forecast.perHourDay()));
        }
        return forecast.secondsToFull() < 0 ? json : json.put("full_in_seconds", forecast.secondsToFull());
    }

    private static double roundToTenths(double rate) {
        return Math.rint(rate * 10) / 10;
    }

    /** Returns the definition of a pool, without its utilization. */
    public static ObjectNode pool(PoolEntry entry) {
        PoolSpec spec = entry.spec();
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("id", spec.id())
                .put("cidr", spec.subnet().toString())
                .put("prefix", spec.unitLength());
        putOptions(json, spec.options());
        putGatewayAndDns(json, spec);
        if (!spec.exclusions().isEmpty()) {
            ArrayNode exclusions = json.putArray("exclusions");
            spec.exclusions().forEach(range -> exclusions.add(range.toString()));
        }
        json.put("space", spec.space());
        if (spec.defaultTtlSeconds() != 0) {
            json.put("ttl", spec.defaultTtlSeconds());
        }
        if (!spec.metadata().isEmpty()) {
            ObjectNode metadata = json.putObject("metadata");
            spec.metadata().forEach(metadata::put);
        }
        if (spec.isSingleReplica()) {
            json.put("replicas", spec.replicas());
        }
        putLeasePolicy(json, spec.terms());
        return json.put("instance", entry.instance()).put("segment", entry.segment());
    }

    private static void putOptions(ObjectNode json, PoolOptions options) {
        if (options.range() != null) {
            json.put("range", options.range().addresses().firstToLast());
        }
        if (options.allAddresses()) {
            json.put("all_addresses", true);
        }
        if (options.sharedRange() != null) {
            json.put("shared_range", options.sharedRange().toString());
        }
        if (!options.onRequest().isEmpty()) {
            ArrayNode ranges = json.putArray("on_request");
            options.onRequest().forEach(range -> ranges.add(range.toString()));
        }
        if (options.blockLength() != 0) {
            json.put("block_length", options.blockLength());
        }
        if (options.radiusAttribute() != null) {
            json.put("radius_attribute", options.radiusAttribute().text());
        }
    }

    private static void putLeasePolicy(ObjectNode json, PoolTerms terms) {
        json.put("policy", terms.policy().name().toLowerCase(Locale.ROOT))
                .put("hold_policy", terms.holdPolicy().name().toLowerCase(Locale.ROOT))
                .put("hold_seconds", terms.holdSeconds())
                .put("quarantine_seconds", terms.quarantineSeconds())
                .put("decline_seconds", terms.declineSeconds())
                .put("offer_seconds", terms.offerSeconds())
                .put("subscriber_limit", terms.subscriberLimit())
                .put("history_seconds", terms.historySeconds())
                .put("draining", terms.draining());
        if (!terms.thresholds().percents().isEmpty()) {
            ArrayNode thresholds = json.putArray("thresholds");
            terms.thresholds().percents().forEach(thresholds::add);
            json.put("threshold_hysteresis", terms.thresholds().hysteresis());
        }
    }

    public static ObjectNode pools(List<PoolView> views) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode list = json.putArray("pools");
        views.forEach(view -> list.add(pool(view)));
        return json.put("count", views.size());
    }

    private static void putGatewayAndDns(ObjectNode json, PoolSpec spec) {
        Prefix gateway = spec.gateway();
        if (gateway != null) {
            json.put("gateway", gateway.address());
        }
        if (!spec.dns().isEmpty()) {
            ArrayNode dns = json.putArray("dns");
            spec.dns().forEach(server -> dns.add(server.address()));
        }
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
