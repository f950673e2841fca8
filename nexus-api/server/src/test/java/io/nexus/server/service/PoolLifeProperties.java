package io.nexus.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Rounds;
import io.nexus.statemachine.model.Seeded;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Whatever becomes of pools while commands for their earlier lives are under way, and however far behind a node's
 * catalogue is: no address has two holders, nobody loses what he was told, and every node tells what is so. {@code
 * -Dnexus.seeds=N} runs more.
 */
class PoolLifeProperties {
    private static final int SEEDS = Integer.getInteger("nexus.seeds", Math.max(80, Rounds.scaled(200)));
    private static final int FLAWED_SEEDS = 1_000;

    @Test
    void pools_thatComeAndGo_keepEveryPromise() {
        Map<String, Integer> seen = new TreeMap<>();
        Seeded.forAll(
                SEEDS,
                random ->
                        lived(random, null).callers.seen.forEach((end, count) -> seen.merge(end, count, Integer::sum)));
        if (Long.getLong("seed") == null) {
            for (String what : new String[] {"create", "grow", "delete", "restore", "allocate", "release"}) {
                assertThat(seen.getOrDefault(what + " done", 0)).as(what).isGreaterThan(SEEDS);
            }
            assertThat(seen.keySet()).as("answers").noneMatch(answer -> answer.endsWith(" INVARIANT_BROKEN"));
            assertThat(seen.getOrDefault("gave up", 0)).as("shrunk").isGreaterThan(SEEDS / 4);
        }
    }

    @Test
    void backup_restoredIntoAnEmptyCluster_bringsEverybodyBack() {
        Seeded.forAll(SEEDS / 3, random -> {
            LifeWorld lost = lived(random, null);
            LifeWorld fresh = new LifeWorld(random, null);
            fresh.restore(lost.backup());
            assertThat(fresh.addresses()).isEqualTo(lost.addresses());
        });
    }

    /** What cannot find these is too weak. */
    @ParameterizedTest
    @EnumSource(LifeFlaw.class)
    void flaw_isFound(LifeFlaw flaw) {
        int seed = 1;
        while (seed <= FLAWED_SEEDS && !isFound(flaw, seed)) {
            seed++;
        }
        assertThat(seed).as("first seed that finds %s", flaw).isLessThanOrEqualTo(FLAWED_SEEDS);
    }

    private static boolean isFound(LifeFlaw flaw, int seed) {
        try {
            lived(new SplittableRandom(seed), flaw);
            return false;
        } catch (AssertionError e) {
            return true;
        } catch (CompletionException e) { // found while a command was decided
            assertThat(e).hasCauseInstanceOf(AssertionError.class);
            return true;
        }
    }

    private static LifeWorld lived(SplittableRandom random, LifeFlaw flaw) {
        LifeWorld world = new LifeWorld(random, flaw);
        world.run();
        world.settle();
        return world;
    }
}
