package io.nexus.cluster.common.concurrent;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds futures that wait, with a timeout, for a condition on a key. Thread-safe.
 *
 * <p>A caller must check its condition again after {@link #register}, because the condition may have become true
 * between its first check and the registration.
 *
 * @param <K> the key
 * @param <C> the description of a condition
 * @param <R> the result of a wait
 */
public final class WaiterRegistry<K, C, R> {
    private final int maxWaiters;
    private final R timeoutResult;
    private final Map<K, Set<Waiter<C, R>>> waiters = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();

    private record Waiter<C, R>(C condition, CompletableFuture<R> result) {}

    /**
     * @param timeoutResult the result of a wait that times out, or that is refused because {@code maxWaiters} are
     *     waiting
     */
    public WaiterRegistry(int maxWaiters, R timeoutResult) {
        this.maxWaiters = maxWaiters;
        this.timeoutResult = timeoutResult;
    }

    /** Adds a waiter, which is removed again before the returned future completes. */
    public CompletableFuture<R> register(K key, C condition, long timeoutNanos) {
        if (count.getAndUpdate(n -> n < maxWaiters ? n + 1 : n) >= maxWaiters) {
            return CompletableFuture.completedFuture(timeoutResult);
        }
        Waiter<C, R> waiter = new Waiter<>(condition, new CompletableFuture<>());
        waiters.compute(key, (unused, present) -> {
            Set<Waiter<C, R>> ofKey = present == null ? ConcurrentHashMap.newKeySet() : present;
            ofKey.add(waiter);
            return ofKey;
        });
        return waiter.result
                .completeOnTimeout(timeoutResult, timeoutNanos, TimeUnit.NANOSECONDS)
                .whenComplete((result, failure) -> remove(key, waiter));
    }

    public boolean isEmpty() {
        return count.get() == 0;
    }

    /**
     * Completes the waiters of a key whose condition holds. Their dependent stages run on the calling thread.
     *
     * @param evaluate returns the result for a condition, or null to keep waiting
     */
    public void complete(K key, Function<C, @Nullable R> evaluate) {
        Set<Waiter<C, R>> ofKey = waiters.get(key);
        if (ofKey == null) {
            return;
        }
        for (Waiter<C, R> waiter : ofKey) {
            R result = evaluate.apply(waiter.condition);
            if (result != null) {
                waiter.result.complete(result);
            }
        }
    }

    private void remove(K key, Waiter<C, R> waiter) {
        waiters.computeIfPresent(key, (unused, ofKey) -> {
            ofKey.remove(waiter);
            return ofKey.isEmpty() ? null : ofKey;
        });
        count.decrementAndGet();
    }
}
