package io.nexus.cli.apply;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.cli.apply.Change.Subject;
import io.nexus.cli.common.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Sets or clears the mark {@code managed_by_file} of reservations that already match the files. The mark does not affect any
 * subscriber, so an update is not a difference, and its refusal is only a warning.
 */
final class ReservationMarks {
    private record Update(Subject subject, Definition source, ReserveRequest request) {}

    private final List<Update> updates = new ArrayList<>();
    private final Queue<String> refusals = new ConcurrentLinkedQueue<>();

    void add(Subject subject, Definition source, ReserveRequest request) {
        updates.add(new Update(subject, source, request));
    }

    /**
     * Sends the updates. A cluster below feature level 6 accepts them without effect, so the first update shows whether the
     * others are worth sending. Blocks.
     */
    void write(NexusClient client) {
        if (!updates.isEmpty()
                && !ParallelCalls.all(updates.subList(0, 1), update -> isIgnored(update, client))
                        .contains(true)) {
            ParallelCalls.all(updates.subList(1, updates.size()), update -> isIgnored(update, client));
        }
    }

    /** Sends one update, and returns true if the cluster has accepted it without effect. */
    private CompletableFuture<Boolean> isIgnored(Update update, NexusClient client) {
        return client.reservations().reserve(update.request).handle((response, thrown) -> {
            if (thrown == null) {
                return !response.getChanged();
            }
            Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            if (!(cause instanceof NexusClientException refusal)
                    || ExitCode.of(refusal) == ExitCode.UNAVAILABLE
                    || ExitCode.of(refusal) == ExitCode.UNKNOWN) {
                throw new CompletionException(cause);
            }
            refusals.add(update.source.position("ip") + " the cluster did not record whether the file manages "
                    + update.subject.text() + ": " + refusal.getMessage());
            return false;
        });
    }

    /** Returns a warning for each update that the cluster has refused. */
    List<String> warnings() {
        return refusals.stream().sorted().toList();
    }
}
