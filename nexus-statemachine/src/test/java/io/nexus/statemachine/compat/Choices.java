package io.nexus.statemachine.compat;

import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Thresholds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Makes the seeded choices of a workload. */
final class Choices {
    private final SplittableRandom random;

    Choices(long seed) {
        random = new SplittableRandom(seed);
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int count) {
        return below(count) == 0;
    }

    int of(int... values) {
        return values[below(values.length)];
    }

    String of(String... values) {
        return values[below(values.length)];
    }

    <T> T of(List<T> values) {
        return values.get(below(values.size()));
    }

    /** Returns {@code count} of the values, possibly with repetitions. */
    <T> List<T> some(int count, List<T> values) {
        return Stream.generate(() -> of(values)).limit(count).toList();
    }

    PoolTerms poolTerms() {
        return new PoolTerms(
                of(List.of(AllocPolicy.values())),
                of(List.of(HoldPolicy.values())),
                of(0, 60, 3_600),
                of(0, 0, 30),
                90,
                15,
                oneIn(10) ? 1 : 0,
                of(0, 86_400, 86_400),
                false,
                Thresholds.NONE);
    }
}
