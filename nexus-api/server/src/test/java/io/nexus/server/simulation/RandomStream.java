package io.nexus.server.simulation;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The seeded choices of one part of a run. Each part has its own stream, so an extra Raft command changes neither what the
 * lines do nor when the outages occur.
 */
record RandomStream(RandomGenerator random) {
    static RandomStream of(long seed, String part) {
        return new RandomStream(new SplittableRandom(new SplittableRandom(seed).nextLong() ^ part.hashCode()));
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** Both bounds are included. */
    int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
