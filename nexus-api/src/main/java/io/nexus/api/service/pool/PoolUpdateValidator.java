package io.nexus.api.service.pool;

import io.nexus.api.error.Problem;
import io.nexus.api.service.Requests;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Merges an update into the current definition of a pool and validates the result. An invalid value throws a
 * {@code ProblemException} that names the field. Stateless.
 */
final class PoolUpdateValidator {
    private static final Set<String> FIELDS = new TreeSet<>(Set.of(
            "cidr",
            "range",
            "all_addresses",
            "radius_attribute",
            "gateway",
            "exclusions",
            "dns",
            "default_ttl_seconds",
            "metadata",
            "policy",
            "hold_policy",
            "hold_seconds",
            "quarantine_seconds",
            "decline_seconds",
            "offer_seconds",
            "subscriber_limit",
            "history_seconds",
            "draining",
            "thresholds",
            "threshold_hysteresis"));

    private PoolUpdateValidator() {}

    /**
     * Returns the updated pool, validated like a new one. Running BNGs keep the old default gateway until an operator
     * reconfigures them, so that address becomes an exclusion unless the update sets the exclusions itself. With
     * {@code all_addresses}, the operator states that no BNG uses the first host address.
     */
    static PoolSpec changed(PoolSpec now, Requests.PoolChange change) {
        PoolSpec wanted = asAsked(now, change);
        Prefix before = now.assumedGateway();
        boolean dropsImpliedGateway = now.gateway() == null && wanted.options().allAddresses();
        if (before == null
                || dropsImpliedGateway
                || change.fields().contains("exclusions")
                || !isLeft(before, wanted)) {
            return wanted;
        }
        PoolSpec careful = wanted.excluding(before);
        PoolRequestValidator.check(careful);
        return careful;
    }

    /** Returns true if the updated pool could allocate the former default gateway. */
    private static boolean isLeft(Prefix address, PoolSpec wanted) {
        return !address.equals(wanted.assumedGateway())
                && wanted.stayingAddresses().overlaps(address)
                && wanted.exclusions().stream().noneMatch(range -> range.overlaps(address));
    }

    private static PoolSpec asAsked(PoolSpec now, Requests.PoolChange change) {
        for (String field : new TreeSet<>(change.fields())) {
            if (!FIELDS.contains(field)) {
                throw Problem.field(
                                field,
                                "This field cannot be changed. The fields that can are: %s.",
                                String.join(", ", FIELDS))
                        .exception();
            }
        }
        return PoolRequestValidator.spec(
                merged(now, change.body(), change.fields()), PoolAddressParser.ofChangedPool(now, change));
    }

    /** Leaves the addresses out: {@link PoolAddressParser} merges those. */
    private static Requests.NewPool merged(PoolSpec now, Requests.NewPool wanted, Set<String> fields) {
        Prefix gateway = now.gateway();
        return new Requests.NewPool(
                now.id(),
                "",
                now.unitLength(),
                fields.contains("gateway") ? wanted.gateway() : gateway == null ? "" : gateway.address(),
                fields.contains("exclusions")
                        ? wanted.exclusions()
                        : now.exclusions().stream().map(AddressRange::toString).toList(),
                fields.contains("dns")
                        ? wanted.dns()
                        : now.dns().stream().map(Prefix::address).toList(),
                now.space(),
                fields.contains("default_ttl_seconds") ? wanted.defaultTtlSeconds() : now.defaultTtlSeconds(),
                fields.contains("metadata") ? wanted.metadata() : now.metadata(),
                terms(now.terms(), wanted.terms(), fields),
                now.replicas(),
                options(now, wanted.options(), fields));
    }

    private static Requests.PoolOptions options(PoolSpec now, Requests.PoolOptions wanted, Set<String> fields) {
        RadiusAttribute attribute = now.radiusAttribute();
        String named = attribute == null ? "" : attribute.text();
        return new Requests.PoolOptions(
                "",
                fields.contains("all_addresses")
                        ? wanted.allAddresses()
                        : now.options().allAddresses(),
                fields.contains("radius_attribute") ? wanted.radiusAttribute() : named);
    }

    private static Requests.Terms terms(PoolTerms now, Requests.Terms wanted, Collection<String> fields) {
        return new Requests.Terms(
                fields.contains("policy") ? wanted.policy() : now.policy(),
                fields.contains("hold_policy") ? wanted.holdPolicy() : now.holdPolicy(),
                either(fields.contains("hold_seconds"), wanted.holdSeconds(), now.holdSeconds()),
                either(fields.contains("quarantine_seconds"), wanted.quarantineSeconds(), now.quarantineSeconds()),
                either(fields.contains("decline_seconds"), wanted.declineSeconds(), now.declineSeconds()),
                either(fields.contains("offer_seconds"), wanted.offerSeconds(), now.offerSeconds()),
                fields.contains("subscriber_limit") ? wanted.subscriberLimit() : now.subscriberLimit(),
                either(fields.contains("history_seconds"), wanted.historySeconds(), now.historySeconds()),
                fields.contains("draining") ? wanted.draining() : now.draining(),
                fields.contains("thresholds")
                        ? wanted.thresholds()
                        : now.thresholds().percents().stream()
                                .map(Long::valueOf)
                                .toList(),
                either(
                        fields.contains("threshold_hysteresis"),
                        wanted.thresholdHysteresis(),
                        hysteresis(now, wanted, fields)));
    }

    /** Returns the current hysteresis, reduced if necessary to stay below the lowest new threshold. */
    private static long hysteresis(PoolTerms now, Requests.Terms wanted, Collection<String> fields) {
        long before = now.thresholds().hysteresis();
        return fields.contains("thresholds") && !wanted.thresholds().isEmpty()
                ? Math.max(0, Math.min(before, Collections.min(wanted.thresholds()) - 1))
                : before;
    }

    private static @Nullable Long either(boolean isWanted, @Nullable Long wanted, long now) {
        return isWanted ? wanted : Long.valueOf(now);
    }
}
