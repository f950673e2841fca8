package io.nexus.server.transport.http.route;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.Requests;
import io.nexus.server.transport.http.json.JsonFields;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.HoldPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Builds service requests from the JSON bodies and query parameters of the {@code /api/v1} routes. */
final class RequestParser {
    private static final String TYPE_PREFIX = "ALLOC_TYPE_";
    private static final long IAID_MAX = 0xffff_ffffL;
    /** Any of these parameters, even with the value 0, limits a release to a single allocation. */
    private static final List<String> SINGLE_RELEASE_PARAMETERS =
            List.of("request_id", "generation", "gateway_id", "token", "duid", "iaid");

    private RequestParser() {}

    /** Builds an allocate or offer request. */
    static AllocateRequest allocate(Exchange exchange, JsonFields body) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(body.text("subscriber_id"))
                .setPoolId(body.text("pool_id"))
                .setMac(body.text("mac"))
                .setDuid(body.text("duid"))
                .setIaid(iaid(body))
                .setIp(body.text("ip"))
                .setTtlSeconds(body.integer("ttl"))
                .setAllocType(type(body.text("alloc_type")))
                .setRequestId(body.text("request_id"))
                .setGatewayId(body.text("gateway_id"))
                .setCircuitId(body.text("circuit_id"))
                .setPrefixLength(prefixLength(body.integer("prefix")))
                .setSynchronizes(body.flag("synchronizes"))
                .setRetryAgeMs(exchange.retryAgeMillis())
                .build();
    }

    static ConfirmRequest confirm(Exchange exchange, String subscriber, JsonFields body) {
        return ConfirmRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(body.text("pool_id"))
                .setIp(body.text("ip"))
                .setDuid(body.text("duid"))
                .setIaid(iaid(body))
                .setTtlSeconds(body.integer("ttl"))
                .setAllocType(type(body.text("alloc_type")))
                .setRequestId(body.text("request_id"))
                .setGatewayId(body.text("gateway_id"))
                .setCircuitId(body.text("circuit_id"))
                .setSynchronizes(body.flag("synchronizes"))
                .setRetryAgeMs(exchange.retryAgeMillis())
                .build();
    }

    static ReleaseRequest release(Exchange exchange, String subscriber, JsonFields body) {
        return ReleaseRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(body.text("pool_id"))
                .setIp(body.text("ip"))
                .setDuid(body.text("duid"))
                .setIaid(iaid(body))
                .setRequestId(body.text("request_id"))
                .setGeneration(body.integer("generation"))
                .setToken(body.text("token"))
                .setGatewayId(body.text("gateway_id"))
                .setRetryAgeMs(exchange.retryAgeMillis())
                .build();
    }

    /**
     * Builds the release of a single allocation from query parameters. Returns null if the request is for all of the
     * subscriber's allocations.
     */
    static @Nullable ReleaseRequest release(Exchange exchange) {
        if (exchange.flag("all")) {
            exchange.rejectParametersExcept("all", "pool_id", "request_id");
            return null;
        }
        if (SINGLE_RELEASE_PARAMETERS.stream().allMatch(name -> exchange.query(name) == null)) {
            return null;
        }
        String poolId = exchange.query("pool_id");
        if (poolId == null) {
            throw Problem.field(
                            "pool_id",
                            "is required with request_id, generation, gateway_id, token, duid or iaid; to release all"
                                    + " allocations under one request_id, add all=true")
                    .exception();
        }
        return ReleaseRequest.newBuilder()
                .setSubscriberId(exchange.path("subscriber"))
                .setPoolId(poolId)
                .setDuid(exchange.queryOrEmpty("duid"))
                .setIaid(iaid(exchange))
                .setRequestId(exchange.queryOrEmpty("request_id"))
                .setGeneration(exchange.integer("generation"))
                .setToken(exchange.queryOrEmpty("token"))
                .setGatewayId(exchange.queryOrEmpty("gateway_id"))
                .setRetryAgeMs(exchange.retryAgeMillis())
                .build();
    }

    /** Saturates, so that the service rejects a length beyond the range of an int too. */
    private static int prefixLength(long length) {
        return (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, length));
    }

    private static int iaid(Exchange exchange) {
        long iaid = exchange.integer("iaid");
        if (iaid < 0 || iaid > IAID_MAX) {
            throw Problem.field("iaid", "must be between 0 and %d", IAID_MAX).exception();
        }
        return (int) iaid;
    }

    /** Builds the dry run of an allocate from query parameters. */
    static ExplainRequest dryRun(Exchange exchange) {
        return ExplainRequest.newBuilder()
                .setSubscriberId(exchange.queryOrEmpty("subscriber_id"))
                .setPoolId(exchange.queryOrEmpty("pool_id"))
                .setMac(exchange.queryOrEmpty("mac"))
                .setDuid(exchange.queryOrEmpty("duid"))
                .setIaid(iaid(exchange))
                .setIp(exchange.queryOrEmpty("ip"))
                .setPrefixLength(prefixLength(exchange.integer("prefix")))
                .build();
    }

    static PoolSpec pool(String id, JsonFields body) {
        AllocPolicy policy = enumValue("policy", body.text("policy"), AllocPolicy.class);
        HoldPolicy holdPolicy = enumValue("hold_policy", body.text("hold_policy"), HoldPolicy.class);
        PoolSpec.Builder pool = PoolSpec.newBuilder()
                .setId(id)
                .setCidr(body.text("cidr"))
                .setPrefixLength((int) body.integer("prefix", 0, 128))
                .setGateway(body.text("gateway"))
                .addAllExclusions(body.textList("exclusions"))
                .addAllDns(body.textList("dns"))
                .setSpace(body.text("space"))
                .setDefaultTtlSeconds(body.integer("ttl"))
                .putAllMetadata(body.textMap("metadata"))
                .setPolicyValue(policy == null ? 0 : policy.code())
                .setHoldPolicyValue(holdPolicy == null ? 0 : holdPolicy.code())
                .setSubscriberLimit((int) body.integer("subscriber_limit", 0, Integer.MAX_VALUE))
                .setDraining(body.flag("draining"))
                .addAllThresholds(body.integerList("thresholds", 1, 100))
                .setReplicas((int) body.integer("replicas", 0, Integer.MAX_VALUE))
                .setRange(body.text("range"))
                .setAllAddresses(body.flag("all_addresses"))
                .setRadiusAttribute(body.text("radius_attribute"))
                .setBlockLength((int) body.integer("block_length", 0, 128))
                .setSharedRange(body.text("shared_range"))
                .addAllOnRequest(body.textList("on_request"));
        Optional.ofNullable(body.integerOrNull("hold_seconds")).ifPresent(pool::setHoldSeconds);
        Optional.ofNullable(body.integerOrNull("quarantine_seconds")).ifPresent(pool::setQuarantineSeconds);
        Optional.ofNullable(body.integerOrNull("decline_seconds")).ifPresent(pool::setDeclineSeconds);
        Optional.ofNullable(body.integerOrNull("offer_seconds")).ifPresent(pool::setOfferSeconds);
        Optional.ofNullable(body.integerOrNull("history_seconds")).ifPresent(pool::setHistorySeconds);
        if (body.integerOrNull("threshold_hysteresis") != null) {
            pool.setThresholdHysteresis((int) body.integer("threshold_hysteresis", 0, 50));
        }
        return pool.build();
    }

    static Requests.PoolChange poolUpdate(String id, JsonFields body) {
        Set<String> fields = new TreeSet<>();
        for (String name : body.names()) {
            fields.add(
                    switch (name) {
                        case "ttl", "ttl_seconds" -> "default_ttl_seconds";
                        case "prefix" -> "prefix_length";
                        default -> name;
                    });
        }
        fields.remove("request_id");
        fields.remove("take_share");
        return new Requests.PoolChange(pool(id, body), fields, body.flag("take_share"), null);
    }

    static Requests.Reserve reserve(String poolId, JsonFields body) {
        return new Requests.Reserve(
                poolId,
                body.text("ip"),
                body.text("subscriber_id"),
                body.text("mac"),
                body.text("duid"),
                iaid(body),
                body.text("static_origin"),
                body.flag("managed_by_file"));
    }

    private static <E extends Enum<E>> @Nullable E enumValue(String field, String text, Class<E> type) {
        if (text.isEmpty()) {
            return null;
        }
        List<String> names = new ArrayList<>();
        for (E constant : type.getEnumConstants()) {
            String name = constant.name().toLowerCase(Locale.ROOT);
            if (name.equals(text.toLowerCase(Locale.ROOT))) {
                return constant;
            }
            names.add(name);
        }
        throw Problem.field(field, "must be one of %s", String.join(", ", names))
                .exception();
    }

    private static int iaid(JsonFields body) {
        return (int) body.integer("iaid", 0, IAID_MAX);
    }

    /**
     * Accepts the {@code /api/v1} form, such as {@code session}, and the protobuf form, such as
     * {@code ALLOC_TYPE_SESSION}.
     */
    static AllocType type(String text) {
        String upper = text.toUpperCase(Locale.ROOT);
        String name = upper.startsWith(TYPE_PREFIX) ? upper.substring(TYPE_PREFIX.length()) : upper;
        return switch (name) {
            case "", "UNSPECIFIED" -> AllocType.ALLOC_TYPE_UNSPECIFIED;
            case "SESSION" -> AllocType.ALLOC_TYPE_SESSION;
            case "STICKY" -> AllocType.ALLOC_TYPE_STICKY;
            case "PERMANENT" -> AllocType.ALLOC_TYPE_PERMANENT;
            default ->
                throw Problem.field("alloc_type", "must be session, sticky or permanent")
                        .exception();
        };
    }
}
