package io.nexus.cli.bench.fleet;

import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes the single response of a unary call, or its failure, to a callback. */
public final class OneAnswer<R> implements StreamObserver<R> {
    private final Consumer<R> onAnswer;
    private final Consumer<Throwable> onFailure;
    private @Nullable R answer;

    public OneAnswer(Consumer<R> onAnswer, Consumer<Throwable> onFailure) {
        this.onAnswer = onAnswer;
        this.onFailure = onFailure;
    }

    @Override
    public void onNext(R next) {
        answer = next;
    }

    @Override
    public void onError(Throwable failure) {
        onFailure.accept(failure);
    }

    @Override
    public void onCompleted() {
        R given = answer;
        if (given == null) {
            onFailure.accept(new IllegalStateException("The call completed without a response"));
        } else {
            onAnswer.accept(given);
        }
    }
}
