package io.nexus.cluster.peer;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adapts an asynchronous unary gRPC call to a {@link CompletableFuture}. */
public final class UnaryCall<T> implements StreamObserver<T> {
    private final CompletableFuture<T> future = new CompletableFuture<>();
    private @Nullable T response;

    private UnaryCall() {}

    public static <T> CompletableFuture<T> of(Consumer<StreamObserver<T>> start) {
        UnaryCall<T> call = new UnaryCall<>();
        start.accept(call);
        return call.future;
    }

    /** Like {@link #of}, but the call outlives the gRPC request that the current thread may be serving. */
    public static <T> CompletableFuture<T> detached(Consumer<StreamObserver<T>> start) {
        return of(observer -> Context.ROOT.run(() -> start.accept(observer)));
    }

    @Override
    public void onNext(T value) {
        response = value;
    }

    @Override
    public void onError(Throwable failure) {
        future.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        T value = response;
        if (value == null) {
            future.completeExceptionally(new IllegalStateException("The call completed without a response"));
        } else {
            future.complete(value);
        }
    }
}
