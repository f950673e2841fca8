package io.nexus.server.transport.grpc;

import io.grpc.MethodDescriptor;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.Reply;
import io.nexus.api.v1.StreamServiceGrpc;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.access.AccessControl.Admission;
import io.nexus.server.access.AuditDetails;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.transport.AllocationOperations;
import io.nexus.server.transport.AllocationOperations.Operation;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Admits each call of a stream, and runs its operation. Thread-safe. */
final class StreamedCalls {
    private final Map<Call.RequestCase, Handler> handlers = new EnumMap<>(Call.RequestCase.class);

    /**
     * Runs the calls with one kind of request.
     *
     * @param method the method whose access rule applies
     */
    private record Handler(
            MethodDescriptor<?, ?> method, BiFunction<Call, CallContext, CompletableFuture<Reply.Builder>> run) {}

    StreamedCalls(AllocationOperations operations) {
        for (Call.RequestCase kind : Call.RequestCase.values()) {
            handlers.put(kind, handler(kind, operations));
        }
    }

    private static Handler handler(Call.RequestCase kind, AllocationOperations operations) {
        return switch (kind) {
            case ALLOCATE -> handler(operations.allocate, Call::getAllocate, Reply.Builder::setAllocated);
            case OFFER -> handler(operations.offer, Call::getOffer, Reply.Builder::setAllocated);
            case CONFIRM -> handler(operations.confirm, Call::getConfirm, Reply.Builder::setRenewed);
            case RENEW -> handler(operations.renew, Call::getRenew, Reply.Builder::setRenewed);
            case RELEASE -> handler(operations.release, Call::getRelease, Reply.Builder::setReleased);
            case DECLINE -> handler(operations.decline, Call::getDecline, Reply.Builder::setReleased);
            case LOOKUP_BY_SUBSCRIBER ->
                handler(operations.lookupBySubscriber, Call::getLookupBySubscriber, Reply.Builder::setLookedUp);
            case LOOKUP_BY_IP -> handler(operations.lookupByIp, Call::getLookupByIp, Reply.Builder::setLookedUp);
            case REQUEST_NOT_SET ->
                new Handler(StreamServiceGrpc.getCallsMethod(), (call, context) -> {
                    throw Problem.field(
                                    "request", "The call has no request. Set one of the requests of AllocationService.")
                            .exception();
                });
        };
    }

    private static <Q, T, R> Handler handler(
            Operation<Q, T, R> operation,
            Function<Call, Q> request,
            BiFunction<Reply.Builder, R, Reply.Builder> setResponse) {
        Function<T, Reply.Builder> reply = result ->
                setResponse.apply(Reply.newBuilder(), operation.response().apply(result));
        return new Handler(
                operation.method(),
                (call, context) ->
                        operation.call().apply(request.apply(call), context).thenApply(reply));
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
        Handler handler = Objects.requireNonNull(handlers.get(call.getRequestCase()));
        Admission admission = stream.next(handler.method.getFullMethodName());
        CompletableFuture<Reply.Builder> pending;
        try {
            pending = handler.run.apply(call, admission.context(deadlineNanos));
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

    static Reply.Builder error(Problem problem) {
        return Reply.newBuilder().setError(GrpcErrors.status(problem));
    }
}
