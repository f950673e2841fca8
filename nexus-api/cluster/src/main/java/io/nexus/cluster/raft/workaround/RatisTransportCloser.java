package io.nexus.cluster.raft.workaround;

import io.nexus.cluster.common.concurrent.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;

/**
 * Closes the gRPC transport of Ratis without waiting for the two-second quiet period of Netty's event loops. Ratis
 * shuts the loops down last, after the port and all connections are closed, so nothing needs to wait for them.
 *
 * <p>The loops are private fields in Ratis 3.3.0. If reflection cannot find them, this class waits for the full close.
 * It only saves time and has no test of its own; it can be removed when Ratis skips the quiet period.
 */
final class RatisTransportCloser {
    private static final long POLL_INTERVAL_MILLIS = 5;

    private RatisTransportCloser() {}

    /** Blocks until the port and all connections are closed. */
    static void close(GrpcServices transport) throws IOException {
        List<EventLoopGroup> loops = eventLoops(transport);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        Thread closing = Threads.daemons("raft-transport-close").start(() -> {
            try {
                transport.close();
                closed.complete(null);
            } catch (IOException | RuntimeException e) {
                closed.completeExceptionally(e);
            }
        });
        try {
            while (closing.isAlive() && (loops.isEmpty() || !loops.stream().allMatch(EventLoopGroup::isShuttingDown))) {
                closing.join(POLL_INTERVAL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while closing the Raft transport");
        }
        rethrowFailure(closed);
    }

    private static void rethrowFailure(CompletableFuture<Void> closed) throws IOException {
        try {
            closed.getNow(null);
        } catch (CompletionException e) {
            throw new IOException("Failed to close the Raft transport", e.getCause());
        }
    }

    private static List<EventLoopGroup> eventLoops(GrpcServices transport) {
        List<EventLoopGroup> loops = new ArrayList<>();
        for (Field field : transport.getClass().getDeclaredFields()) {
            if (EventLoopGroup.class.isAssignableFrom(field.getType())) {
                try {
                    field.setAccessible(true);
                    loops.add((EventLoopGroup) field.get(transport));
                } catch (ReflectiveOperationException | RuntimeException e) {
                    return List.of();
                }
            }
        }
        return loops;
    }
}
