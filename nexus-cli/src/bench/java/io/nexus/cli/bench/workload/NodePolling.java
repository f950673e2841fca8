package io.nexus.cli.bench.workload;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Polls a node that is stopping or starting. */
final class NodePolling {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(10);

    private NodePolling() {}

    static void await(BooleanSupplier condition, String timeoutMessage) {
        long deadline = System.nanoTime() + WAIT_TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new CommandException(
                        ExitCode.UNAVAILABLE, timeoutMessage + " within " + WAIT_TIMEOUT.toMinutes() + " minutes.");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Returns the node's status, or nothing while the node is down. */
    static Optional<StatusResponse> status(NexusClient client) {
        try {
            return Optional.of(client.status().join());
        } catch (CompletionException e) {
            return Optional.empty();
        }
    }
}
