package io.nexus.server.service.allocation;

import io.nexus.statemachine.model.PoolEntry;
import java.util.Comparator;
import java.util.List;

/**
 * Orders the pools of a pool group by a prefix length hint, which a server may ignore (RFC 8415, section 18.2.1). The
 * exact length comes first, then longer prefixes, then shorter ones, each nearest first. Stateless.
 */
final class PrefixLengthOrder {
    private static final int SHORTER_PREFIX_PENALTY = 1_000;

    private PrefixLengthOrder() {}

    /**
     * Sorts the pools.
     *
     * @param hint the hint; 0 keeps the order
     */
    static List<PoolEntry> sort(List<PoolEntry> pools, int hint) {
        return hint == 0
                ? pools
                : pools.stream()
                        .sorted(Comparator.comparingInt(
                                pool -> distance(pool.spec().unitLength(), hint)))
                        .toList(); // the sort is stable
    }

    private static int distance(int length, int hint) {
        return length >= hint ? length - hint : SHORTER_PREFIX_PENALTY + hint - length;
    }
}
