package io.nexus.api.client;

import io.nexus.api.v1.ListReservationsRequest;
import io.nexus.api.v1.ListReservationsResponse;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.api.v1.ReserveResponse;
import io.nexus.api.v1.UnreserveRequest;
import java.util.concurrent.CompletableFuture;

/**
 * Manages reservations, which set an address or prefix aside for one claimant. Thread-safe. Timeouts, failures and
 * threading are those of the {@link NexusClient} that returned this object, which needs no closing.
 */
public final class NexusReservations {
    private final NexusClient client;

    NexusReservations(NexusClient client) {
        this.client = client;
    }

    /** Reserves an address or prefix. Fails if another subscriber holds it. Idempotent. */
    public CompletableFuture<ReserveResponse> reserve(ReserveRequest request) {
        return client.ask(PoolServiceGrpc.getReserveMethod(), request);
    }

    /** Removes a reservation. The current holder keeps the address. Idempotent. */
    public CompletableFuture<ReserveResponse> unreserve(String poolId, String ip) {
        return unreserve(
                UnreserveRequest.newBuilder().setPoolId(poolId).setIp(ip).build());
    }

    /** Like {@link #unreserve(String, String)}, with all request fields. */
    public CompletableFuture<ReserveResponse> unreserve(UnreserveRequest request) {
        return client.ask(PoolServiceGrpc.getUnreserveMethod(), request);
    }

    /** Lists a pool's reservations from the responding node's replica. */
    public CompletableFuture<ListReservationsResponse> list(String poolId) {
        return list(ListReservationsRequest.newBuilder().setPoolId(poolId).build());
    }

    /** Like {@link #list(String)}, with all request fields. Unless the request names a page, it reads all pages. */
    public CompletableFuture<ListReservationsResponse> list(ListReservationsRequest request) {
        return new PagedRead<>(client, PoolServiceGrpc.getListReservationsMethod()).all(request, 1_000);
    }
}
