package io.nexus.statemachine.model;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the {@link PoolSpec} of a new pool, with the default lease policy, replication factor and options. */
public final class PoolSpecBuilder {
    private final String id;
    private final String space;
    private final Prefix cidr;
    private final int unitLength;
    private final @Nullable Prefix gateway;
    private final List<AddressRange> exclusions;
    private final List<Prefix> dns;
    private final long defaultTtlSeconds;
    private final Map<String, String> metadata;
    private PoolTerms terms = PoolTerms.DEFAULT;
    private Prefix origin;
    private int replicas;

    public PoolSpecBuilder(
            String id,
            String space,
            Prefix cidr,
            int unitLength,
            @Nullable Prefix gateway,
            List<AddressRange> exclusions,
            List<Prefix> dns,
            long defaultTtlSeconds,
            Map<String, String> metadata) {
        this.id = id;
        this.space = space;
        this.cidr = cidr;
        this.unitLength = unitLength;
        this.gateway = gateway;
        this.exclusions = exclusions;
        this.dns = dns;
        this.defaultTtlSeconds = defaultTtlSeconds;
        this.metadata = metadata;
        this.origin = cidr;
    }

    public PoolSpecBuilder terms(PoolTerms value) {
        terms = value;
        return this;
    }

    public PoolSpecBuilder origin(Prefix value) {
        origin = value;
        return this;
    }

    public PoolSpecBuilder replicas(int value) {
        replicas = value;
        return this;
    }

    public PoolSpec build() {
        return new PoolSpec(
                id,
                space,
                cidr,
                unitLength,
                gateway,
                exclusions,
                dns,
                defaultTtlSeconds,
                metadata,
                terms,
                origin,
                replicas,
                PoolExtent.of(cidr),
                PoolOptions.DEFAULT);
    }
}
