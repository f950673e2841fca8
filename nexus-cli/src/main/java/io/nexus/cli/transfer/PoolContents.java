package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListReservationsRequest;
import io.nexus.cli.common.Responses;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.List;

/**
 * The addresses that are in use in one pool of the cluster.
 *
 * @param fixed the addresses of permanent allocations and reservations
 */
public record PoolContents(List<Prefix> fixed, List<Prefix> leased) {
    public static final PoolContents EMPTY = new PoolContents(List.of(), List.of());

    /** Reads a pool linearizably. Blocks. */
    public static PoolContents read(NexusClient client, String poolId) {
        List<Prefix> fixed = new ArrayList<>();
        List<Prefix> leased = new ArrayList<>();
        ListAllocationsRequest allocations = ListAllocationsRequest.newBuilder()
                .setPoolId(poolId)
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        new AllocationPages(client)
                .forEach(
                        allocations,
                        0,
                        held -> (held.getExpiresAt() == 0 ? fixed : leased).add(ImportPlan.prefixOf(held)));
        ListReservationsRequest reservations = ListReservationsRequest.newBuilder()
                .setPoolId(poolId)
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        Responses.await(client.reservations().list(reservations))
                .getReservationsList()
                .forEach(reserved ->
                        fixed.add(ReservedRow.of(poolId, reserved).unit().prefix()));
        return new PoolContents(fixed, leased);
    }
}
