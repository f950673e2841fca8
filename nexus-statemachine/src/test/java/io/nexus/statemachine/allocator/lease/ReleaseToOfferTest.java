package io.nexus.statemachine.allocator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.FeatureLevel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ann's BNG releases her lease while another BNG has offered it to her. Feature level 5 keeps the generation for her next session. */
final class ReleaseToOfferTest {
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_5, FeatureLevel.LEVEL_6})
    void delayedRenewalOfTheReleasedSession_doesNotTakeTheLease(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng earlier = pool.bng("bng-1");
        TestBng later = pool.bng("bng-2");
        Allocation ended = earlier.allocate("ann");
        later.offer("ann");
        earlier.release(ended);
        Allocation running = later.allocate("ann");

        Outcome delayed = earlier.renew(ended);

        assertThat(delayed instanceof Outcome.Rejected).isEqualTo(level == FeatureLevel.LEVEL_6);
        assertThat(TestBng.granted(later.renew(running)).prefix()).isEqualTo(ended.prefix());
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_5, FeatureLevel.LEVEL_6})
    void offer_canStillBeReleasedWithItsGeneration(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        Allocation ended = pool.bng("bng-1").allocate("ann");
        Allocation offer = pool.bng("bng-2").offer("ann");
        pool.bng("bng-1").release(ended);

        assertThat(pool.bng("bng-2").release(offer, offer.generation(), null)).isInstanceOf(Outcome.Accepted.class);
    }
}
