package io.nexus.cli.transfer.proposal;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.PoolContents;
import io.nexus.cli.transfer.proposal.Part.Shape;
import io.nexus.cli.transfer.proposal.Part.Use;
import io.nexus.cli.transfer.validation.ImportMark;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.server.service.pool.PoolSuggestions;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.TypedAddresses;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
        this.pieces = pool.spec().getExclusionsCount() + pool.spec().getOnRequestCount() + 1;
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
        return pieces + other.pieces <= piecesMax(span);
    }

    private static int piecesMax(AddressRange span) {
        return span.first().family() == Family.IPV4 ? IPV4_PIECES_MAX : IPV6_PIECES_MAX;
    }

    /** Takes over the parts of a neighbouring new draft. */
    void absorb(PoolDraft other) {
        boolean continues = span.first().compareTo(other.span.first()) < 0 && AddressSet.joins(span, other.span);
        boolean endsDynamic = !parts.isEmpty() && parts.get(parts.size() - 1).use() == Use.DYNAMIC;
        boolean needsEntry = isStated && (other.has(Use.LEASED) || (endsDynamic && other.has(Use.FIXED)));
        pieces += other.pieces - (continues && !needsEntry ? 1 : 0);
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
            Collection<AddressRange> earlier = members(existing).ranges();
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

    private static AddressSet members(KnownPool pool) {
        AddressSet members = new AddressSet();
        parse(pool.spec().getExclusionsList()).gapsIn(pool.addresses()).forEach(members::add);
        return members;
    }

    /** Returns the addresses that a newcomer may get if they are members: the stated ranges, or else the leased addresses. */
    AddressSet dynamicMembers() {
        AddressSet dynamic = existing != null && wasStated == isStated ? dynamicMembers(existing) : new AddressSet();
        AddressSet fixed = existing != null ? members(existing).without(dynamic) : new AddressSet();
        parts.forEach(
                part -> (part.use() == (isStated ? Use.DYNAMIC : Use.LEASED) ? dynamic : fixed).add(part.addresses()));
        return isStated ? dynamic : dynamic.without(fixed);
    }

    private static AddressSet dynamicMembers(KnownPool pool) {
        return members(pool).without(parse(pool.spec().getOnRequestList()));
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

    PoolSpec build(String space, AddressSet members, AddressSet dynamic, SpaceNetworks networks) {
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
        setAddresses(pool.putAllMetadata(metadata), span, members, dynamic);
        if (!isStated && pool.getOnRequestCount() > piecesMax(span)) {
            pool.clearOnRequest().addOnRequest(span.toString()); // A guess promises newcomers no address.
        }
        return new ImportMark(name, isStated).on(pool.build());
    }

    /** Sets the range, excludes all but the members, and puts the members that are not dynamic on request. */
    private static void setAddresses(PoolSpec.Builder pool, AddressRange span, AddressSet members, AddressSet dynamic) {
        pool.setRange(span.firstToLast()).clearExclusions().clearOnRequest();
        members.gapsIn(span).forEach(gap -> pool.addExclusions(gap.toString()));
        dynamic.gapsIn(span).stream()
                .flatMap(gap -> Stream.ofNullable(members.spanIn(gap)))
                .forEach(range -> pool.addOnRequest(range.toString()));
    }

    private static AddressSet parse(List<String> ranges) {
        AddressSet set = new AddressSet();
        ranges.forEach(text -> set.add(TypedAddresses.range(text).get()));
        return set;
    }

    private static @Nullable Prefix cidr(PoolSpec pool) {
        return pool.getCidr().isEmpty()
                ? null
                : TypedAddresses.subnet(pool.getCidr()).get();
    }
}
