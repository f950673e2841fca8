package io.nexus.cli.transfer.proposal;

import io.nexus.api.service.pool.PoolSuggestions;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.PoolContents;
import io.nexus.cli.transfer.proposal.Part.Shape;
import io.nexus.cli.transfer.proposal.Part.Use;
import io.nexus.cli.transfer.validation.ImportMark;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.TypedAddresses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A range pool while the import plans it: a new one, or one of an earlier import. The pool allocates its <em>members</em> and
 * excludes the addresses between them. The members {@code .5} and {@code .10-.200} give the range {@code .5-.200} with the
 * exclusion {@code .6-.9}.
 */
final class PoolDraft {
    /** These limits leave room for the exclusions of later files, in a pool and in a request of 64 KiB. */
    private static final int IPV4_PIECES_MAX = 768;

    private static final int IPV6_PIECES_MAX = 384;
    private static final int GUESSED_SUBNET_LENGTH = 24;

    final @Nullable KnownPool existing;
    final List<Part> parts = new ArrayList<>();
    final Map<String, String> metadata = new HashMap<>();
    Shape shape;
    String id = "";
    String name;
    boolean isStated;
    AddressRange span;

    @Nullable
    Prefix subnet;

    private final Supplier<PoolContents> reader;
    private @Nullable PoolContents contents;
    private boolean wasStated;
    /** An upper bound of the number of separate ranges of members. */
    private int pieces;

    PoolDraft(Part first, boolean isStated) {
        this.existing = null;
        this.reader = () -> PoolContents.EMPTY;
        this.shape = first.shape();
        this.name = first.name();
        this.isStated = isStated;
        this.span = first.addresses();
        this.subnet = first.subnet();
        this.pieces = 1;
        parts.add(first);
    }

    PoolDraft(KnownPool pool, ImportMark mark, Supplier<PoolContents> reader) {
        this.existing = pool;
        this.reader = reader;
        this.shape = new Shape(pool.unitLength(), pool.attribute());
        this.id = pool.id();
        this.name = mark.name();
        this.isStated = mark.isStated();
        this.wasStated = isStated;
        this.span = pool.addresses();
        this.subnet = pool.spec().getGateway().isEmpty() ? null : cidr(pool.spec());
        this.pieces = pool.spec().getExclusionsCount() + 1;
        metadata.putAll(pool.spec().getMetadataMap());
    }

    /** Adds a part that lies inside the span. */
    void add(Part part) {
        parts.add(part);
        pieces++;
        if (subnet == null && part.subnet() != null && span.isInside(part.subnet())) {
            subnet = part.subnet();
        }
    }

    boolean hasRoomFor(PoolDraft other) {
        return pieces + other.pieces <= (span.first().family() == Family.IPV4 ? IPV4_PIECES_MAX : IPV6_PIECES_MAX);
    }

    /** Takes over the parts of a neighbouring new draft. */
    void absorb(PoolDraft other) {
        boolean continues = span.first().compareTo(other.span.first()) < 0 && AddressSet.joins(span, other.span);
        pieces += other.pieces - (continues && !(isStated && other.has(Use.LEASED)) ? 1 : 0);
        parts.addAll(other.parts);
        span = span.span(other.span);
        subnet = subnet == null ? other.subnet : subnet;
        isStated |= other.isStated;
    }

    boolean has(Use use) {
        return parts.stream().anyMatch(part -> part.use() == use);
    }

    /** Reads the cluster on the first call. */
    PoolContents contents() {
        if (contents == null) {
            contents = reader.get();
        }
        return contents;
    }

    /**
     * Returns the members after the import. A fixed address is always one. A leased address is one only while the pool is a
     * guess, so stated ranges replace the guess.
     *
     * @param blocked the addresses that no newcomer may get
     */
    AddressSet members(AddressSet blocked) {
        AddressSet members = new AddressSet();
        if (existing != null) {
            List<AddressRange> earlier = exclusions(existing.spec()).gapsIn(existing.addresses());
            if (wasStated == isStated) {
                earlier.forEach(range -> blocked.gapsIn(range).forEach(members::add));
            }
            if (wasStated != isStated || earlier.stream().anyMatch(blocked::overlaps)) {
                contents().fixed().forEach(unit -> members.add(AddressRange.of(unit)));
            }
        }
        for (Part part : parts) {
            if (part.use() != Use.LEASED || !(isStated || blocked.overlaps(part.addresses()))) {
                members.add(part.addresses());
            }
        }
        return members.wholePrefixes(shape.length());
    }

