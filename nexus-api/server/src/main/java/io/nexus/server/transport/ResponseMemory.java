package io.nexus.server.transport;

import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Bounds the memory that the large responses of one server take until they are sent. Thread-safe; never blocks. */
public final class ResponseMemory {

    /** A quarter of the direct memory of the smallest node. */
    public static final int BYTES_MAX = 16 << 20;

    /** A client loses its response after this time, so that one which never reads does not keep its share for ever. */
    public static final Duration SENDING_TIME_MAX = Duration.ofSeconds(30);

    public static final Problem OVERLOADED = Problem.retry(
            Reason.OVERLOADED,
            Duration.ofSeconds(1),
            "This node has yet to send other large responses, and keeps at most %d MiB of them. Retry later.",
            BYTES_MAX >> 20);

    private static final int SMALL_BYTES_MAX = 16 << 10;

    private final Semaphore freeBytes = new Semaphore(BYTES_MAX);

    /** A small response needs no share, so lookups do not depend on the large responses. */
    public static boolean isLarge(int bytes) {
        return bytes > SMALL_BYTES_MAX;
    }

    /** Returns the action that gives the share back, which may run more than once; null if too little is free. */
    public @Nullable Runnable tryTake(int bytes) {
        // A response that exceeds the whole budget can still be sent while no other is waiting.
        AtomicInteger share = new AtomicInteger(Math.min(bytes, BYTES_MAX));
        return freeBytes.tryAcquire(share.get()) ? () -> freeBytes.release(share.getAndSet(0)) : null;
    }
}
