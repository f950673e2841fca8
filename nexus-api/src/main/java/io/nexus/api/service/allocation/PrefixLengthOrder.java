package io.nexus.api.service.allocation;

import io.nexus.statemachine.model.PoolEntry;
import java.util.Comparator;
import java.util.List;

/**
 * Which pools of a group come first for who asks for a prefix of a certain length (RFC 8415, 18.2.1: a hint that the
 * server may pass over): that length, else the nearest longer prefix, which is less than was asked for, else the nearest
 * shorter one. Pure.
 */
final class PrefixLengthOrder {
    private static final int SHORTER = 1_000;

    private PrefixLengthOrder() {}

    /** @param wanted 0: any, and the pools stay in their order */
    static List<PoolEntry> first(List<PoolEntry> pools, int wanted) {
        return wanted == 0
                ? pools
                : pools.stream()
                        .sorted(Comparator.comparingInt(
                                pool -> distance(pool.spec().unitLength(), wanted)))
                        .toList(); // pools of one length stay in their order
    }

    private static int distance(int length, int wanted) {
        return length >= wanted ? length - wanted : SHORTER + wanted - length;
    }
}
