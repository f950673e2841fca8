package io.nexus.api.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.mapping.ProtoMapper;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseAllRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewAllRequest;
import io.nexus.api.v1.RenewAllResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import org.jspecify.annotations.Nullable;

/** Serves {@code nexus.v1.AllocationService}. A lookup that finds nothing succeeds with {@code found = false}. */
public final class AllocationEndpoint extends AllocationServiceGrpc.AllocationServiceImplBase {
    private final AllocationService allocations;
    private final LookupService lookups;

    public AllocationEndpoint(AllocationService allocations, LookupService lookups) {
        this.allocations = allocations;
        this.lookups = lookups;
    }

    @Override
    public void allocate(AllocateRequest request, StreamObserver<AllocateResponse> observer) {
        UnaryCalls.respond(observer, context -> allocations.allocate(request, context), ProtoMapper::response);
    }

    @Override
    public void offer(AllocateRequest request, StreamObserver<AllocateResponse> observer) {
        UnaryCalls.respond(observer, context -> allocations.offer(request, context), ProtoMapper::response);
    }

    @Override
    public void confirm(ConfirmRequest request, StreamObserver<RenewResponse> observer) {
        UnaryCalls.respond(observer, context -> allocations.confirm(request, context), ProtoMapper::response);
    }

    @Override
    public void decline(ReleaseRequest request, StreamObserver<ReleaseResponse> observer) {
        UnaryCalls.respond(observer, context -> allocations.decline(request, context), ProtoMapper::response);
    }

    @Override
    public void release(ReleaseRequest request, StreamObserver<ReleaseResponse> observer) {
        UnaryCalls.respond(observer, context -> allocations.release(request, context), ProtoMapper::response);
    }

    @Override
    public void renew(RenewRequest request, StreamObserver<RenewResponse> observer) {
        UnaryCalls.respond(observer, context -> allocations.renew(request, context), ProtoMapper::response);
    }

    @Override
    public void releaseAll(ReleaseAllRequest request, StreamObserver<ReleaseResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> allocations.releaseAll(
                        request.getSubscriberId(),
                        orNull(request.getPoolId()),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                ProtoMapper::response);
    }

    @Override
    public void renewAll(RenewAllRequest request, StreamObserver<RenewAllResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> allocations.renewAll(
                        request.getSubscriberId(),
                        orNull(request.getPoolId()),
                        request.getTtlSeconds(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                all -> RenewAllResponse.newBuilder()
                        .addAllRenewed(all.stream().map(ProtoMapper::response).toList())
                        .build());
    }

    private static @Nullable String orNull(String pool) {
        return pool.isEmpty() ? null : pool;
    }

    @Override
    public void lookupBySubscriber(LookupRequest request, StreamObserver<LookupResponse> observer) {
        String pool = orNull(request.getPoolId());
        UnaryCalls.respond(
                observer,
                context -> lookups.bySubscriber(
                        request.getSubscriberId(), pool, ProtoMapper.freshness(request.getConsistency()), context),
                ProtoMapper::response);
    }

    @Override
    public void lookupByIP(LookupByIPRequest request, StreamObserver<LookupResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> lookups.byAddress(
                        request.getIp(), request.getSpace(), ProtoMapper.freshness(request.getConsistency()), context),
                ProtoMapper::response);
    }
}
