package io.nexus.statemachine.allocator.radius;

import io.nexus.statemachine.allocator.index.ReservationIndex;
import io.nexus.statemachine.allocator.index.WidePrefixIndex;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.SessionTiming;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;

/** Decides how leases record the {@linkplain WidePrefixIndex wide prefixes} that an accounting report names. */
final class WidePrefixReports {
    private WidePrefixReports() {}

    /**
     * Returns the named prefixes, and one unreserved unit for each wide prefix whose named units are all reserved. A unit that
     * is reserved for another subscriber gets no lease, so no row would record that prefix.
     */
    static List<Prefix> withUnreservedUnits(PoolState pool, List<Prefix> named) {
        ReservationIndex reservations = pool.reservations();
        if (reservations.size() == 0) {
            return named;
        }
        AddressPlan plan = pool.plan();
        Prefix cidr = pool.entry().spec().cidr();
        LongPredicate isUnreserved = unit -> reservations.claimantOf(unit) == null;
        List<Prefix> all = new ArrayList<>(named);
        for (Prefix wide : named) {
            if (wide.length() < pool.entry().spec().unitLength()
                    && wide.overlaps(cidr)
                    && named.stream()
                            .filter(wide::contains)
                            .flatMapToLong(prefix -> plan.unit(prefix).stream())
                            .noneMatch(isUnreserved)) {
                Arrays.stream(plan.allocatableUnits(AddressRange.of(wide).within(cidr), reservations.size() + 1))
                        .filter(isUnreserved)
                        .findFirst()
                        .ifPresent(unit -> all.add(plan.prefix(unit)));
            }
        }
        return all;
    }

    /**
     * Returns the bits that the widest named prefix around a lease spans, as 16 for a /40 around a /56. The result may exceed
     * the pool, which can grow into the prefix.
     */
    static int spannedBits(Prefix lease, List<Prefix> named) {
        int bits = 0;
        for (Prefix reported : named) {
            if (reported.length() < lease.length() && reported.contains(lease)) {
                bits = Math.max(bits, lease.length() - reported.length());
            }
        }
        return Math.min(bits, SessionTiming.SPANNED_BITS_MAX);
    }
}
