package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClientException;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.statemachine.model.Reason;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Applies a planned difference under the revision that the import has read, so that other clients' updates survive. */
final class OptimisticUpdates {
    private static final int ATTEMPTS_MAX = 10;

    private OptimisticUpdates() {}

    /** Repeats an attempt until it returns true. The subject, such as "pool homes", is for the error message. */
    static void retry(String subject, BooleanSupplier attempt) {
        for (int count = 0; count < ATTEMPTS_MAX; count++) {
            if (attempt.getAsBoolean()) {
                return;
            }
        }
        throw new CommandException(
                ExitCode.UNAVAILABLE, "Another client keeps changing " + subject + ". Run the import again.");
    }

    /** Waits for an update, and returns false if its revision was outdated. */
    static boolean isApplied(CompletableFuture<?> update) {
        try {
            Responses.await(update);
            return true;
        } catch (NexusClientException failure) {
            if (!Reason.VERSION_MISMATCH.name().equals(failure.reason())) {
                throw failure;
            }
            return false;
        }
    }

    /** Merges three ways. For example, the base A, the wanted B and the current A and C give B and C. */
    static <T> List<T> merge(List<T> base, List<T> wanted, List<T> current) {
        Set<T> removed = new HashSet<>(base);
        current.forEach(removed::remove);
        Set<T> added = new LinkedHashSet<>(current);
        base.forEach(added::remove);
        Set<T> merged = new LinkedHashSet<>(wanted);
        merged.removeAll(removed);
        merged.addAll(added);
        return List.copyOf(merged);
    }
}
