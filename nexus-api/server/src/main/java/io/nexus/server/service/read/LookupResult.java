package io.nexus.server.service.read;

import io.nexus.statemachine.allocator.session.UnboundLeases;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Identity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The allocations that a lookup found.
 *
 * @param allocations in {@link #DISPLAY_ORDER}, unless a caller has reordered them
 * @param asOf the position and staleness of each segment that was read
 */
public record LookupResult(List<Allocation> allocations, List<ReadPosition> asOf) {
    /** IPv4 before IPv6, then newest first. */
    public static final Comparator<Allocation> DISPLAY_ORDER = Comparator.comparing(
                    (Allocation allocation) -> allocation.prefix().family())
            .thenComparing(Allocation::allocatedAtMillis, Comparator.reverseOrder())
            .thenComparing(Allocation::prefix);

    /**
     * Moves a subscriber's lease with IAID 0 ahead of the further leases that an import has numbered in the same pool. Many
     * callers use only the first result, and their allocate and renew requests, which have no IAID, find that lease.
     */
    public LookupResult withPrimaryLeaseFirst() {
        if (allocations.size() < 2) {
            return this;
        }
        List<Allocation> ordered = new ArrayList<>(allocations);
        Map<String, Integer> firstNumbered = new HashMap<>();
        for (int i = 0; i < ordered.size(); i++) {
            Allocation lease = ordered.get(i);
            Identity holder = lease.holder();
            if (UnboundLeases.isNumberedLine(holder) || UnboundLeases.isNumberedSession(holder)) {
                firstNumbered.putIfAbsent(lease.poolId(), i);
            } else if (holder.iaid() == 0 && holder.duid().length == 0) {
                Collections.swap(ordered, i, firstNumbered.getOrDefault(lease.poolId(), i));
            }
        }
        return new LookupResult(ordered, asOf);
    }

    /** Merges and sorts the allocations of several segments. */
    static LookupResult of(Collection<List<Allocation>> bySegment, List<ReadPosition> positions) {
        List<Allocation> all = new ArrayList<>();
        bySegment.forEach(all::addAll);
        all.sort(DISPLAY_ORDER);
        return new LookupResult(all, positions);
    }
}