    /** Returns the fixed addresses outside the dynamic ranges that this import adds to a pool with stated ranges. */
    List<AddressRange> newFixedMembers(AddressSet blocked) {
        if (!isStated) {
            return List.of();
        }
        AddressSet pooled = new AddressSet();
        if (existing != null && wasStated) {
            exclusions(existing.spec()).gapsIn(existing.addresses()).forEach(pooled::add);
        }
        parts.stream().filter(part -> part.use() == Use.DYNAMIC).forEach(part -> pooled.add(part.addresses()));
        return members(blocked).ranges().stream()
                .flatMap(range -> pooled.gapsIn(range).stream())
                .toList();
    }

    /** Returns the members and the addresses of the file's leases that the pool has yet to allocate. */
    AddressSet withNewLeases(AddressSet members) {
        List<Part> outside = parts.stream()
                .filter(part -> !members.overlaps(part.addresses()))
                .toList();
        if (outside.isEmpty()) {
            return members;
        }
        AddressSet allocated = new AddressSet();
        contents().leased().forEach(unit -> allocated.add(AddressRange.of(unit)));
        AddressSet all = new AddressSet();
        members.ranges().forEach(all::add);
        outside.stream()
                .map(Part::addresses)
                .filter(unit -> !allocated.overlaps(unit))
                .forEach(all::add);
        return all;
    }

    PoolSpec build(String space, AddressSet members, SpaceNetworks networks) {
        Family family = span.first().family();
        PoolSpec.Builder pool = existing != null
                ? existing.spec().toBuilder()
                : PoolSpec.newBuilder()
                        .setId(id)
                        .setSpace(space.equals(KnownPool.DEFAULT_SPACE) ? "" : space)
                        .setPrefixLength(family == Family.IPV6 ? shape.length() : 0)
                        .setDefaultTtlSeconds(PoolSuggestions.LEASE_SECONDS);
        if (existing == null || existing.attribute() != shape.attribute()) {
            boolean isDefault = shape.attribute() == RadiusAttribute.defaultFor(family, shape.length());
            pool.setRadiusAttribute(isDefault ? "" : shape.attribute().text());
        }
        Prefix cidr = existing != null
                ? cidr(existing.spec())
                : isStated || family == Family.IPV6 ? null : AddressSet.widened(span.first(), GUESSED_SUBNET_LENGTH);
        cidr = subnet != null && (cidr == null || !wasStated) ? subnet : cidr;
        if (cidr != null) {
            cidr = cidr.commonPrefix(span.coveringPrefix());
            pool.setCidr(cidr.toString());
            Prefix gateway =
                    pool.getGateway().isEmpty() && shape.length() == family.bits() ? networks.gatewayOf(cidr) : null;
            // The cluster refuses a gateway that is the pool's only address, or that a subscriber holds.
            if (gateway != null
                    && !List.copyOf(members.ranges()).equals(List.of(AddressRange.of(gateway)))
                    && !contents().fixed().contains(gateway)
                    && !contents().leased().contains(gateway)) {
                pool.setGateway(gateway.address());
            }
        }
        pool.setRange(span.firstToLast()).clearExclusions().putAllMetadata(metadata);
        members.gapsIn(span).forEach(gap -> pool.addExclusions(gap.toString()));
        return new ImportMark(name, isStated).on(pool.build());
    }

    private static AddressSet exclusions(PoolSpec pool) {
        AddressSet excluded = new AddressSet();
        pool.getExclusionsList()
                .forEach(text -> excluded.add(TypedAddresses.range(text).get()));
        return excluded;
    }

    private static @Nullable Prefix cidr(PoolSpec pool) {
        return pool.getCidr().isEmpty()
                ? null
                : TypedAddresses.subnet(pool.getCidr()).get();
    }
}
