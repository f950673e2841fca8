package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.Responses;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Marks imported permanent allocations as static addresses, which the AAA server may give to another user. The mark is a
 * reservation with a {@code static_origin}. An allocation whose mark the cluster refuses stays merely permanent.
 */
final class StaticMarks {
    private static final int IN_FLIGHT_MAX = 64;

    private final NexusClient client;
    private final AtomicLong refused = new AtomicLong();

    StaticMarks(NexusClient client) {
        this.client = client;
    }

    /** Marks the addresses of the rows that have no conflict. Blocks. */
    void apply(List<ImportRow> candidates) {
        List<ImportRow> rows = candidates.stream()
                .filter(row -> row.state() != ImportRow.State.CONFLICTING)
                .toList();
        if (rows.isEmpty() || !markFirst(rows.get(0))) {
            refused.addAndGet(rows.size());
            return;
        }
        RequestWindow window = new RequestWindow(IN_FLIGHT_MAX);
        rows.forEach(row -> window.submit(() -> mark(row), refusal -> refused.incrementAndGet()));
        window.drain();
    }

    /** Marks the first row alone, and returns whether the cluster accepts marks from this credential. */
    private boolean markFirst(ImportRow row) {
        try {
            Responses.await(mark(row));
            return true;
        } catch (NexusClientException failure) {
            if (RequestWindow.isRefusal(failure)
                    || Reason.PERMISSION_DENIED.name().equals(failure.reason())) {
                return false;
            }
            throw failure;
        }
    }

    private CompletableFuture<?> mark(ImportRow row) {
        return client.reservations()
                .reserve(ReserveRequest.newBuilder()
                        .setPoolId(row.poolId())
                        .setIp(row.address())
                        .setSubscriberId(row.subscriberId())
                        .setStaticOrigin("file_allocation")
                        .build());
    }

    Optional<String> warning() {
        return refused.get() == 0
                ? Optional.empty()
                : Optional.of(
                        "Warning: Billing cannot move the static address of " + Plurals.count(refused.get(), "row")
                                + " until you run `nexus release`. A move needs a reservation that the import could not make.");
    }
}
