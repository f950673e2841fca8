package io.nexus.cli.bench.fleet;

import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes the single response of a unary call, or its failure, to a callback. */
public final class UnaryObserver<R> implements StreamObserver<R> {
    private final Consumer<R> onResponse;
    private final Consumer<Throwable> onFailure;
    private @Nullable R response;

    public UnaryObserver(Consumer<R> onResponse, Consumer<Throwable> onFailure) {
        this.onResponse = onResponse;
        this.onFailure = onFailure;
    }

    @Override
    public void onNext(R next) {
        response = next;
    }

    @Override
    public void onError(Throwable failure) {
        onFailure.accept(failure);
    }

    @Override
    public void onCompleted() {
        R received = response;
        if (received == null) {
            onFailure.accept(new IllegalStateException("The call completed without a response"));
        } else {
            onResponse.accept(received);
        }
    }
}
