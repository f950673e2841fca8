package io.nexus.server.transport.http.route;

import io.nexus.cluster.common.concurrent.Scheduler;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.radius.UncommittedReports;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends the wait for an accounting report whose commit is late or has failed, where {@link UncommittedReports} permits it.
 * One timer serves all reports, so a timely commit wakes no thread. Thread-safe, never blocks.
 */
final class LateCommits {
    private static final long TICK_MILLIS = 100;
    private static final Problem LATE = Problem.retry(
            Reason.OVERLOADED,
            Duration.ofSeconds(1),
            "The accounting packet has not been committed yet. Try another node.");

    private final Scheduler scheduler;
    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    private static final class Wait {
        final Runnable onLate;

        /** Only the timer uses it. */
        int ticks;

        Wait(Runnable onLate) {
            this.onLate = onLate;
        }
    }

    LateCommits(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Returns a future that completes when the report may be acknowledged. The commit continues in any case.
     *
     * @param failsIfLate a late report that needs its commit fails instead of waiting
     */
    CompletableFuture<Void> await(
            CompletableFuture<Void> commit, Supplier<CompletableFuture<Boolean>> mayAcknowledge, boolean failsIfLate) {
        CompletableFuture<Void> response = new CompletableFuture<>();
        Wait wait = new Wait(() -> settle(response, mayAcknowledge.get(), failsIfLate ? LATE.exception() : null));
        waits.add(wait);
        var unused = commit.whenComplete((done, thrown) -> {
            waits.remove(wait);
            if (thrown == null) {
                response.complete(null);
            } else if (!response.isDone() && UncommittedReports.isOutage(Problems.of(thrown))) {
                settle(response, mayAcknowledge.get(), thrown);
            } else {
                response.completeExceptionally(thrown);
            }
        });
        scheduleTick();
        return response;
    }

    private static void settle(
            CompletableFuture<Void> response, CompletableFuture<Boolean> check, @Nullable Throwable failure) {
        var unused = check.thenAccept(mayAcknowledge -> {
            if (mayAcknowledge) {
                response.complete(null);
            } else if (failure != null) {
                response.completeExceptionally(failure);
            }
        });
    }

    private void scheduleTick() {
        if (!waits.isEmpty() && isScheduled.compareAndSet(false, true)) {
            scheduler.schedule(TICK_MILLIS, this::tick);
        }
    }

    private void tick() {
        try {
            for (Wait wait : List.copyOf(waits)) {
                if (++wait.ticks * TICK_MILLIS > UncommittedReports.LATE_MILLIS && waits.remove(wait)) {
                    wait.onLate.run();
                }
            }
        } finally {
            isScheduled.set(false);
            scheduleTick();
        }
    }
}
