package io.nexus.statemachine.compat;

import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.List;
import java.util.Map;

/** Creates the pools that the generators of the command logs use. */
public final class PoolSpecs {
    private PoolSpecs() {}

    public static Prefix prefix(String text) {
        return AddressText.parseAddressOrPrefix(text).get();
    }

    /**
     * Returns a pool in the default space. It allocates IPv4 addresses or IPv6 /56 prefixes.
     *
     * @param addresses a CIDR, or {@code first-last} for a range pool
     */
    public static PoolSpec pool(String id, String addresses) {
        return pool(id, addresses, PoolSpec.DEFAULT_SPACE, addresses.contains(":") ? 56 : 32, 600, PoolTerms.DEFAULT);
    }

    public static PoolSpec pool(
            String id, String addresses, String space, int unitLength, long ttlSeconds, PoolTerms terms) {
        AddressRange range = AddressRange.parse(addresses).get();
        Prefix cidr = range.coveringPrefix();
        PoolSpec spec = new PoolSpecBuilder(
                        id, space, cidr, unitLength, null, List.of(), List.of(), ttlSeconds, Map.of())
                .terms(terms)
                .build();
        return PoolRange.isRange(addresses) ? spec.withRange(PoolRange.of(range, cidr)) : spec;
    }

    /** Returns a range pool with a pending shrink to {@code first-last}. */
    public static PoolSpec shrinking(PoolSpec spec, String remaining) {
        PoolRange range = spec.range();
        AddressRange part = AddressRange.parse(remaining).get();
        return spec.withRange(new PoolRange(range.addresses(), range.subnet(), range.widest(), part))
                .after(spec);
    }

    public static PoolSpec withAttribute(PoolSpec spec, RadiusAttribute attribute) {
        return spec.withOptions(
                new PoolOptions(attribute, spec.options().allAddresses(), spec.range(), 0, null, List.of()));
    }

    /** Returns a range pool with a default gateway, which may lie outside the range. */
    public static PoolSpec withGateway(PoolSpec spec, String gateway) {
        return new PoolSpecBuilder(
                        spec.id(),
                        spec.space(),
                        spec.cidr(),
                        spec.unitLength(),
                        prefix(gateway),
                        spec.exclusions(),
                        spec.dns(),
                        spec.defaultTtlSeconds(),
                        spec.metadata())
                .build()
                .withRange(spec.range());
    }

    public static PoolSpec withBlocks(PoolSpec spec, int blockLength) {
        return spec.withOptions(spec.options().withBlockLength(blockLength));
    }

    public static PoolSpec withAllAddresses(PoolSpec spec) {
        return spec.withOptions(new PoolOptions(spec.radiusAttribute(), true, spec.range(), 0, null, List.of()));
    }
}
