package io.nexus.api.service.pool;

import io.nexus.api.error.Problem;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.Requests;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.FieldProblem;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Validates the definition of a pool and converts it to a {@link PoolSpec}. Errors are reported as in
 * {@link RequestValidator}. Stateless.
 */
public final class PoolRequestValidator {
    private PoolRequestValidator() {}

    public static PoolSpec spec(Requests.NewPool pool) {
        RequestValidator.reject("id", Ids.poolProblem(pool.id()));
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
                                : RequestValidator.value("gateway", AddressText.parseAddress(pool.gateway())),
                        pool.exclusions().stream()
                                .map(text -> RequestValidator.value("exclusions", AddressRange.parse(text)))
                                .toList(),
                        pool.dns().stream()
                                .map(text -> RequestValidator.value("dns", AddressText.parseAddress(text)))
                                .toList(),
                        pool.defaultTtlSeconds(),
                        pool.metadata(),
                        terms(pool.terms()))
                .withReplicas(replicas(pool.replicas()))
                .withOptions(options(pool.options()));
        PoolSpec placed = addresses.applyTo(spec);
        check(placed.asAsked());
        if (placed.extent().shrinksTo() != null) {
            check(placed.shrunk());
        }
        return placed;
    }

    private static PoolOptions options(Requests.PoolOptions given) {
        String attribute = given.radiusAttribute();
        return new PoolOptions(
                attribute.isEmpty()
                        ? null
                        : RequestValidator.value("radius_attribute", RadiusAttribute.parse(attribute)),
                given.allAddresses());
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

    private static int replicas(long given) {
        if (given != 0 && given != 1) {
            throw RequestValidator.wrong(
                    "replicas",
                    "%d is not supported. Use 0 for the cluster's replication factor, or 1 for a single-replica pool.",
                    given);
        }
        return (int) given;
    }

    private static PoolTerms terms(Requests.Terms given) {
        PoolTerms otherwise = PoolTerms.DEFAULT;
        if (given.subscriberLimit() < 0) {
            throw RequestValidator.wrong(
                    "subscriber_limit", "The value must not be negative, but is %d.", given.subscriberLimit());
        }
        return new PoolTerms(
                given.policy() != null ? given.policy() : otherwise.policy(),
                given.holdPolicy() != null ? given.holdPolicy() : otherwise.holdPolicy(),
                seconds("hold_seconds", given.holdSeconds(), 0, otherwise.holdSeconds()),
                seconds("quarantine_seconds", given.quarantineSeconds(), 0, otherwise.quarantineSeconds()),
                seconds("decline_seconds", given.declineSeconds(), 0, otherwise.declineSeconds()),
                seconds("offer_seconds", given.offerSeconds(), 1, otherwise.offerSeconds()),
                given.subscriberLimit(),
                seconds("history_seconds", given.historySeconds(), 0, otherwise.historySeconds()),
                given.draining(),
                thresholds(given));
    }

    private static Thresholds thresholds(Requests.Terms given) {
        List<Integer> percents = new ArrayList<>();
        for (long percent : given.thresholds()) {
            if (percent < 1 || percent > 100) {
                throw RequestValidator.wrong("thresholds", "%d is not between 1 and 100.", percent);
            }
            percents.add((int) percent);
        }
        List<Integer> ascending = percents.stream().sorted().distinct().toList();
        Long hysteresis = given.thresholdHysteresis();
        if (hysteresis != null && (hysteresis < 0 || hysteresis > 50)) {
            throw RequestValidator.wrong("threshold_hysteresis", "%d is not between 0 and 50.", hysteresis);
        }
        int lowest = ascending.isEmpty() ? 100 : ascending.get(0);
        int standard = Math.min(Thresholds.HYSTERESIS_DEFAULT, lowest - 1);
        return new Thresholds(ascending, hysteresis == null ? standard : hysteresis.intValue());
    }

    private static long seconds(String field, @Nullable Long given, long min, long otherwise) {
        if (given != null && (given < min || given > PoolRules.TTL_SECONDS_MAX)) {
            throw RequestValidator.wrong(
                    field, "%d is not between %d and %d (ten years).", given, min, PoolRules.TTL_SECONDS_MAX);
        }
        return given == null ? otherwise : given;
    }

    /** An IPv4 pool always allocates single addresses, but accepts any prefix length that fits its CIDR. */
    private static int unitLength(int given, Prefix cidr) {
        if (cidr.family() == Family.IPV6) {
            return given;
        }
        if (given != 0 && (given < cidr.length() || given > Family.IPV4.bits())) {
            throw RequestValidator.wrong(
                    "prefix_length", "%d is not between %d, the length of %s, and 32.", given, cidr.length(), cidr);
        }
        return Family.IPV4.bits();
    }
}
