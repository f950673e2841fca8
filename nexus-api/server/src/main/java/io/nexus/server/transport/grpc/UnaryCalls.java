package io.nexus.server.transport.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.access.CallContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Completes a unary gRPC call from a future, on the thread that completes the future. */
final class UnaryCalls {
    private UnaryCalls() {}

    /**
     * Starts the call and sends its result or error.
     *
     * @param call may throw a {@link ProblemException} for invalid input
     */
    static <T, R> void respond(
            StreamObserver<R> observer,
            Function<CallContext, CompletableFuture<T>> call,
            Function<? super T, R> response) {
        if (observer instanceof ServerCallStreamObserver<R> server) {
            // With a cancel handler, gRPC drops the response to a cancelled call and does not throw.
            server.setOnCancelHandler(() -> {});
        }
        CompletableFuture<T> future;
        try {
            future = call.apply(AccessInterceptor.context());
        } catch (ProblemException e) {
            future = CompletableFuture.failedFuture(e);
        }
        // The handler sends the response, so the resulting future is not needed.
        CompletableFuture<Void> unused = future.thenApply(response).handle((message, thrown) -> {
            if (thrown != null) {
                observer.onError(GrpcErrors.of(Problems.of(thrown)));
            } else {
                observer.onNext(message);
                observer.onCompleted();
            }
            return null;
        });
    }
}
