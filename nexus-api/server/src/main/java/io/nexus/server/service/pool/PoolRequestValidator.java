package io.nexus.server.service.pool;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.RequestValidator;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.FieldProblem;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolExtent;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.model.TypedAddresses;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Validates the definition of a pool and converts it to a {@link PoolSpec}. Errors are reported as in
 * {@link RequestValidator}. Stateless.
 */
public final class PoolRequestValidator {
    /** What to do with a pool of another server that has several ranges. */
    public static final String ONE_RANGE_ADVICE =
            "A pool has one range or subnet. Give the range from the first to the last address"
                    + " and list the gaps under exclusions, or create a pool for each range and put these pools into a group";

    private PoolRequestValidator() {}

    public static PoolSpec spec(io.nexus.api.v1.PoolSpec pool) {
        RequestValidator.throwIfInvalid("id", Ids.poolProblem(pool.getId()));
        return spec(pool, PoolAddressParser.ofNewPool(pool));
    }

    /** Builds the pool with the given addresses in place of those that the request names. */
    static PoolSpec spec(io.nexus.api.v1.PoolSpec pool, PoolAddressParser.Addresses addresses) {
        Prefix cidr = addresses.cidr();
        int unitLength = unitLength(pool.getPrefixLength(), cidr);
        PoolSpec spec = new PoolSpec(
                        pool.getId(),
                        RequestValidator.space(pool.getSpace()),
                        cidr,
                        addresses.range() == null ? unitLength : PoolRange.unitLength(cidr.family(), unitLength),
                        pool.getGateway().isEmpty()
                                ? null
                                : RequestValidator.value("gateway", TypedAddresses.address(pool.getGateway())),
                        pool.getExclusionsList().stream()
                                .map(text -> RequestValidator.value("exclusions", TypedAddresses.range(text)))
                                .toList(),
                        pool.getDnsList().stream()
                                .map(text -> RequestValidator.value("dns", TypedAddresses.address(text)))
                                .toList(),
                        pool.getDefaultTtlSeconds(),
                        pool.getMetadataMap(),
                        terms(pool),
                        cidr,
                        0,
                        PoolExtent.of(cidr),
                        PoolOptions.DEFAULT)
                .withReplicas(replicas(Integer.toUnsignedLong(pool.getReplicas())))
                .withOptions(options(pool));
        PoolSpec withAddresses = addresses.applyTo(spec);
        check(withAddresses.asAsked());
        if (withAddresses.extent().shrinksTo() != null) {
            check(withAddresses.shrunk());
        }
        AddressRange shared = spec.options().sharedRange();
        if (shared != null && !withAddresses.stayingAddresses().contains(shared)) {
            throw Problem.field(
                            "shared_range",
                            "The shared range %s is not inside %s.",
                            shared,
                            withAddresses.stayingText())
                    .exception();
        }
        List<AddressRange> onRequest = spec.options().onRequest();
        if (onRequest.size() > PoolRules.EXCLUSIONS_MAX
                || !onRequest.stream().allMatch(withAddresses.addresses()::overlaps)) {
            throw Problem.field(
                            "on_request",
                            "must be at most %d ranges that overlap %s",
                            PoolRules.EXCLUSIONS_MAX,
                            withAddresses.addressesText())
                    .exception();
        }
        return withAddresses;
    }

    private static PoolOptions options(io.nexus.api.v1.PoolSpec requested) {
        String attribute = requested.getRadiusAttribute();
        return new PoolOptions(
                        attribute.isEmpty()
                                ? null
                                : RequestValidator.value("radius_attribute", RadiusAttribute.parse(attribute)),
                        requested.getAllAddresses())
                .withBlockLength(requested.getBlockLength())
                .withOnRequest(requested.getOnRequestList().stream()
                        .map(text -> RequestValidator.value("on_request", TypedAddresses.range(text)))
                        .toList())
                .withSharedRange(
                        requested.getSharedRange().isEmpty()
                                ? null
                                : RequestValidator.value(
                                        "shared_range", TypedAddresses.range(requested.getSharedRange())));
    }

    /** Throws one exception that lists all problems of the pool. */
    static void check(PoolSpec spec) {
        List<FieldProblem> problems = PoolRules.problems(spec);
        if (!problems.isEmpty()) {
            String message =
                    problems.stream().map(p -> p.field() + ": " + p.message()).collect(Collectors.joining("; "));
            throw new Problem(Reason.INVALID_FIELD, message, problems.get(0).field(), null).exception();
        }
    }

