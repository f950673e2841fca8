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
 * @param cidr all of it, without host bits; for a range pool only the covering prefix, so use {@link #contains}
 * @param unitLength length of what is handed out: 32 for IPv4, the delegated length for IPv6
 * @param gateway never handed out; null where the operator gave none
 * @param exclusions ranges never handed out
 * @param defaultTtlSeconds lease time where the request names none; 0 means permanent
 * @param terms how addresses are given out and taken back
 * @param origin the CIDR that the pool was created with: units are counted from it
 * @param replicas 0: as many as the cluster's segments have; 1: it lives in the segment of one node alone
 * @param extent what it had before, and whether it gives a part of its CIDR up
 * @param options its range, its RADIUS attribute, and whether it hands out every address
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
        PoolRange range = range();
        return range != null
                ? withRange(PoolRange.of(range.addresses(), range.subnet()))
                : with(cidr, exclusions, cidr, replicas, PoolExtent.of(cidr));
    }

    public PoolSpec withReplicas(int newReplicas) {
        return with(cidr, exclusions, origin, newReplicas, extent);
    }

    /** This as what another pool becomes: its rows keep their units. */
    public PoolSpec after(PoolSpec before) {
        Prefix widest = cidr.contains(before.extent.widest()) ? cidr : before.extent.widest();
        PoolSpec next = with(cidr, exclusions, before.origin, replicas, new PoolExtent(widest, extent.shrinksTo()));
        PoolRange range = range();
        if (range == null || cidr.family() != before.cidr.family()) {
            return next;
        }
        AddressRange everOwned = before.everOwned().span(range.addresses());
        return next.withOptions(
                options.withRange(new PoolRange(range.addresses(), range.subnet(), everOwned, range.shrinksTo())));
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
     * and a /32 the base address). Null: none is named, and the pool is IPv6, a range, or hands out all addresses.
     */
    public @Nullable Prefix assumedGateway() {
        Prefix part = staying();
        if (gateway != null || part.family() != Family.IPV4 || !isSubnet()) {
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
        AddressRange remaining = stayingAddresses();
        List<AddressRange> kept = exclusions.stream()
                .filter(remaining::overlaps)
                .map(remaining::intersection)
                .toList();
        PoolSpec next = with(part, kept, origin, replicas, new PoolExtent(extent.widest(), null));
        PoolRange range = range();
        return range == null
                ? next
                : next.withOptions(options.withRange(new PoolRange(remaining, range.subnet(), range.widest(), null)));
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

    /** The lowest {@link FeatureLevel} at which a node may store this pool. */
    public int requiredFeatureLevel() {
        return options.equals(PoolOptions.DEFAULT) ? FeatureLevel.BASE : FeatureLevel.LEVEL_1;
    }

    /** This pool as a range pool whose units are numbered from the covering prefix of the range. */
    public PoolSpec withRange(PoolRange range) {
        Prefix covering = range.addresses().coveringPrefix();
        AddressRange part = range.shrinksTo();
        PoolExtent newExtent =
                new PoolExtent(range.widest().coveringPrefix(), part == null ? null : part.coveringPrefix());
        return with(covering, exclusions, covering, replicas, newExtent).withOptions(options.withRange(range));
    }

    /** Null if the pool owns its whole CIDR. */
    public @Nullable PoolRange range() {
        return options.range();
    }

    /** True if the pool is a whole subnet: it holds its own gateway and withholds the subnet's special addresses. */
    public boolean isSubnet() {
        return range() == null && !options.allAddresses();
    }

    /** The CIDR that the API reports. */
    public Prefix subnet() {
        PoolRange range = range();
        return range == null ? cidr : range.subnet();
    }

    /** The addresses that the pool owns. No other pool of the space owns any of them. */
    public AddressRange addresses() {
        PoolRange range = range();
        return range == null ? AddressRange.of(cidr) : range.addresses();
    }

    /** The addresses that the pool keeps: all of them, or the part that it shrinks to. */
    public AddressRange stayingAddresses() {
        PoolRange range = range();
        return range == null ? AddressRange.of(staying()) : range.staying();
    }

    /** A range that contains every address that the pool ever owned. */
    public AddressRange everOwned() {
        PoolRange range = range();
        return range == null ? AddressRange.of(extent.widest()) : range.widest();
    }

    /** True if the pool owns every address of the prefix. */
    public boolean contains(Prefix prefix) {
        PoolRange range = range();
        return range == null ? cidr.contains(prefix) : range.addresses().contains(AddressRange.of(prefix));
    }

    /** {@link #addresses} as the operator writes them: a CIDR, or {@code first-last}. */
    public String addressesText() {
        return range() == null ? cidr.toString() : addresses().firstToLast();
    }

    /** {@link #stayingAddresses} as the operator writes them. */
    public String stayingText() {
        return range() == null ? staying().toString() : stayingAddresses().firstToLast();
    }

    /** The API field that defines the pool's addresses, for error messages. */
    public String addressesField() {
        return range() == null ? "cidr" : "range";
    }

    /** True if one node alone decides and keeps it: it goes on in any partition, and what it answered is on one disk. */
    public boolean isLone() {
        return replicas == 1;
    }

    public PoolSpec {
        if (replicas != 0 && replicas != 1) {
            throw new IllegalArgumentException("The replica count of a pool must be 0 or 1, not " + replicas);
        }
        exclusions = List.copyOf(exclusions);
        dns = List.copyOf(dns);
        metadata =
                java.util.Collections.unmodifiableMap(new TreeMap<>(metadata)); // sorted: encoded the same everywhere
    }
}
