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
final class HolderOrder {
    private final Map<Holder, Turn> last = new HashMap<>();

    private record Turn(Message given, CompletableFuture<Reply> reply) {}

    /**
     * Runs a request after the holder's earlier ones.
     *
     * @param given the application's message, used to detect duplicates
     */
    CompletableFuture<Reply> next(Holder holder, Message given, Supplier<CompletableFuture<Reply>> request) {
        Turn turn = new Turn(given, new CompletableFuture<>());
        Turn before;
        synchronized (this) {
            before = last.get(holder);
            if (before != null && before.given.equals(given)) {
                return before.reply.copy();
            }
            last.put(holder, turn);
        }
        CompletableFuture<?> begin =
                before == null ? CompletableFuture.completedFuture(null) : before.reply.handle((now, thrown) -> null);
        begin.thenCompose(then -> request.get()).whenComplete((now, thrown) -> {
            synchronized (this) {
                last.remove(holder, turn);
            }
            if (thrown == null) {
                turn.reply.complete(now);
            } else {
                turn.reply.completeExceptionally(thrown);
            }
        });
        return turn.reply.copy();
    }

    /** Returns true while a request of the holder has no reply yet. */
    synchronized boolean has(Holder holder) {
        return last.containsKey(holder);
    }
}
