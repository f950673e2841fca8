package io.nexus.statemachine.model;

import io.nexus.crdt.BaseSeed;
import java.util.SplittableRandom;

/** Runs a property on random input; a failure names the seed, and {@code -Dseed=} runs that one alone. */
public final class Seeded {
    private Seeded() {}

    public static void forAll(int rounds, Property property) {
        forAllFrom(BaseSeed.get(), rounds, property);
    }

    /** Uses the same seeds in every run, for a test that also asserts which rare cases the input reaches. */
    public static void forAllFrom(long firstSeed, int rounds, Property property) {
        Long fixed = Long.getLong("seed");
        long first = fixed != null ? fixed : firstSeed;
        for (long seed = first; seed < first + (fixed != null ? 1 : rounds); seed++) {
            try {
                property.holds(new SplittableRandom(seed));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("failed with -Dseed=" + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @FunctionalInterface
    public interface Property {
        void holds(SplittableRandom random);
    }
}
