package io.nexus.cli.transfer.proposal;

import io.nexus.api.service.pool.NewPoolIds;
import io.nexus.api.service.pool.PoolSuggestions;
import io.nexus.api.v1.PoolSpec;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds a range pool that allocates exactly some parts, and excludes the addresses between them. The parts {@code .5}
 * and {@code .10-.200} give the range {@code .5-.200} with the exclusion {@code .6-.9}.
 */
final class RangePoolBuilder {
    /** A pool has at most 2^32 addresses or prefixes. */
    static final int UNIT_BITS_MAX = 32;

    private static final int IPV4_NEIGHBOUR_BITS = 12;
    private static final int PREFIX_NEIGHBOUR_BITS = 16;

    private final Part first;
    private final List<String> exclusions = new ArrayList<>();
    private final @Nullable AddressRange gateway;
    private AddressRange span;
    private String rangeName;
    private boolean hasLeases;

    /**
     * Consecutive addresses that a pool may allocate.
     *
     * @param subnet null if unknown
     * @param rangeName the name of the dynamic range, or empty; ranges with different names get different pools
     * @param otherName the pool's name if no range has one, or empty
     */
    record Part(
            AddressRange addresses,
            int unitLength,
            @Nullable Prefix subnet,
            String rangeName,
            String otherName,
            boolean hasLeases) {}

    RangePoolBuilder(Part first, @Nullable Prefix gateway) {
        this.first = first;
        this.gateway = gateway == null ? null : AddressRange.of(gateway);
        this.span = first.addresses();
        this.rangeName = first.rangeName();
        this.hasLeases = first.hasLeases();
    }

    AddressRange span() {
        return span;
    }

    /** Returns whether a later part belongs in this pool, provided that no other pool lies in between. */
    boolean suits(Part part) {
        Prefix start = part.addresses().first();
        if (start.family() != span.first().family()
                || part.unitLength() != first.unitLength()
                || !Objects.equals(part.subnet(), first.subnet())
                || !(rangeName.isEmpty() || part.rangeName().isEmpty() || rangeName.equals(part.rangeName()))
                || part.unitLength()
                                - span.span(part.addresses()).coveringPrefix().length()
                        > UNIT_BITS_MAX) {
            return false;
        }
        int neighbourBits = start.family() == Family.IPV4
                ? IPV4_NEIGHBOUR_BITS
                : part.unitLength() < start.length() ? PREFIX_NEIGHBOUR_BITS : UNIT_BITS_MAX;
        return part.subnet() != null
                || part.unitLength() - span.last().commonPrefix(start).length() <= neighbourBits
                || AddressSet.between(span, part.addresses()) == null;
    }

    /** Adds a part that {@link #suits} the pool, or returns false if that needs more exclusions than a pool can have. */
    boolean add(Part part) {
        AddressRange gap = AddressSet.between(span, part.addresses());
        if (gap != null && !gap.equals(gateway)) {
            if (exclusions.size() == PoolRules.EXCLUSIONS_MAX) {
                return false;
            }
            exclusions.add(gap.toString());
        }
        span = span.span(part.addresses());
        rangeName = rangeName.isEmpty() ? part.rangeName() : rangeName;
        hasLeases |= part.hasLeases();
        return true;
    }

    PoolSpec.Builder build(NewPoolIds ids) {
        String name = rangeName.isEmpty() ? first.otherName() : rangeName;
        PoolSpec.Builder pool = PoolSpec.newBuilder()
                .setId(ids.next(name, AddressSet.widened(span.first(), first.unitLength())))
                .setRange(span.firstToLast())
                .addAllExclusions(exclusions)
                .setDefaultTtlSeconds(hasLeases ? PoolSuggestions.LEASE_SECONDS : 0);
        if (first.subnet() != null) {
            pool.setCidr(first.subnet().toString());
        }
        // If a row holds the gateway and the pool has no other address, withholding it would make the pool invalid.
        if (gateway != null && !gateway.equals(span)) {
            pool.setGateway(gateway.first().address());
        }
        return span.first().family() == Family.IPV6 ? pool.setPrefixLength(first.unitLength()) : pool;
    }
}
