package io.nexus.cli.command.pool;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListReservationsRequest;
import io.nexus.cli.common.Responses;
import io.nexus.cli.transfer.AllocationPages;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The addresses of a pool that no newcomer may get.
 *
 * @param leases the leases, offers and suspect addresses, by address
 * @param fixed the reserved and permanent addresses, which stay with their subscribers between sessions
 */
record PoolUse(Map<String, Allocation> leases, Set<String> fixed) {
    /** Reads from the pool's leader. Blocks. */
    static PoolUse read(NexusClient client, String poolId) {
        PoolUse use = new PoolUse(new HashMap<>(), new TreeSet<>());
        ListAllocationsRequest all = ListAllocationsRequest.newBuilder()
                .setPoolId(poolId)
                .setIncludeSuspect(true)
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        new AllocationPages(client).forEach(all, 0, lease -> {
            use.leases.put(lease.getIp(), lease);
            if (lease.getAllocType() == AllocType.ALLOC_TYPE_PERMANENT) {
                use.fixed.add(lease.getIp());
            }
        });
        Responses.await(client.reservations()
                        .list(ListReservationsRequest.newBuilder()
                                .setPoolId(poolId)
                                .setConsistency(all.getConsistency())
                                .build()))
                .getReservationsList()
                .forEach(reservation -> use.fixed.add(reservation.getIp()));
        return use;
    }

    boolean contains(String address) {
        return leases.containsKey(address) || fixed.contains(address);
    }

    long count(Predicate<String> test) {
        return Stream.concat(leases.keySet().stream(), fixed.stream())
                .distinct()
                .filter(test)
                .count();
    }
}
