package io.nexus.cli.bench.fleet;

import io.grpc.Channel;
import java.time.Duration;
import java.util.List;

/** How measured calls travel. */
public enum CallMode {
    /** One gRPC call for each. */
    unary,
    /** Many on one stream, in batches as large as the load makes them. */
    streamed;

    /** Calls over these connections, which whoever opened them closes. */
    Calls over(List<? extends Channel> connections, Duration timeout) {
        return this == unary ? new UnaryCalls(connections, timeout) : new StreamedCalls(connections, timeout);
    }
}
