package io.nexus.api.transport.grpc;

import io.grpc.MethodDescriptor;
import io.nexus.api.access.AccessControl.Admission;
import io.nexus.api.access.AuditDetails;
import io.nexus.api.error.GrpcErrors;
import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
import io.nexus.api.mapping.ProtoMapper;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.Reply;
import io.nexus.api.v1.StreamServiceGrpc;
import java.util.concurrent.CompletableFuture;

/** Dispatches streamed calls to the services, as {@link AllocationEndpoint} does for unary calls. Thread-safe. */
final class StreamedCalls {
    private final AllocationService allocations;
    private final LookupService lookups;

    StreamedCalls(AllocationService allocations, LookupService lookups) {
        this.allocations = allocations;
        this.lookups = lookups;
    }

    static boolean isLookup(Call call) {
        return call.hasLookupBySubscriber() || call.hasLookupByIp();
    }

    /**
     * Executes a call. The future never fails, because an error becomes a reply.
     *
     * @param stream the admission of the stream that carries the call
     */
    CompletableFuture<Reply> reply(Call call, Admission stream, long deadlineNanos) {
        Admission admission = stream.next(operation(call));
        CompletableFuture<Reply.Builder> pending;
        try {
            pending = dispatch(call, admission.context(deadlineNanos));
        } catch (RuntimeException e) {
            pending = CompletableFuture.failedFuture(e);
        }
        return pending.handle((reply, thrown) -> {
            if (thrown == null) {
                return reply.setId(call.getId()).build();
            }
            Problem problem = Problems.of(thrown);
            admission.finish(
                    problem.reason().name(),
                    () -> new AuditDetails()
                            .add(call.toBuilder().clearId().build())
                            .toMap());
            return error(problem).setId(call.getId()).build();
        });
    }

    /** Returns the name of the unary method whose access rule applies to the call. */
    private static String operation(Call call) {
        MethodDescriptor<?, ?> method = switch (call.getRequestCase()) {
            case ALLOCATE -> AllocationServiceGrpc.getAllocateMethod();
            case OFFER -> AllocationServiceGrpc.getOfferMethod();
            case CONFIRM -> AllocationServiceGrpc.getConfirmMethod();
            case RENEW -> AllocationServiceGrpc.getRenewMethod();
            case RELEASE -> AllocationServiceGrpc.getReleaseMethod();
            case DECLINE -> AllocationServiceGrpc.getDeclineMethod();
            case LOOKUP_BY_SUBSCRIBER -> AllocationServiceGrpc.getLookupBySubscriberMethod();
            case LOOKUP_BY_IP -> AllocationServiceGrpc.getLookupByIPMethod();
            case REQUEST_NOT_SET -> StreamServiceGrpc.getCallsMethod();
        };
        return method.getFullMethodName();
    }

    private CompletableFuture<Reply.Builder> dispatch(Call call, CallContext context) {
        return switch (call.getRequestCase()) {
            case ALLOCATE ->
                allocations
                        .allocate(call.getAllocate(), context)
                        .thenApply(granted -> Reply.newBuilder().setAllocated(ProtoMapper.response(granted)));
            case OFFER ->
                allocations
                        .offer(call.getOffer(), context)
                        .thenApply(granted -> Reply.newBuilder().setAllocated(ProtoMapper.response(granted)));
            case CONFIRM ->
                allocations
                        .confirm(call.getConfirm(), context)
                        .thenApply(renewed -> Reply.newBuilder().setRenewed(ProtoMapper.response(renewed)));
            case RENEW ->
                allocations
                        .renew(call.getRenew(), context)
                        .thenApply(renewed -> Reply.newBuilder().setRenewed(ProtoMapper.response(renewed)));
            case RELEASE ->
                allocations
                        .release(call.getRelease(), context)
                        .thenApply(released -> Reply.newBuilder().setReleased(ProtoMapper.response(released)));
            case DECLINE ->
                allocations
                        .decline(call.getDecline(), context)
                        .thenApply(released -> Reply.newBuilder().setReleased(ProtoMapper.response(released)));
            case LOOKUP_BY_SUBSCRIBER -> bySubscriber(call.getLookupBySubscriber(), context);
            case LOOKUP_BY_IP -> byAddress(call.getLookupByIp(), context);
            case REQUEST_NOT_SET ->
                CompletableFuture.failedFuture(Problem.field(
                                "request", "The call has no request. Set one of the requests of AllocationService.")
                        .exception());
        };
    }

    private CompletableFuture<Reply.Builder> bySubscriber(LookupRequest request, CallContext context) {
        String pool = request.getPoolId().isEmpty() ? null : request.getPoolId();
        return lookups.bySubscriber(
                        request.getSubscriberId(), pool, ProtoMapper.freshness(request.getConsistency()), context)
                .thenApply(found -> Reply.newBuilder().setLookedUp(ProtoMapper.response(found)));
    }

    private CompletableFuture<Reply.Builder> byAddress(LookupByIPRequest request, CallContext context) {
        return lookups.byAddress(
                        request.getIp(), request.getSpace(), ProtoMapper.freshness(request.getConsistency()), context)
                .thenApply(found -> Reply.newBuilder().setLookedUp(ProtoMapper.response(found)));
    }

    static Reply.Builder error(Problem problem) {
        return Reply.newBuilder().setError(GrpcErrors.status(problem));
    }
}
