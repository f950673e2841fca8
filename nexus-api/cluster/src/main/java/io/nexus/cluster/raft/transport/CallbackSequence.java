package io.nexus.cluster.raft.transport;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;

/**
 * Runs the callbacks of one gRPC call in their order. A callback that does not block runs on the calling event loop, which saves
 * waking a thread, unless an earlier callback is still on the executor. One thread at a time may call the methods.
 */
final class CallbackSequence {
    private final Executor serial;
    private final Consumer<RuntimeException> onFailure;
    private final AtomicInteger unfinished = new AtomicInteger();

    /** @param onFailure receives the exception of a callback that ran on the executor, where gRPC cannot catch it */
    CallbackSequence(Executor executor, Consumer<RuntimeException> onFailure) {
        this.serial = MoreExecutors.newSequentialExecutor(executor);
        this.onFailure = onFailure;
    }

    void run(boolean mayBlock, Runnable callback) {
        if (!mayBlock && unfinished.get() == 0) {
            callback.run();
            return;
        }
        unfinished.incrementAndGet();
        try {
            serial.execute(() -> {
                try {
                    callback.run();
                } catch (RuntimeException e) {
                    onFailure.accept(e);
                } finally {
                    unfinished.decrementAndGet();
                }
            });
        } catch (RejectedExecutionException shutDown) {
            // The node is closing. The count stays above zero, so that no later callback overtakes the dropped one.
        }
    }
}
