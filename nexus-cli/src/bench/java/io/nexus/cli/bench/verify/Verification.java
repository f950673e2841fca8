package io.nexus.cli.bench.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the responses that were verified and the violations found, and keeps the first violations' texts. Thread-safe.
 */
public final class Verification {
    private static final int DESCRIPTIONS_MAX = 20;

    private final LongAdder responses = new LongAdder();
    private final LongAdder violations = new LongAdder();
    private final Queue<String> firstViolations = new ConcurrentLinkedQueue<>();

    public void countResponse() {
        responses.increment();
    }

    public void violation(String text) {
        violations.increment();
        if (violations.sum() <= DESCRIPTIONS_MAX) {
            firstViolations.add(text);
        }
    }

    public long responses() {
        return responses.sum();
    }

    public long violations() {
        return violations.sum();
    }

    /** Returns the descriptions of the first violations. */
    public List<String> firstViolations() {
        return new ArrayList<>(firstViolations);
    }

    @Override
    public String toString() {
        long responseCount = responses();
        long violationCount = violations();
        return String.format(
                Locale.ROOT,
                "verified %,d %s, %,d %s",
                responseCount,
                responseCount == 1 ? "response" : "responses",
                violationCount,
                violationCount == 1 ? "violation" : "violations");
    }
}
