package io.nexus.statemachine.audit;

import io.nexus.statemachine.audit.Violation.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts all violations and keeps descriptions of the first hundred. Not thread-safe. */
final class Findings {
    private static final int DESCRIBED_MAX = 100;

    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
    private final List<Violation> first = new ArrayList<>();

    void check(boolean condition, Kind kind, String format, Object... args) {
        if (!condition) {
            add(kind, format, args);
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // This module does not depend on Error Prone's annotations.
    void add(Kind kind, String format, Object... args) {
        counts.merge(kind, 1L, Long::sum);
        if (first.size() < DESCRIBED_MAX) {
            first.add(new Violation(kind, String.format(format, args)));
        }
    }

    Map<Kind, Long> counts() {
        return counts;
    }

    List<Violation> first() {
        return first;
    }
}
