package io.nexus.server.service.pool;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.Requests;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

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
                            "The old allocator may still hand out all of %s. Limit it, wait for the accounting packets of its last"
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
        return PoolRequestValidator.spec(merged(current, change), PoolAddressParser.ofChangedPool(current, change));
    }

    /** The addresses in the result are not used, because {@link PoolAddressParser} merges those. */
    private static io.nexus.api.v1.PoolSpec merged(PoolSpec current, Requests.PoolChange change) {
        var wanted = change.body();
        var merged = PoolSpecMapper.message(current).toBuilder();
        if (change.fields().contains("thresholds") && wanted.getThresholdsCount() > 0) {
            // Unless the update sets the hysteresis too, it is reduced to stay below the lowest new threshold.
            int lowest = Math.max(1, Collections.min(wanted.getThresholdsList()));
            merged.setThresholdHysteresis(Math.min(merged.getThresholdHysteresis(), lowest - 1));
        }
        for (String name : change.fields()) {
            FieldDescriptor field = wanted.getDescriptorForType().findFieldByName(name);
            merged.clearField(field);
            if (field.isRepeated() || wanted.hasField(field)) {
                merged.setField(field, wanted.getField(field));
            }
        }
        return merged.build();
    }
}
