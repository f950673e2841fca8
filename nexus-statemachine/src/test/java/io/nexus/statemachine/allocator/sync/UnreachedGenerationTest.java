package io.nexus.statemachine.allocator.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Prefix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A table lists a session whose generation the pool has not reached, as in a pool that was created again after a restore. The
 * subscriber's next session must get a higher generation. Feature level 5 keeps its released result, which is a lower one.
 */
final class UnreachedGenerationTest {
    private static final int LISTED = 5;

    private final Prefix address =
            new ClaimSegment().bng("bng-1").allocate("ann").prefix();

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_5, FeatureLevel.LEVEL_6})
    void wrongTableAfterAMove_doesNotEndTheNewerSession(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng earlier = pool.bng("bng-1");
        TestBng later = pool.bng("bng-2");
        Reclaim stale = earlier.inUse("ann", address, LISTED);
        earlier.list(stale);
        later.list();
        Allocation running = later.allocate("ann");

        later.list();
        later.list(running);
        earlier.list(stale);

        assertThat(running.generation() > LISTED).isEqualTo(level == FeatureLevel.LEVEL_6);
        assertThat(later.call().endings()).hasSize(level == FeatureLevel.LEVEL_6 ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_5, FeatureLevel.LEVEL_6})
    void move_exceedsTheGenerationOfAContestedClaim(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        pool.bng("bng-3").allocate("ann");
        TestBng earlier = pool.bng("bng-1");
        earlier.list(earlier.inUse("ann", address, LISTED));

        Allocation moved = pool.bng("bng-2").allocate("ann");

        assertThat(moved.generation() > LISTED).isEqualTo(level == FeatureLevel.LEVEL_6);
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_5, FeatureLevel.LEVEL_6})
    void redial_exceedsTheGenerationOfTheSessionThatTookAnOffer(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        pool.bng("bng-2").offer("ann");
        TestBng bng = pool.bng("bng-1");
        bng.list(bng.inUse("ann", address, LISTED));

        assertThat(bng.allocate("ann").generation() > LISTED).isEqualTo(level == FeatureLevel.LEVEL_6);
    }

    @ParameterizedTest
    @ValueSource(ints = {Claim.UNEXPLAINED_GENERATION_MAX - 1, Claim.STATED_GENERATION_MAX - 1})
    void wrongGenerationOfAnotherSubscriber_hidesNoLostMove(int wrong) {
        ClaimSegment pool = new ClaimSegment(FeatureLevel.LEVEL_6);
        TestBng faulty = pool.bng("bng-3");
        faulty.list(faulty.inUse("eve", ClaimSegment.address(3), wrong));
        TestBng earlier = pool.bng("bng-1");
        earlier.release(earlier.allocate("bob"));
        Allocation stale = earlier.allocate("ann");
        pool.segment.pass(10);
        TestBng later = pool.bng("bng-2");
        Reclaim moved = later.inUse("ann", stale.prefix(), stale.generation() + 2);
        pool.loseWrites();

        later.list(moved);
        earlier.send(earlier.inUse(stale));

        assertThat(later.list(moved).endings()).isEmpty();
    }

    @Test
    void implausibleGeneration_usesUpNoneOfThePool() {
        ClaimSegment pool = new ClaimSegment(FeatureLevel.LEVEL_6);
        TestBng faulty = pool.bng("bng-1");
        faulty.list(faulty.inUse("ann", address, Claim.STATED_GENERATION_MAX));

        assertThat(pool.bng("bng-2").allocate("ann").generation()).isEqualTo(3);
    }
}
