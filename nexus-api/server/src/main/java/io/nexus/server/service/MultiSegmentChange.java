package io.nexus.server.service;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Combines the results of a request that changes several segments. Such a request is not atomic, so the caller must not
 * blindly repeat it once a part has been applied.
 */
public final class MultiSegmentChange {
    private MultiSegmentChange() {}

    /**
     * Waits for all parts and returns their results. If one part failed while another was applied, or may have been,
     * the future fails with OUTCOME_UNKNOWN, because every other reason tells the caller that nothing changed.
     *
     * @param parts each completes with an empty value if its target no longer existed
     */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<Optional<T>>> parts) {
        List<T> applied = new ArrayList<>();
        List<Problem> failures = new ArrayList<>();
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (CompletableFuture<Optional<T>> part : parts) {
            all = all.thenCompose(previous -> part.handle((value, thrown) -> {
                if (thrown == null) {
                    value.ifPresent(applied::add);
                } else {
                    failures.add(Problems.of(thrown));
                }
                return null;
            }));
        }
        return all.thenApply(ignored -> {
            if (!failures.isEmpty()) {
                throw combinedProblem(applied.size(), parts.size(), failures).exception();
            }
            return applied;
        });
    }

    private static Problem combinedProblem(int applied, int parts, List<Problem> failures) {
        Problem first = failures.stream()
                .filter(failure -> failure.reason() == Reason.OUTCOME_UNKNOWN)
                .findFirst()
                .orElse(failures.get(0));
        return applied == 0
                ? first
                : Problem.of(
                        Reason.OUTCOME_UNKNOWN,
                        "Only %d of %d changes are known to be applied. Look up the current state before you repeat"
                                + " the request. %s: %s",
                        applied,
                        parts,
                        first.reason(),
                        first.message());
    }
}
