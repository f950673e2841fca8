package io.nexus.api.client.gateway;

import com.google.protobuf.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs each holder's requests one at a time: a request starts once the previous one has a reply or has failed. A
 * request equal to the holder's latest pending one shares its reply. Thread-safe. No lock is held while a request
 * starts.
 */
final class HolderSequencer {
    private final Map<Holder, PendingReply> latest = new HashMap<>();

    private record PendingReply(Message original, CompletableFuture<Reply> reply) {}

    /**
     * Runs a request after the holder's earlier ones.
     *
     * @param original the application's message, used to detect duplicates
     */
    CompletableFuture<Reply> submit(Holder holder, Message original, Supplier<CompletableFuture<Reply>> request) {
        PendingReply pending = new PendingReply(original, new CompletableFuture<>());
        PendingReply previous;
        synchronized (this) {
            previous = latest.get(holder);
            if (previous != null && previous.original.equals(original)) {
                return previous.reply.copy();
            }
            latest.put(holder, pending);
        }
        CompletableFuture<?> ready = previous == null
                ? CompletableFuture.completedFuture(null)
                : previous.reply.handle((result, thrown) -> null);
        var unused = ready.thenCompose(ignored -> request.get()).whenComplete((result, thrown) -> {
            synchronized (this) {
                latest.remove(holder, pending);
            }
            if (thrown == null) {
                pending.reply.complete(result);
            } else {
                pending.reply.completeExceptionally(thrown);
            }
        });
        return pending.reply.copy();
    }

    /** Returns true while a request of the holder has no reply yet. */
    synchronized boolean hasPending(Holder holder) {
        return latest.containsKey(holder);
    }
}
