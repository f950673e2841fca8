package io.nexus.server.service.pool;

import io.nexus.api.v1.PoolSpec;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import java.util.Objects;

/** Converts the stored definition of a pool to its {@code nexus.v1} message. {@link PoolRequestValidator} does the reverse. */
public final class PoolSpecMapper {
    private PoolSpecMapper() {}

    public static PoolSpec message(io.nexus.statemachine.model.PoolSpec spec) {
        PoolSpec.Builder builder = PoolSpec.newBuilder()
                .setId(spec.id())
                .setCidr(spec.subnet().toString())
                .setPrefixLength(spec.unitLength())
                .setSpace(spec.space())
                .setDefaultTtlSeconds(spec.defaultTtlSeconds())
                .setReplicas(spec.replicas())
                .putAllMetadata(spec.metadata());
        spec.exclusions().forEach(range -> builder.addExclusions(range.toString()));
        spec.dns().forEach(server -> builder.addDns(server.address()));
        put(spec.terms(), builder);
        put(spec.options(), builder);
        Prefix gateway = spec.gateway();
        return (gateway == null ? builder : builder.setGateway(gateway.address())).build();
    }

    private static void put(PoolTerms terms, PoolSpec.Builder spec) {
        spec.setPolicyValue(terms.policy().code())
                .setHoldPolicyValue(terms.holdPolicy().code())
                .setHoldSeconds(terms.holdSeconds())
                .setQuarantineSeconds(terms.quarantineSeconds())
                .setDeclineSeconds(terms.declineSeconds())
                .setOfferSeconds(terms.offerSeconds())
                .setSubscriberLimit(terms.subscriberLimit())
                .setHistorySeconds(terms.historySeconds())
                .setDraining(terms.draining())
                .addAllThresholds(terms.thresholds().percents())
                .setThresholdHysteresis(terms.thresholds().hysteresis());
    }

    private static void put(PoolOptions options, PoolSpec.Builder spec) {
        spec.setAllAddresses(options.allAddresses())
                .setBlockLength(options.blockLength())
                .setSharedRange(Objects.toString(options.sharedRange(), ""));
        options.onRequest().forEach(range -> spec.addOnRequest(range.toString()));
        if (options.range() != null) {
            spec.setRange(options.range().addresses().firstToLast());
        }
        if (options.radiusAttribute() != null) {
            spec.setRadiusAttribute(options.radiusAttribute().text());
        }
    }
}