    private static int replicas(long requested) {
        if (requested != 0 && requested != 1) {
            throw RequestValidator.invalid(
                    "replicas",
                    "%d is not supported. Use 0 for the cluster's replication factor, or 1 for a single-replica pool.",
                    requested);
        }
        return (int) requested;
    }

    private static PoolTerms terms(io.nexus.api.v1.PoolSpec requested) {
        PoolTerms defaults = PoolTerms.DEFAULT;
        if (requested.getSubscriberLimit() < 0) {
            throw RequestValidator.invalid(
                    "subscriber_limit", "The value must not be negative, but is %d.", requested.getSubscriberLimit());
        }
        return new PoolTerms(
                policy(requested.getPolicy()),
                holdPolicy(requested.getHoldPolicy()),
                seconds(requested, "hold_seconds", 0, defaults.holdSeconds()),
                seconds(requested, "quarantine_seconds", 0, defaults.quarantineSeconds()),
                seconds(requested, "decline_seconds", 0, defaults.declineSeconds()),
                seconds(requested, "offer_seconds", 1, defaults.offerSeconds()),
                requested.getSubscriberLimit(),
                seconds(requested, "history_seconds", 0, defaults.historySeconds()),
                requested.getDraining(),
                thresholds(requested));
    }

    private static Thresholds thresholds(io.nexus.api.v1.PoolSpec requested) {
        for (int percent : requested.getThresholdsList()) {
            if (percent < 1 || percent > 100) {
                throw RequestValidator.invalid(
                        "thresholds", "%d is not between 1 and 100.", Integer.toUnsignedLong(percent));
            }
        }
        List<Integer> ascending =
                requested.getThresholdsList().stream().sorted().distinct().toList();
        long hysteresis = Integer.toUnsignedLong(requested.getThresholdHysteresis());
        if (hysteresis > 50) {
            throw RequestValidator.invalid("threshold_hysteresis", "%d is not between 0 and 50.", hysteresis);
        }
        int lowest = ascending.isEmpty() ? 100 : ascending.get(0);
        int defaultHysteresis = Math.min(Thresholds.HYSTERESIS_DEFAULT, lowest - 1);
        return new Thresholds(ascending, requested.hasThresholdHysteresis() ? (int) hysteresis : defaultHysteresis);
    }

    private static long seconds(io.nexus.api.v1.PoolSpec requested, String name, long min, long defaultSeconds) {
        FieldDescriptor field = requested.getDescriptorForType().findFieldByName(name);
        long seconds = requested.hasField(field) ? (long) requested.getField(field) : defaultSeconds;
        if (seconds < min || seconds > PoolRules.TTL_SECONDS_MAX) {
            throw RequestValidator.invalid(
                    name, "%d is not between %d and %d (ten years).", seconds, min, PoolRules.TTL_SECONDS_MAX);
        }
        return seconds;
    }

    private static AllocPolicy policy(io.nexus.api.v1.AllocPolicy policy) {
        return switch (policy) {
            case ALLOC_POLICY_UNSPECIFIED -> PoolTerms.DEFAULT.policy();
            case UNRECOGNIZED ->
                throw Problem.field("policy", "This version of Nexus does not know the allocation policy.")
                        .exception();
            default -> AllocPolicy.ofCode(policy.getNumber());
        };
    }

    private static HoldPolicy holdPolicy(io.nexus.api.v1.HoldPolicy policy) {
        return switch (policy) {
            case HOLD_POLICY_UNSPECIFIED -> PoolTerms.DEFAULT.holdPolicy();
            case UNRECOGNIZED ->
                throw Problem.field("hold_policy", "This version of Nexus does not know the hold policy.")
                        .exception();
            default -> HoldPolicy.ofCode(policy.getNumber());
        };
    }

    /** An IPv4 pool always allocates single addresses, but accepts any prefix length that fits its CIDR. */
    private static int unitLength(int requested, Prefix cidr) {
        if (cidr.family() == Family.IPV6) {
            return requested;
        }
        if (requested != 0 && (requested < cidr.length() || requested > Family.IPV4.bits())) {
            throw RequestValidator.invalid(
                    "prefix_length", "%d is not between %d, the length of %s, and 32.", requested, cidr.length(), cidr);
        }
        return Family.IPV4.bits();
    }
}
