package io.nexus.server.transport;

import io.grpc.MethodDescriptor;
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
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.allocation.AllocationService.Granted;
import io.nexus.server.service.allocation.AllocationService.Released;
import io.nexus.server.service.allocation.AllocationService.Renewed;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.lookup.LookupService.LookupView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Declares each operation of {@code nexus.v1.AllocationService} once, for unary gRPC, streamed gRPC and the short HTTP
 * routes. Immutable.
 */
public final class AllocationOperations {
    /**
     * One operation, from the request message {@code Q} through the service's result {@code T} to the response {@code R}.
     *
     * @param method the unary method, whose access rule also applies to a streamed call
     * @param call may throw a {@code ProblemException} for invalid input
     */
    public record Operation<Q, T, R>(
            MethodDescriptor<Q, R> method,
            BiFunction<Q, CallContext, CompletableFuture<T>> call,
            Function<T, R> response) {}

    public final Operation<AllocateRequest, Granted, AllocateResponse> allocate;
    public final Operation<AllocateRequest, Granted, AllocateResponse> offer;
    public final Operation<ConfirmRequest, Renewed, RenewResponse> confirm;
    public final Operation<RenewRequest, Renewed, RenewResponse> renew;
    public final Operation<ReleaseRequest, Released, ReleaseResponse> release;
    public final Operation<ReleaseRequest, Released, ReleaseResponse> decline;
    public final Operation<RenewAllRequest, List<Renewed>, RenewAllResponse> renewAll;
    public final Operation<ReleaseAllRequest, Released, ReleaseResponse> releaseAll;
    public final Operation<LookupRequest, LookupView, LookupResponse> lookupBySubscriber;
    public final Operation<LookupByIPRequest, LookupView, LookupResponse> lookupByIp;

    public AllocationOperations(AllocationService allocations, LookupService lookups) {
        allocate = new Operation<>(
                AllocationServiceGrpc.getAllocateMethod(), allocations::allocate, ProtoMapper::response);
        offer = new Operation<>(AllocationServiceGrpc.getOfferMethod(), allocations::offer, ProtoMapper::response);
        confirm =
                new Operation<>(AllocationServiceGrpc.getConfirmMethod(), allocations::confirm, ProtoMapper::response);
        renew = new Operation<>(AllocationServiceGrpc.getRenewMethod(), allocations::renew, ProtoMapper::response);
        release =
                new Operation<>(AllocationServiceGrpc.getReleaseMethod(), allocations::release, ProtoMapper::response);
        decline =
                new Operation<>(AllocationServiceGrpc.getDeclineMethod(), allocations::decline, ProtoMapper::response);
        renewAll = new Operation<>(
                AllocationServiceGrpc.getRenewAllMethod(),
                (request, context) -> allocations.renewAll(
                        request.getSubscriberId(),
                        orNull(request.getPoolId()),
                        request.getTtlSeconds(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                all -> RenewAllResponse.newBuilder()
                        .addAllRenewed(all.stream().map(ProtoMapper::response).toList())
                        .build());
        releaseAll = new Operation<>(
                AllocationServiceGrpc.getReleaseAllMethod(),
                (request, context) -> allocations.releaseAll(
                        request.getSubscriberId(),
                        orNull(request.getPoolId()),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                ProtoMapper::response);
        lookupBySubscriber = new Operation<>(
                AllocationServiceGrpc.getLookupBySubscriberMethod(),
                (request, context) -> lookups.bySubscriber(
                        request.getSubscriberId(),
                        orNull(request.getPoolId()),
                        ProtoMapper.freshness(request.getConsistency()),
                        context),
                ProtoMapper::response);
        lookupByIp = new Operation<>(
                AllocationServiceGrpc.getLookupByIPMethod(),
                (request, context) -> lookups.byAddress(
                        request.getIp(), request.getSpace(), ProtoMapper.freshness(request.getConsistency()), context),
                ProtoMapper::response);
    }

    private static @Nullable String orNull(String poolId) {
        return poolId.isEmpty() ? null : poolId;
    }
}
