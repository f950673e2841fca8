package io.nexus.api.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.Failure;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** An allocate in the offline queue, during an outage of hours. */
final class AllocateAttemptsTest {
    private static final Outcome<List<Allocation>> NOT_DONE = new Outcome.NotDone<>("NO_LEADER", "", Optional.empty());

    private final List<Long> ages = new ArrayList<>();
    private final OfflineQueue queue = new OfflineQueue(10, 1);
    private Outcome<List<Allocation>> next;
    private long nowNanos;

    private void anHourLater(Outcome<List<Allocation>> outcome) {
        nowNanos += TimeUnit.HOURS.toNanos(1);
        next = outcome;
        queue.replay();
    }

    @Test
    void age_countsFromTheFirstUnknownOutcome_andAnExpiredRetryLeavesTheQueue() {
        AllocateRequest request = AllocateRequest.newBuilder().setRequestId("x").build();
        AllocateAttempts attempts = new AllocateAttempts(
                request,
                sent -> {
                    ages.add(sent.getRetryAgeMs());
                    return CompletableFuture.completedFuture(next);
                },
                () -> nowNanos);
        Reply.Queued queued = queue.offer(new OfflineQueue.PendingRequest(Holder.of("s", "p"), request, "x", attempts));

        anHourLater(NOT_DONE);
        anHourLater(new Outcome.Unknown<>("OUTCOME_UNKNOWN", "", "x"));
        anHourLater(NOT_DONE);
        assertThat(queue.size()).isEqualTo(1);
        anHourLater(new Outcome.Unknown<>(Failure.RETRY_EXPIRED, "", "x"));

        assertThat(ages).containsExactly(0L, 0L, 3_600_001L, 7_200_001L);
        assertThat(queue.size()).isZero();
        assertThat(queued.outcome()).isCompletedWithValue(next);
    }
}
