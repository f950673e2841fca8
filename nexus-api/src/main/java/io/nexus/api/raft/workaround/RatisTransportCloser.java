package io.nexus.api.raft.workaround;

import io.nexus.api.common.concurrent.Threads;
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
 * Closes Ratis' gRPC transport without the two seconds for which Netty's event loops stay to see whether more work comes.
 * Ratis ends the loops last, when its port is free and all connections are closed: from then on there is nothing to wait for.
 * The loops are private in Ratis 3.3.0; where they cannot be found, closing takes as long as it did.
 */
final class RatisTransportCloser {
    private static final long LOOK_MILLIS = 5;

    private RatisTransportCloser() {}

    /** Blocks until nobody can reach this member, and it reaches nobody. */
    static void close(GrpcServices wire) throws IOException {
        List<EventLoopGroup> loops = loops(wire);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        Thread closing = Threads.daemons("raft-transport-close").start(() -> {
            try {
                wire.close();
                closed.complete(null);
            } catch (IOException | RuntimeException e) {
                closed.completeExceptionally(e);
            }
        });
        try {
            while (closing.isAlive() && (loops.isEmpty() || !loops.stream().allMatch(EventLoopGroup::isShuttingDown))) {
                closing.join(LOOK_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the transport was closing");
        }
        failure(closed);
    }

    private static void failure(CompletableFuture<Void> closed) throws IOException {
        try {
            closed.getNow(null);
        } catch (CompletionException e) {
            throw new IOException("the transport did not close", e.getCause());
        }
    }

    private static List<EventLoopGroup> loops(GrpcServices wire) {
        List<EventLoopGroup> loops = new ArrayList<>();
        for (Field field : wire.getClass().getDeclaredFields()) {
            if (EventLoopGroup.class.isAssignableFrom(field.getType())) {
                try {
                    field.setAccessible(true);
                    loops.add((EventLoopGroup) field.get(wire));
                } catch (ReflectiveOperationException | RuntimeException e) {
                    return List.of();
                }
            }
        }
        return loops;
    }
}
