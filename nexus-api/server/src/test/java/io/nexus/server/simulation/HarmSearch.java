package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Searches the seeds for a run in which a session loses its claim or shares its address, to show that a rule is needed.
 *
 * @param losesWrites the search takes only the seeds that lose writes
 */
record HarmSearch(Fleet fleet, boolean losesWrites) {
    private static final int RUNS_MAX = 1_000;

    static HarmSearch ordinary() {
        return new HarmSearch(Fleet.SYNCHRONIZING, false);
    }

    static HarmSearch with(ClientMistake mistake) {
        return new HarmSearch(new Fleet(List.of(ApiBng.Protocol.SYNC), mistake, Set.of()), false);
    }

    static HarmSearch with(Variation variation) {
        return new HarmSearch(Fleet.SYNCHRONIZING.with(Set.of(variation)), false);
    }

    static HarmSearch afterLoss(Variation... variations) {
        return new HarmSearch(Fleet.SYNCHRONIZING.with(Set.of(variations)), true);
    }

    Optional<Long> firstSeed() {
        return LongStream.iterate(1, seed -> seed + 1)
                .filter(seed -> !losesWrites || ApiSimulation.losesWrites(seed))
                .limit(RUNS_MAX)
                .filter(this::isHarmful)
                .boxed()
                .findFirst();
    }

    private boolean isHarmful(long seed) {
        Map<Kind, Integer> counts = ApiSimulation.run(ApiSimulation.setup(seed, PoolSize.SMALL), fleet)
                .counts();
        return counts.containsKey(Kind.LEASE_ENDED_IN_USE) || counts.containsKey(Kind.ADDRESS_ON_TWO_LINES);
    }
}
