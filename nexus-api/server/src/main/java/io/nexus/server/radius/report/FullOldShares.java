package io.nexus.server.radius.report;

import io.nexus.cluster.peer.v1.BngLogins;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.directory.Capacity;
import io.nexus.server.service.directory.ShareRoom;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds the pools and groups in which the old allocator has no free address, although it still serves a BNG. Stateless. */
public final class FullOldShares {
    private FullOldShares() {}

    /**
     * Returns those capacities.
     *
     * @param rooms the result of {@link ShareRoom#scanOld}
     * @param bngs supplies the BNGs with leases, and is called only if an old share is full
     */
    public static List<Capacity> find(
            List<Capacity> capacities,
            Map<Integer, ShareRoom> rooms,
            Supplier<List<BngStatus>> bngs,
            Map<String, BngLogins> logins) {
        List<Capacity> full =
                capacities.stream().filter(capacity -> isFull(capacity, rooms)).toList();
        if (full.isEmpty()) {
            return full;
        }
        Set<Integer> used = BngProgress.of(bngs.get(), logins).stream()
                .flatMap(BngProgress::poolsOfOldAllocator)
                .map(PoolEntry::instance)
                .collect(Collectors.toSet());
        return full.stream()
                .filter(capacity -> capacity.pools().stream().anyMatch(pool -> used.contains(pool.instance())))
                .toList();
    }

    private static boolean isFull(Capacity capacity, Map<Integer, ShareRoom> rooms) {
        List<ShareRoom> shares = capacity.pools().stream()
                .map(pool -> rooms.get(pool.instance()))
                .filter(Objects::nonNull)
                .toList();
        return !shares.isEmpty() && shares.stream().allMatch(share -> share.free() == 0);
    }
}
