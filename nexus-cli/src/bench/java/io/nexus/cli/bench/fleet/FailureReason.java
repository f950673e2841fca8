package io.nexus.cli.bench.fleet;

import io.nexus.api.client.call.Failure;

/** Maps a failed call to a short label, by which the report counts failures. */
public final class FailureReason {
    private FailureReason() {}

    /** Returns the node's error reason (see {@code docs/reference/errors.md}), or else the gRPC status code. */
    public static String of(Throwable failure) {
        Failure decoded = Failure.of(failure, true);
        return decoded.reason().isEmpty() ? decoded.code().name() : decoded.reason();
    }
}
