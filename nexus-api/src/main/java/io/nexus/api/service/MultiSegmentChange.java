package io.nexus.api.service;

import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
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
        List<T> done = new ArrayList<>();
        List<Problem> failures = new ArrayList<>();
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (CompletableFuture<Optional<T>> part : parts) {
            all = all.thenCompose(before -> part.handle((value, thrown) -> {
                if (thrown == null) {
                    value.ifPresent(done::add);
                } else {
                    failures.add(Problems.of(thrown));
                }
                return null;
            }));
        }
        return all.thenApply(decided -> {
            if (!failures.isEmpty()) {
                throw whole(done.size(), parts.size(), failures).exception();
            }
            return done;
        });
    }

    private static Problem whole(int done, int parts, List<Problem> failures) {
        Problem first = failures.stream()
                .filter(failure -> failure.reason() == Reason.OUTCOME_UNKNOWN)
                .findFirst()
                .orElse(failures.get(0));
        return done == 0
                ? first
                : Problem.of(
                        Reason.OUTCOME_UNKNOWN,
                        "Only %d of %d changes are known to be applied. Look up the current state before you repeat"
                                + " the request. %s: %s",
                        done,
                        parts,
                        first.reason(),
                        first.message());
    }
}
