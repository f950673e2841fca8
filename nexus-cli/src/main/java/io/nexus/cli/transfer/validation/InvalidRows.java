package io.nexus.cli.transfer.validation;

import io.nexus.cli.transfer.validation.ImportFile.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Counts the invalid rows of a file and keeps the first thousand. */
final class InvalidRows {
    static final int KEPT_MAX = 1_000;

    private final List<Problem> kept = new ArrayList<>();
    private long count;

    void add(Problem problem) {
        count++;
        if (kept.size() < KEPT_MAX) {
            kept.add(problem);
        }
    }

    long count() {
        return count;
    }

    List<Problem> byPosition() {
        return kept.stream()
                .sorted(Comparator.comparing(
                                (Problem problem) -> problem.position().file())
                        .thenComparingLong(Problem::line))
                .toList();
    }
}
