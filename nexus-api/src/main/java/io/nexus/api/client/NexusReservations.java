package io.nexus.api.client;

import io.nexus.api.v1.ListReservationsRequest;
import io.nexus.api.v1.ListReservationsResponse;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.api.v1.ReserveResponse;
import io.nexus.api.v1.UnreserveRequest;
import java.util.concurrent.CompletableFuture;

/**
 * Addresses and prefixes that only one gets. Calls, futures and threads are those of {@link NexusClient}, to which this
 * belongs; nothing of its own has to be closed.
 */
public final class NexusReservations {
    private final NexusClient client;

    NexusReservations(NexusClient client) {
        this.client = client;
    }

    public CompletableFuture<ReserveResponse> reserve(ReserveRequest request) {
        return client.ask(PoolServiceGrpc.getReserveMethod(), request);
    }

    /** Who holds the address keeps it. */
    public CompletableFuture<ReserveResponse> unreserve(String poolId, String ip) {
        return unreserve(
                UnreserveRequest.newBuilder().setPoolId(poolId).setIp(ip).build());
    }

    public CompletableFuture<ReserveResponse> unreserve(UnreserveRequest request) {
        return client.ask(PoolServiceGrpc.getUnreserveMethod(), request);
    }

    public CompletableFuture<ListReservationsResponse> list(String poolId) {
        return list(ListReservationsRequest.newBuilder().setPoolId(poolId).build());
    }

    public CompletableFuture<ListReservationsResponse> list(ListReservationsRequest request) {
        return client.read(PoolServiceGrpc.getListReservationsMethod(), request);
    }
}
