package io.nexus.api.service;

import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Changes in several segments that are one request to the caller, which must not be repeated once a part is done. */
public final class MultiSegmentChange {
    private MultiSegmentChange() {}

    /**
     * What was done, once everything is decided. Where a part failed and another was done, or may have been, that is an
     * OUTCOME_UNKNOWN: every other failure tells the caller that nothing was changed.
     *
     * @param parts empty where there was nothing to do any more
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
                        "Only %d of %d were done for certain: look up what is left before you repeat it. %s: %s",
                        done,
                        parts,
                        first.reason(),
                        first.message());
    }
}
