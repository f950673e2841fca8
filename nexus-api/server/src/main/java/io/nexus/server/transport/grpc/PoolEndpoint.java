package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DeletePoolRequest;
import io.nexus.api.v1.DeletePoolResponse;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.ListPoolsResponse;
import io.nexus.api.v1.ListReservationsRequest;
import io.nexus.api.v1.ListReservationsResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.api.v1.RepairPoolResponse;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.api.v1.ReserveResponse;
import io.nexus.api.v1.UnreserveRequest;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.server.mapping.PoolMapper;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.pool.PoolReader;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.pool.ReservationQuery;
import io.nexus.server.service.read.IdPage;

/** Serves {@code nexus.v1.PoolService}. */
public final class PoolEndpoint extends PoolServiceGrpc.PoolServiceImplBase {
    private final PoolService pools;
    private final PoolReader reader;
    private final String selfId;

    public PoolEndpoint(PoolService pools, LookupService lookups) {
        this.pools = pools;
        this.selfId = pools.replicaFreshness().selfId();
        this.reader = new PoolReader(pools, lookups);
    }

    @Override
    public void createPool(CreatePoolRequest request, StreamObserver<Pool> observer) {
        UnaryCalls.respond(
                observer,
                context -> pools.create(
                        request.getSpec(),
                        request.getNode(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                created -> PoolMapper.written(created.pool(), created.token(), created.warnings()));
    }

    @Override
    public void getPool(GetPoolRequest request, StreamObserver<Pool> observer) {
        UnaryCalls.respond(
                observer,
                context -> reader.get(request.getId(), ProtoMapper.freshness(request.getConsistency()), context),
                listing -> PoolMapper.pool(listing.pools().get(0)).toBuilder()
                        .addAllAsOf(ProtoMapper.asOf(listing.asOf()))
                        .build());
    }

    @Override
    public void listPools(ListPoolsRequest request, StreamObserver<ListPoolsResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> reader.list(
                        request.getSpace(),
                        IdPage.of(Integer.toUnsignedLong(request.getPageSize()), request.getPageToken()),
                        ProtoMapper.freshness(request.getConsistency()),
                        context),
                listing -> ListPoolsResponse.newBuilder()
                        .addAllPools(
                                listing.pools().stream().map(PoolMapper::pool).toList())
                        .addAllAsOf(ProtoMapper.asOf(listing.asOf()))
                        .setAnsweredBy(selfId)
                        .setNextPageToken(listing.next())
                        .build());
    }

    @Override
    public void updatePool(UpdatePoolRequest request, StreamObserver<Pool> observer) {
        UnaryCalls.respond(
                observer,
                context -> pools.update(
                        PoolMapper.request(request),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context.withForce(request.getForce())),
                changed -> PoolMapper.written(changed.pool(), changed.token(), changed.warnings()));
    }

    @Override
    public void reserve(ReserveRequest request, StreamObserver<ReserveResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> pools.reserve(
                        PoolMapper.request(request),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                reserved -> PoolMapper.changed(reserved.changed(), reserved.token()));
    }

    @Override
    public void unreserve(UnreserveRequest request, StreamObserver<ReserveResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> pools.unreserve(
                        request.getPoolId(),
                        request.getIp(),
                        request.getIfManagedByFile(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                result -> PoolMapper.changed(result.changed(), result.token()));
    }

    @Override
    public void listReservations(ListReservationsRequest request, StreamObserver<ListReservationsResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> reader.reservations(
                        request.getPoolId(),
                        ReservationQuery.of(
                                request.getPrefix(),
                                Integer.toUnsignedLong(request.getPageSize()),
                                request.getPageToken()),
                        ProtoMapper.freshness(request.getConsistency()),
                        context),
                PoolMapper::reservations);
    }

    @Override
    public void deletePool(DeletePoolRequest request, StreamObserver<DeletePoolResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> pools.delete(
                        request.getId(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context.withForce(request.getForce())),
                token ->
                        DeletePoolResponse.newBuilder().setToken(token.encode()).build());
    }

    @Override
    public void repairPool(RepairPoolRequest request, StreamObserver<RepairPoolResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> pools.repairs()
                        .repair(request, Idempotency.of(request.getRequestId(), request.getRetryAgeMs()), context),
                response -> response);
    }
}
