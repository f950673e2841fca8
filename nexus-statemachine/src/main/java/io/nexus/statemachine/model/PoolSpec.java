package io.nexus.statemachine.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What an operator asked for when creating a pool. Validity of the parts against each other (gateway and exclusions
 * inside the CIDR, unit count) is checked by {@code PoolRules}.
 *
 * @param id unique in the cluster
 * @param space address space (VRF); pools overlap only across spaces
 * @param cidr all of it, without host bits
 * @param unitLength length of what is handed out: 32 for IPv4, the delegated length for IPv6
 * @param gateway never handed out; null where the operator gave none
 * @param exclusions ranges never handed out
 * @param defaultTtlSeconds lease time where the request names none; 0 means permanent
 * @param terms how addresses are given out and taken back
 * @param origin the CIDR that the pool was created with: units are counted from it
 * @param replicas 0: as many as the cluster's segments have; 1: it lives in the segment of one node alone
 * @param extent what it had before, and whether it gives a part of its CIDR up
 * @param options its RADIUS attribute, and whether it hands out every address
 */
public record PoolSpec(
        String id,
        String space,
        Prefix cidr,
        int unitLength,
        @Nullable Prefix gateway,
        List<AddressRange> exclusions,
        List<Prefix> dns,
        long defaultTtlSeconds,
        Map<String, String> metadata,
        PoolTerms terms,
        Prefix origin,
        int replicas,
        PoolExtent extent,
        PoolOptions options) {
    public static final String DEFAULT_SPACE = "default";

    /** With the default options. */
    public PoolSpec(
            String id,
            String space,
            Prefix cidr,
            int unitLength,
            @Nullable Prefix gateway,
            List<AddressRange> exclusions,
            List<Prefix> dns,
            long defaultTtlSeconds,
            Map<String, String> metadata,
            PoolTerms terms,
            Prefix origin,
            int replicas,
            PoolExtent extent) {
        this(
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
                extent,
                PoolOptions.DEFAULT);
    }

    /** That never had another CIDR than one inside of this. */
    public PoolSpec(
            String id,
            String space,
            Prefix cidr,
            int unitLength,
            @Nullable Prefix gateway,
            List<AddressRange> exclusions,
            List<Prefix> dns,
            long defaultTtlSeconds,
            Map<String, String> metadata,
            PoolTerms terms,
            Prefix origin,
            int replicas) {
        this(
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
                PoolExtent.of(cidr));
    }

    /** With as many replicas as the cluster's segments have. */
    public PoolSpec(
            String id,
            String space,
            Prefix cidr,
            int unitLength,
            @Nullable Prefix gateway,
            List<AddressRange> exclusions,
            List<Prefix> dns,
            long defaultTtlSeconds,
            Map<String, String> metadata,
            PoolTerms terms,
            Prefix origin) {
        this(id, space, cidr, unitLength, gateway, exclusions, dns, defaultTtlSeconds, metadata, terms, origin, 0);
    }

    /** Of a new pool. */
    public PoolSpec(
            String id,
            String space,
            Prefix cidr,
            int unitLength,
            @Nullable Prefix gateway,
            List<AddressRange> exclusions,
            List<Prefix> dns,
            long defaultTtlSeconds,
            Map<String, String> metadata,
            PoolTerms terms) {
        this(id, space, cidr, unitLength, gateway, exclusions, dns, defaultTtlSeconds, metadata, terms, cidr);
    }

    /** With the default terms. */
    public PoolSpec(
            String id,
            String space,
            Prefix cidr,
            int unitLength,
            @Nullable Prefix gateway,
            List<AddressRange> exclusions,
            List<Prefix> dns,
            long defaultTtlSeconds,
            Map<String, String> metadata) {
        this(id, space, cidr, unitLength, gateway, exclusions, dns, defaultTtlSeconds, metadata, PoolTerms.DEFAULT);
    }

    /** As an operator would ask for it: without a memory of how it grew or shrank. */
    public PoolSpec asAsked() {
        return with(cidr, exclusions, cidr, replicas, PoolExtent.of(cidr));
    }

    public PoolSpec withReplicas(int newReplicas) {
        return with(cidr, exclusions, origin, newReplicas, extent);
    }

    /** This as what another pool becomes: its rows keep their units. */
    public PoolSpec after(PoolSpec before) {
        Prefix widest = cidr.contains(before.extent.widest()) ? cidr : before.extent.widest();
        return with(cidr, exclusions, before.origin, replicas, new PoolExtent(widest, extent.shrinksTo()));
    }

    /** @param part of the CIDR, which stays when nobody has anything in the rest; null: all of it stays */
    public PoolSpec shrinkingTo(@Nullable Prefix part) {
        return with(cidr, exclusions, origin, replicas, new PoolExtent(extent.widest(), part));
    }

    /** What of the CIDR is given out: all of it, or the part that stays. */
    public Prefix staying() {
        Prefix part = extent.shrinksTo();
        return part == null ? cidr : part;
    }

    /**
     * What gateways take for their own address: the one that is named, else the first host of what stays of an IPv4 pool (of a /31
     * and a /32 the base address). Null: an IPv6 pool without one.
     */
    public @Nullable Prefix assumedGateway() {
        Prefix part = staying();
        if (gateway != null || part.family() != Family.IPV4) {
            return gateway;
        }
        Prefix base = part.firstAddress();
        return new Prefix(base.family(), base.hi(), base.lo() + (part.hasNetworkAddress() ? 1 : 0), base.length());
    }

    /** The same, but that it never hands this address out. */
    public PoolSpec excluding(Prefix address) {
        List<AddressRange> more = new ArrayList<>(exclusions);
        more.add(new AddressRange(address, address));
        return with(cidr, more, origin, replicas, extent);
    }

    /** The pool once it has shrunk; exclusions are cut to what stays. */
    public PoolSpec shrunk() {
        Prefix part = staying();
        List<AddressRange> kept = exclusions.stream()
                .filter(range -> range.overlaps(part))
                .map(range -> range.within(part))
                .toList();
        return with(part, kept, origin, replicas, new PoolExtent(extent.widest(), null));
    }

    private PoolSpec with(
            Prefix newCidr, List<AddressRange> newExclusions, Prefix newOrigin, int newReplicas, PoolExtent newExtent) {
        return new PoolSpec(
                id,
                space,
                newCidr,
                unitLength,
                gateway,
                newExclusions,
                dns,
                defaultTtlSeconds,
                metadata,
                terms,
                newOrigin,
                newReplicas,
                newExtent,
                options);
    }

    public PoolSpec withOptions(PoolOptions newOptions) {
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
                extent,
                newOptions);
    }

    /** The attribute that the operator named; null if none. {@link RadiusAttribute#of} applies the default. */
    public @Nullable RadiusAttribute radiusAttribute() {
        return options.radiusAttribute();
    }

    /** True if one node alone decides and keeps it: it goes on in any partition, and what it answered is on one disk. */
    public boolean isLone() {
        return replicas == 1;
    }

    public PoolSpec {
        if (replicas != 0 && replicas != 1) {
            throw new IllegalArgumentException(replicas + " replicas");
        }
        exclusions = List.copyOf(exclusions);
        dns = List.copyOf(dns);
        metadata =
                java.util.Collections.unmodifiableMap(new TreeMap<>(metadata)); // sorted: encoded the same everywhere
    }
}
