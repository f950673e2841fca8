package io.nexus.server.service.pool;

import io.nexus.cluster.error.Problem;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.FieldProblem;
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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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

    public static PoolSpec spec(Requests.NewPool pool) {
        RequestValidator.throwIfInvalid("id", Ids.poolProblem(pool.id()));
        return spec(pool, PoolAddressParser.ofNewPool(pool));
    }

    /** Builds the pool with the given addresses in place of those that the request names. */
    static PoolSpec spec(Requests.NewPool pool, PoolAddressParser.Addresses addresses) {
        Prefix cidr = addresses.cidr();
        int unitLength = unitLength(pool.prefixLength(), cidr);
        PoolSpec spec = new PoolSpec(
                        pool.id(),
                        RequestValidator.space(pool.space()),
                        cidr,
                        addresses.range() == null ? unitLength : PoolRange.unitLength(cidr.family(), unitLength),
                        pool.gateway().isEmpty()
                                ? null
                                : RequestValidator.value("gateway", TypedAddresses.address(pool.gateway())),
                        pool.exclusions().stream()
                                .map(text -> RequestValidator.value("exclusions", TypedAddresses.range(text)))
                                .toList(),
                        pool.dns().stream()
                                .map(text -> RequestValidator.value("dns", TypedAddresses.address(text)))
                                .toList(),
                        pool.defaultTtlSeconds(),
                        pool.metadata(),
                        terms(pool.terms()),
                        cidr,
                        0,
                        PoolExtent.of(cidr),
                        PoolOptions.DEFAULT)
                .withReplicas(replicas(pool.replicas()))
                .withOptions(options(pool.options()));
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

    private static PoolOptions options(Requests.PoolOptions requested) {
        String attribute = requested.radiusAttribute();
        return new PoolOptions(
                        attribute.isEmpty()
                                ? null
                                : RequestValidator.value("radius_attribute", RadiusAttribute.parse(attribute)),
                        requested.allAddresses())
                .withBlockLength(requested.blockLength())
                .withOnRequest(requested.onRequest().stream()
                        .map(text -> RequestValidator.value("on_request", TypedAddresses.range(text)))
                        .toList())
                .withSharedRange(
                        requested.sharedRange().isEmpty()
                                ? null
                                : RequestValidator.value(
                                        "shared_range", TypedAddresses.range(requested.sharedRange())));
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

    private static PoolTerms terms(Requests.Terms requested) {
        PoolTerms defaults = PoolTerms.DEFAULT;
        if (requested.subscriberLimit() < 0) {
            throw RequestValidator.invalid(
                    "subscriber_limit", "The value must not be negative, but is %d.", requested.subscriberLimit());
        }
        return new PoolTerms(
                requested.policy() != null ? requested.policy() : defaults.policy(),
                requested.holdPolicy() != null ? requested.holdPolicy() : defaults.holdPolicy(),
                seconds("hold_seconds", requested.holdSeconds(), 0, defaults.holdSeconds()),
                seconds("quarantine_seconds", requested.quarantineSeconds(), 0, defaults.quarantineSeconds()),
                seconds("decline_seconds", requested.declineSeconds(), 0, defaults.declineSeconds()),
                seconds("offer_seconds", requested.offerSeconds(), 1, defaults.offerSeconds()),
                requested.subscriberLimit(),
                seconds("history_seconds", requested.historySeconds(), 0, defaults.historySeconds()),
                requested.draining(),
                thresholds(requested));
    }

    private static Thresholds thresholds(Requests.Terms requested) {
        List<Integer> percents = new ArrayList<>();
        for (long percent : requested.thresholds()) {
            if (percent < 1 || percent > 100) {
                throw RequestValidator.invalid("thresholds", "%d is not between 1 and 100.", percent);
            }
            percents.add((int) percent);
        }
        List<Integer> ascending = percents.stream().sorted().distinct().toList();
        Long hysteresis = requested.thresholdHysteresis();
        if (hysteresis != null && (hysteresis < 0 || hysteresis > 50)) {
            throw RequestValidator.invalid("threshold_hysteresis", "%d is not between 0 and 50.", hysteresis);
        }
        int lowest = ascending.isEmpty() ? 100 : ascending.get(0);
        int defaultHysteresis = Math.min(Thresholds.HYSTERESIS_DEFAULT, lowest - 1);
        return new Thresholds(ascending, hysteresis == null ? defaultHysteresis : hysteresis.intValue());
    }

    private static long seconds(String field, @Nullable Long requested, long min, long defaultSeconds) {
        if (requested != null && (requested < min || requested > PoolRules.TTL_SECONDS_MAX)) {
            throw RequestValidator.invalid(
                    field, "%d is not between %d and %d (ten years).", requested, min, PoolRules.TTL_SECONDS_MAX);
        }
        return requested == null ? defaultSeconds : requested;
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
