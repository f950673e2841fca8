package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Lists the fields in which two pool specifications differ, by their API names. */
final class SpecDifference {
    private SpecDifference() {}

    /** Rejects the creation of a pool whose id exists with a different specification. */
    static Rejected refusal(PoolSpec existing, PoolSpec requested) {
        return new Rejected(
                Reason.POOL_EXISTS,
                "id",
                "Pool '" + requested.id() + "' already exists with different settings: "
                        + String.join(", ", between(existing, requested))
                        + ". Choose another id, or delete the pool first.");
    }

    static List<String> between(PoolSpec a, PoolSpec b) {
        List<String> fields = new ArrayList<>();
        add(fields, "cidr", a.subnet(), b.subnet());
        add(fields, "range", a.range() == null ? null : a.addresses(), b.range() == null ? null : b.addresses());
        add(fields, "all_addresses", a.options().allAddresses(), b.options().allAddresses());
        add(fields, "shared_range", a.options().sharedRange(), b.options().sharedRange());
        add(fields, "on_request", a.options().onRequest(), b.options().onRequest());
        add(fields, "block_length", a.options().blockLength(), b.options().blockLength());
        add(fields, "radius_attribute", a.radiusAttribute(), b.radiusAttribute());
        add(fields, "prefix_length", a.unitLength(), b.unitLength());
        add(fields, "gateway", a.gateway(), b.gateway());
        add(fields, "exclusions", a.exclusions(), b.exclusions());
        add(fields, "dns", a.dns(), b.dns());
        add(fields, "space", a.space(), b.space());
        add(fields, "default_ttl_seconds", a.defaultTtlSeconds(), b.defaultTtlSeconds());
        add(fields, "metadata", a.metadata(), b.metadata());
        add(fields, "replicas", a.replicas(), b.replicas());
        addTerms(fields, a.terms(), b.terms());
        return fields;
    }

    private static void addTerms(List<String> fields, PoolTerms a, PoolTerms b) {
        add(fields, "policy", a.policy(), b.policy());
        add(fields, "hold_policy", a.holdPolicy(), b.holdPolicy());
        add(fields, "hold_seconds", a.holdSeconds(), b.holdSeconds());
        add(fields, "quarantine_seconds", a.quarantineSeconds(), b.quarantineSeconds());
        add(fields, "decline_seconds", a.declineSeconds(), b.declineSeconds());
        add(fields, "offer_seconds", a.offerSeconds(), b.offerSeconds());
        add(fields, "subscriber_limit", a.subscriberLimit(), b.subscriberLimit());
        add(fields, "history_seconds", a.historySeconds(), b.historySeconds());
        add(fields, "draining", a.draining(), b.draining());
        add(fields, "thresholds", a.thresholds().percents(), b.thresholds().percents());
        add(
                fields,
                "threshold_hysteresis",
                a.thresholds().hysteresis(),
                b.thresholds().hysteresis());
    }

    private static void add(List<String> fields, String name, @Nullable Object a, @Nullable Object b) {
        if (!Objects.equals(a, b)) {
            fields.add(name);
        }
    }
}
