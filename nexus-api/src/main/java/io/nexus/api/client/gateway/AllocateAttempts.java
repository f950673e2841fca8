package io.nexus.api.client.gateway;

import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.RetryFields;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Sends one allocate, possibly many times from the offline queue. After an unknown outcome every further call states
 * its age, so the cluster does not apply it again beyond the deduplication window. An allocate that certainly was not
 * applied can wait for any time, unless it {@linkplain #statingWait states its wait}. Releases need no age, because they name a generation.
 *
 * <p>At most one call is in flight at a time.
 */
final class AllocateAttempts implements OfflineQueue.Sender {
    /** An allocate that is sent within this time has not waited. */
    private static final long PROMPT_NANOS = 100_000_000;

    private final AllocateRequest request;
    private final Function<AllocateRequest, CompletableFuture<Outcome<List<Allocation>>>> send;
    private final LongSupplier nanoClock;
    private volatile boolean possiblyApplied;
    private volatile boolean statesWait;
    private volatile long firstSentNanos;

    AllocateAttempts(
            AllocateRequest request,
            Function<AllocateRequest, CompletableFuture<Outcome<List<Allocation>>>> send,
            LongSupplier nanoClock) {
        this.request = request;
        this.send = send;
        this.nanoClock = nanoClock;
        this.possiblyApplied = request.getRetryAgeMs() > 0;
        this.firstSentNanos = nanoClock.getAsLong();
    }

    /** Counts the time in the queue as age, so that the allocate displaces no session that began at another BNG meanwhile. */
    AllocateAttempts statingWait() {
        statesWait = true;
        return this;
    }

    @Override
    public CompletableFuture<Outcome<List<Allocation>>> get() {
        long now = nanoClock.getAsLong();
        if (possiblyApplied || (statesWait && now - firstSentNanos > PROMPT_NANOS)) {
            return send.apply(RetryFields.withRetryAge(request, now - firstSentNanos));
        }
        if (!statesWait) {
            firstSentNanos = now;
        }
        return send.apply(request)
                .whenComplete((outcome, thrown) -> possiblyApplied = outcome instanceof Outcome.Unknown);
    }
}
