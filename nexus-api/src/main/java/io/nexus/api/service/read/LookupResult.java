package io.nexus.api.service.read;

import io.nexus.statemachine.model.Allocation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The allocations that a lookup found.
 *
 * @param allocations in {@link #DISPLAY_ORDER}
 * @param asOf the position and staleness of each segment that was read
 */
public record LookupResult(List<Allocation> allocations, List<ReadPosition> asOf) {
    /** IPv4 before IPv6, then newest first. */
    public static final Comparator<Allocation> DISPLAY_ORDER = Comparator.comparing(
                    (Allocation allocation) -> allocation.prefix().family())
            .thenComparing(Allocation::allocatedAtMillis, Comparator.reverseOrder())
            .thenComparing(Allocation::prefix);

    /** Merges and sorts the allocations of several segments. */
    static LookupResult of(Collection<List<Allocation>> bySegment, List<ReadPosition> positions) {
        List<Allocation> all = new ArrayList<>();
        bySegment.forEach(all::addAll);
        all.sort(DISPLAY_ORDER);
        return new LookupResult(all, positions);
    }
}
