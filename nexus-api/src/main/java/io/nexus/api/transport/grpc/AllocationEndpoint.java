package io.nexus.api.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.mapping.ProtoMapper;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.access.Scoped;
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
    private final Scoped<AllocationService> allocations;
    private final Scoped<LookupService> lookups;

    public AllocationEndpoint(AllocationService allocations, LookupService lookups) {
        this.allocations = allocations;
        this.lookups = lookups;
    }

    @Override
    public void allocate(AllocateRequest request, StreamObserver<AllocateResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> allocations.within(AccessInterceptor.scope()).allocate(request, deadline),
                ProtoMapper::response);
    }

    @Override
    public void offer(AllocateRequest request, StreamObserver<AllocateResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> allocations.within(AccessInterceptor.scope()).offer(request, deadline),
                ProtoMapper::response);
    }

    @Override
    public void confirm(ConfirmRequest request, StreamObserver<RenewResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> allocations.within(AccessInterceptor.scope()).confirm(request, deadline),
                ProtoMapper::response);
    }

    @Override
    public void decline(ReleaseRequest request, StreamObserver<ReleaseResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> allocations.within(AccessInterceptor.scope()).decline(request, deadline),
                ProtoMapper::response);
    }

    @Override
    public void release(ReleaseRequest request, StreamObserver<ReleaseResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> allocations.within(AccessInterceptor.scope()).release(request, deadline),
                ProtoMapper::response);
    }

    @Override
    public void renew(RenewRequest request, StreamObserver<RenewResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> allocations.within(AccessInterceptor.scope()).renew(request, deadline),
                ProtoMapper::response);
    }

    @Override
    public void releaseAll(ReleaseAllRequest request, StreamObserver<ReleaseResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> allocations
                        .within(AccessInterceptor.scope())
                        .releaseAll(
                                request.getSubscriberId(),
                                orNull(request.getPoolId()),
                                Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                                deadline),
                ProtoMapper::response);
    }

    @Override
    public void renewAll(RenewAllRequest request, StreamObserver<RenewAllResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> allocations
                        .within(AccessInterceptor.scope())
                        .renewAll(
                                request.getSubscriberId(),
                                orNull(request.getPoolId()),
                                request.getTtlSeconds(),
                                Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                                deadline),
                all -> RenewAllResponse.newBuilder()
                        .addAllRenewed(all.stream().map(ProtoMapper::response).toList())
                        .build());
    }

    private static @Nullable String orNull(String pool) {
        return pool.isEmpty() ? null : pool;
    }

    @Override
    public void lookupBySubscriber(LookupRequest request, StreamObserver<LookupResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        String pool = orNull(request.getPoolId());
        UnaryCalls.respond(
                observer,
                () -> lookups.within(AccessInterceptor.scope())
                        .bySubscriber(
                                request.getSubscriberId(),
                                pool,
                                ProtoMapper.freshness(request.getConsistency()),
                                deadline),
                ProtoMapper::response);
    }

    @Override
    public void lookupByIP(LookupByIPRequest request, StreamObserver<LookupResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> lookups.within(AccessInterceptor.scope())
                        .byAddress(
                                request.getIp(),
                                request.getSpace(),
                                ProtoMapper.freshness(request.getConsistency()),
                                deadline),
                ProtoMapper::response);
    }
}
