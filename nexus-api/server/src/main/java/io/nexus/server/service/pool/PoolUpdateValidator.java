package io.nexus.server.service.pool;

import io.nexus.cluster.error.Problem;
import io.nexus.server.service.Requests;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.Collection;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Merges an update into the current definition of a pool and validates the result. An invalid value throws a
 * {@code ProblemException} that names the field. Stateless.
 */
final class PoolUpdateValidator {
    private static final Set<String> MUTABLE_FIELDS = new TreeSet<>(Set.of(
            "cidr",
            "range",
            "all_addresses",
            "radius_attribute",
            "block_length",
            "shared_range",
            "on_request",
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
    static PoolSpec apply(PoolSpec current, Requests.PoolChange change) {
        PoolSpec wanted = asRequested(current, change);
        AddressRange shared = current.options().sharedRange();
        AddressRange remaining = wanted.options().sharedRange();
        if (shared != null && (remaining == null || !remaining.contains(shared)) && !change.takesShare()) {
            throw Problem.field(
                            "shared_range",
                            "The old allocator may still hand out all of %s. Limit it, wait for the reports of its last"
                                    + " logins, and set take_share. `nexus pool share --take` does the last two steps.",
                            shared)
                    .exception();
        }
        Prefix oldGateway = current.assumedGateway();
        boolean dropsImpliedGateway =
                current.gateway() == null && wanted.options().allAddresses();
        if (oldGateway == null
                || dropsImpliedGateway
                || change.fields().contains("exclusions")
                || !becomesAllocatable(oldGateway, wanted)) {
            return wanted;
        }
        PoolSpec withExclusion = wanted.excluding(oldGateway);
        PoolRequestValidator.check(withExclusion);
        return withExclusion;
    }

    /** Returns true if the updated pool could allocate the former default gateway. */
    private static boolean becomesAllocatable(Prefix address, PoolSpec wanted) {
        return !address.equals(wanted.assumedGateway())
                && wanted.stayingAddresses().overlaps(address)
                && wanted.exclusions().stream().noneMatch(range -> range.overlaps(address));
    }

    private static PoolSpec asRequested(PoolSpec current, Requests.PoolChange change) {
        for (String field : new TreeSet<>(change.fields())) {
            if (!MUTABLE_FIELDS.contains(field)) {
                throw Problem.field(
                                field,
                                "This field cannot be changed. The fields that can are: %s.",
                                String.join(", ", MUTABLE_FIELDS))
                        .exception();
            }
        }
        return PoolRequestValidator.spec(
                merged(current, change.body(), change.fields()), PoolAddressParser.ofChangedPool(current, change));
    }

    /** Leaves the addresses out: {@link PoolAddressParser} merges those. */
    private static Requests.NewPool merged(PoolSpec current, Requests.NewPool wanted, Set<String> fields) {
        Prefix gateway = current.gateway();
        return new Requests.NewPool(
                current.id(),
                "",
                current.unitLength(),
                fields.contains("gateway") ? wanted.gateway() : gateway == null ? "" : gateway.address(),
                fields.contains("exclusions")
                        ? wanted.exclusions()
                        : current.exclusions().stream()
                                .map(AddressRange::toString)
                                .toList(),
                fields.contains("dns")
                        ? wanted.dns()
                        : current.dns().stream().map(Prefix::address).toList(),
                current.space(),
                fields.contains("default_ttl_seconds") ? wanted.defaultTtlSeconds() : current.defaultTtlSeconds(),
                fields.contains("metadata") ? wanted.metadata() : current.metadata(),
                terms(current.terms(), wanted.terms(), fields),
                current.replicas(),
                options(current, wanted.options(), fields));
    }

    private static Requests.PoolOptions options(PoolSpec current, Requests.PoolOptions wanted, Set<String> fields) {
        RadiusAttribute attribute = current.radiusAttribute();
        String named = attribute == null ? "" : attribute.text();
        return new Requests.PoolOptions(
                "",
                fields.contains("all_addresses")
                        ? wanted.allAddresses()
                        : current.options().allAddresses(),
                fields.contains("radius_attribute") ? wanted.radiusAttribute() : named,
                fields.contains("block_length")
                        ? wanted.blockLength()
                        : current.options().blockLength(),
                fields.contains("shared_range")
                        ? wanted.sharedRange()
                        : Objects.toString(current.options().sharedRange(), ""),
                fields.contains("on_request")
                        ? wanted.onRequest()
                        : current.options().onRequest().stream()
                                .map(AddressRange::toString)
                                .toList());
    }

    private static Requests.Terms terms(PoolTerms current, Requests.Terms wanted, Collection<String> fields) {
        return new Requests.Terms(
                fields.contains("policy") ? wanted.policy() : current.policy(),
                fields.contains("hold_policy") ? wanted.holdPolicy() : current.holdPolicy(),
                either(fields.contains("hold_seconds"), wanted.holdSeconds(), current.holdSeconds()),
                either(fields.contains("quarantine_seconds"), wanted.quarantineSeconds(), current.quarantineSeconds()),
                either(fields.contains("decline_seconds"), wanted.declineSeconds(), current.declineSeconds()),
                either(fields.contains("offer_seconds"), wanted.offerSeconds(), current.offerSeconds()),
                fields.contains("subscriber_limit") ? wanted.subscriberLimit() : current.subscriberLimit(),
                either(fields.contains("history_seconds"), wanted.historySeconds(), current.historySeconds()),
                fields.contains("draining") ? wanted.draining() : current.draining(),
                fields.contains("thresholds")
                        ? wanted.thresholds()
                        : current.thresholds().percents().stream()
                                .map(Long::valueOf)
                                .toList(),
                either(
                        fields.contains("threshold_hysteresis"),
                        wanted.thresholdHysteresis(),
                        hysteresis(current, wanted, fields)));
    }

    /** Returns the current hysteresis, reduced if necessary to stay below the lowest new threshold. */
    private static long hysteresis(PoolTerms current, Requests.Terms wanted, Collection<String> fields) {
        long existing = current.thresholds().hysteresis();
        return fields.contains("thresholds") && !wanted.thresholds().isEmpty()
                ? Math.max(0, Math.min(existing, Collections.min(wanted.thresholds()) - 1))
                : existing;
    }

    private static @Nullable Long either(boolean isUpdated, @Nullable Long wanted, long current) {
        return isUpdated ? wanted : Long.valueOf(current);
    }
}
