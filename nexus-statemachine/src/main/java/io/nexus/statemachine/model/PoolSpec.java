package io.nexus.statemachine.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a pool. {@link PoolRules} checks that the parts fit together, for example that the gateway and the
 * exclusions lie inside the CIDR.
 *
 * @param id unique in the cluster
 * @param space the address space (VRF); only pools in different spaces may overlap
 * @param cidr the pool's addresses, without host bits; for a range pool only the covering prefix, so use
 *     {@link #contains}
 * @param unitLength the prefix length of each allocation: 32 for IPv4, the delegated length for IPv6
 * @param gateway the default gateway, which is never allocated; null if the operator named none
 * @param exclusions ranges that are never allocated
 * @param defaultTtlSeconds the lease time for requests that specify none; 0 means permanent
 * @param terms the lease policy
 * @param origin the CIDR that the pool was created with, from which units are numbered
 * @param replicas 0 for the cluster's replication factor, or 1 for a single-replica pool
 * @param extent the pool's widest CIDR so far, and its pending shrink
 * @param options the pool's range, block length and RADIUS attribute, and whether it allocates every address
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

    /** Returns the pool as an operator would request it, without the record of its growth or shrinking. */
    public PoolSpec asAsked() {
        PoolRange range = range();
        return range != null
                ? withRange(PoolRange.of(range.addresses(), range.subnet()))
                : with(cidr, exclusions, cidr, replicas, PoolExtent.of(cidr));
    }

    public PoolSpec withReplicas(int newReplicas) {
        return with(cidr, exclusions, origin, newReplicas, extent);
    }

    /**
     * Returns this specification as the successor of another, whose unit numbering it keeps so that rows stay valid.
     */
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

    /**
     * Returns this pool with a pending shrink.
     *
     * @param part the part of the CIDR that remains once the rest is unused; null for no shrink
     */
    public PoolSpec shrinkingTo(@Nullable Prefix part) {
        return with(cidr, exclusions, origin, replicas, new PoolExtent(extent.widest(), part));
    }

    /** Returns the part of the CIDR that the pool allocates from: all of it, or the part that it is shrinking to. */
    public Prefix staying() {
        Prefix part = extent.shrinksTo();
        return part == null ? cidr : part;
    }

    /**
     * Returns the address that BNGs use as the pool's default gateway: the explicit one, or else the first host of
     * {@link #staying} (the base address of a /31 or /32). Without an explicit gateway, returns null for an IPv6 pool,
     * a range pool, or a pool that allocates all addresses.
     */
    public @Nullable Prefix assumedGateway() {
        Prefix part = staying();
        if (gateway != null || part.family() != Family.IPV4 || !isSubnet()) {
            return gateway;
        }
        Prefix base = part.firstAddress();
        return new Prefix(base.family(), base.hi(), base.lo() + (part.hasNetworkAddress() ? 1 : 0), base.length());
    }

    /** Returns the default gateway if it lies outside the pool's addresses, where another pool may own it. */
    public @Nullable Prefix outsideGateway() {
        return gateway == null || contains(gateway) ? null : gateway;
    }

    /** Returns this pool with the address added to its exclusions. */
    public PoolSpec excluding(Prefix address) {
        List<AddressRange> extended = new ArrayList<>(exclusions);
        extended.add(new AddressRange(address, address));
        return with(cidr, extended, origin, replicas, extent);
    }

    /**
     * Returns the pool after its pending shrink has completed. The exclusions are clipped to the remaining addresses.
     */
    public PoolSpec shrunk() {
        Prefix part = staying();
        AddressRange remaining = stayingAddresses();
        List<AddressRange> kept = exclusions.stream()
                .filter(remaining::overlaps)
                .map(remaining::intersection)
                .toList();
        PoolSpec next = with(part, kept, origin, replicas, new PoolExtent(extent.widest(), null));
        PoolOptions keptOptions = options.withOnRequest(options.onRequest().stream()
                .filter(remaining::overlaps)
                .map(remaining::intersection)
                .toList());
        PoolRange range = range();
        return next.withOptions(
                range == null
                        ? keptOptions
                        : keptOptions.withRange(new PoolRange(remaining, range.subnet(), range.widest(), null)));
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

    /** True if another allocator may hand out a part of the prefix; see {@link PoolOptions#sharedRange}. */
    public boolean isShared(Prefix prefix) {
        AddressRange shared = options.sharedRange();
        return shared != null && shared.overlaps(prefix);
    }

    /** The lowest {@link FeatureLevel} at which a node may store this pool. */
    public int requiredFeatureLevel() {
        if (options.sharedRange() != null || !options.onRequest().isEmpty()) {
            return FeatureLevel.LEVEL_3;
        }
        if (options.blockLength() != 0) {
            return FeatureLevel.LEVEL_2;
        }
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

    /**
     * {@link #addresses} as the operator writes them: a CIDR, or {@code first-last}.
     * Stored rejections contain this text, so it never changes; the command log fixtures hold it.
     */
    public String addressesText() {
        return range() == null ? cidr.toString() : addresses().firstToLast();
    }

    /**
     * {@link #stayingAddresses} as the operator writes them.
     * Stored rejections contain this text, so it never changes; the command log fixtures hold it.
     */
    public String stayingText() {
        return range() == null ? staying().toString() : stayingAddresses().firstToLast();
    }

    /**
     * The API field that defines the pool's addresses, for error messages.
     * Stored rejections contain this text, so it never changes; the command log fixtures hold it.
     */
    public String addressesField() {
        return range() == null ? "cidr" : "range";
    }

    /**
     * Returns whether this is a single-replica pool. One node decides and stores its allocations, so it keeps
     * serving on that node in any partition, but an acknowledged allocation is durable on only one disk.
     */
    public boolean isSingleReplica() {
        return replicas == 1;
    }

    public PoolSpec {
        if (replicas != 0 && replicas != 1) {
            throw new IllegalArgumentException("The replica count of a pool must be 0 or 1, not " + replicas);
        }
        exclusions = List.copyOf(exclusions);
        dns = List.copyOf(dns);
        metadata =
                java.util.Collections.unmodifiableMap(new TreeMap<>(metadata)); // sorted for a deterministic encoding
    }
}
