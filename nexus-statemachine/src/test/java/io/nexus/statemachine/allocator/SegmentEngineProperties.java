package io.nexus.statemachine.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Rounds;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Seeded;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Random batches on small pools, so that everything collides with everything: see {@link CollidingBatches}. */
class SegmentEngineProperties {
    @Test
    void engine_agreesWithTheNaiveModel() {
        Map<String, Integer> seen = new TreeMap<>();
        Seeded.forAllFrom(1, 60, random -> {
            CollidingBatches run = new CollidingBatches(random, false);
            for (int i = 0; i < 120; i++) {
                run.next().forEach(outcome -> seen.merge(name(outcome), 1, Integer::sum));
            }
        });
        if (Long.getLong("seed") == null) {
            assertThat(seen)
                    .as("what a run comes across")
                    .containsKeys(
                            "changed",
                            "unchanged",
                            "part",
                            "last part",
                            "NO_SUCH_POOL",
                            "POOL_SEALED",
                            "POOL_IN_USE",
                            "POOL_EXHAUSTED",
                            "ADDRESS_TAKEN",
                            "NOT_ALLOCATABLE",
                            "NO_SUCH_ALLOCATION",
                            "INVALID_FIELD",
                            "SUBSCRIBER_LIMIT",
                            "ADDRESS_HELD",
                            "ADDRESS_QUARANTINED",
                            "ADDRESS_DECLINED",
                            "ADDRESS_RESERVED",
                            "POOL_DRAINING");
        }
    }

    private static String name(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected rejected) {
            return rejected.reason().name();
        }
        if (outcome instanceof Outcome.ReleasedPart part) {
            return part.nextUnit() == 0 ? "last part" : "part";
        }
        return ((Outcome.Accepted) outcome).changed() ? "changed" : "unchanged";
    }

    /** What ids with another body do is not specified in every case, but nothing may break. */
    @Test
    void engine_withIdsUsedForOtherRequests_keepsItsInvariants() {
        Seeded.forAll(Rounds.scaled(30), random -> {
            CollidingBatches run = new CollidingBatches(random, true);
            for (int i = 0; i < 120; i++) {
                run.next();
            }
        });
    }
}
