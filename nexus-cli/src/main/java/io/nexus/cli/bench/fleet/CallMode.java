package io.nexus.cli.bench.fleet;

import io.grpc.Channel;
import java.time.Duration;
import java.util.List;

/** The transport of measured calls. The constants' names are the values of {@code --calls}. */
public enum CallMode {
    /** One gRPC call per request. */
    unary,
    /** Requests share a stream and are batched as the load allows. */
    streamed;

    /** Returns calls that use the given connections. The caller remains responsible for closing them. */
    Calls over(List<? extends Channel> connections, Duration timeout) {
        return this == unary ? new UnaryCalls(connections, timeout) : new StreamedCalls(connections, timeout);
    }
}
