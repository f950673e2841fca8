package io.nexus.cli.command.cluster;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.NodeChange;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The option that overrides the cluster's refusal to do without a node that the other nodes need. */
final class ForceOption {
    /** In a rolling restart, the previous node can be ready a few heartbeats before all others have noticed it. */
    private static final double PATIENCE_SECONDS = 10;

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(300);

    @Option(names = "--force", description = "Proceed although other nodes cannot serve without this one.")
    boolean force;

    /** Sends the request, and repeats it for a few seconds, but no longer than {@code waitSeconds}, while it is refused for that reason. */
    static NodeChange sendPatiently(double waitSeconds, Supplier<NodeChange> request) {
        long deadlineNanos = System.nanoTime() + (long) (Math.min(waitSeconds, PATIENCE_SECONDS) * 1e9);
        while (true) {
            try {
                return request.get();
            } catch (NexusClientException e) {
                if (!e.field().equals("force") || System.nanoTime() - deadlineNanos >= 0) {
                    throw e;
                }
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }
}
