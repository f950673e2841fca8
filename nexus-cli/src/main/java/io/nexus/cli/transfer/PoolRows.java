package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListReservationsRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Reservation;
import io.nexus.cli.common.Responses;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** All allocations and reservations of one pool. */
public record PoolRows(List<Allocation> allocations, List<Reservation> reservations) {
    /** Reads a pool linearizably. Blocks. */
    static PoolRows read(NexusClient client, String poolId) {
        List<Allocation> allocations = new ArrayList<>();
        forEachAllocation(client, poolId, allocations::add);
        return new PoolRows(allocations, readReservations(client, poolId));
    }

    static void forEachAllocation(NexusClient client, String poolId, Consumer<Allocation> visitor) {
        ListAllocationsRequest all = ListAllocationsRequest.newBuilder()
                .setPoolId(poolId)
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        new AllocationPages(client).forEach(all, 0, visitor);
    }

    static List<Reservation> readReservations(NexusClient client, String poolId) {
        ListReservationsRequest all = ListReservationsRequest.newBuilder()
                .setPoolId(poolId)
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        return Responses.await(client.reservations().list(all)).getReservationsList();
    }

    /** Returns the rows whose addresses lie in a pool. */
    PoolRows within(PoolSpec pool) {
        AddressRange range = TargetPool.validate(pool).addresses();
        return new PoolRows(
                allocations.stream()
                        .filter(held -> range.overlaps(ImportPlan.prefixOf(held)))
                        .toList(),
                reservations.stream()
                        .filter(reserved -> range.overlaps(prefixOf(reserved)))
                        .toList());
    }

    public List<Prefix> addresses() {
        return Stream.concat(
                        allocations.stream().map(ImportPlan::prefixOf),
                        reservations.stream().map(PoolRows::prefixOf))
                .toList();
    }

    static Prefix prefixOf(Reservation reserved) {
        return ReservedRow.of("", reserved).unit().prefix();
    }
}
