package io.nexus.cluster.peer;

import io.grpc.Status;
import io.nexus.cluster.peer.tls.TlsFailures;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/** Describes a failed peer call in a few words, for use inside a message to the operator. */
public final class RpcFailureText {
    private RpcFailureText() {}

    public static String text(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof TimeoutException) {
            return "timeout";
        }
        Optional<String> tlsFailure = TlsFailures.describe(cause);
        if (tlsFailure.isPresent()) {
            return tlsFailure.get();
        }
        Status status = Status.fromThrowable(cause);
        String detail = status.getDescription();
        return switch (status.getCode()) {
            case UNAVAILABLE ->
                status.getCause() instanceof UnknownHostException
                        ? "not reachable, because its name does not resolve"
                        : "not reachable";
            case DEADLINE_EXCEEDED -> "timeout";
            case UNKNOWN -> String.valueOf(cause.getMessage());
            default -> detail == null ? status.getCode().toString() : detail;
        };
    }
}
