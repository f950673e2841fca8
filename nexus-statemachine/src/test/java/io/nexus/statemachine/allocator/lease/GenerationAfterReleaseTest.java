package io.nexus.statemachine.allocator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ann's lease outlasts the release of her session. Feature level 5 keeps the generation for her next session. */
final class GenerationAfterReleaseTest {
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

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_5, FeatureLevel.LEVEL_6})
    void delayedRenewalAndConfirm_endNoSessionOnAProvisionedLease(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng earlier = pool.bng("bng-1");
        TestBng later = pool.bng("bng-2");
        pool.bng("").allocate("ann");
        Allocation ended = earlier.allocate("ann");
        earlier.release(ended);
        Allocation running = later.allocate("ann");

        earlier.renew(ended);
        later.send(new Command.Confirm(ClaimSegment.POOL, ended.holder(), ended.prefix(), null, 0, later.attachment()));

        assertThat(later.renew(running) instanceof Outcome.Accepted).isEqualTo(level == FeatureLevel.LEVEL_6);
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_5, FeatureLevel.LEVEL_6})
    void billing_releasesAnIdleLeaseWithTheGenerationThatItHasStored(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng billing = pool.bng("");
        Allocation provisioned = billing.allocate("ann");
        pool.bng("bng-1").release(pool.bng("bng-1").allocate("ann"));
        pool.bng("bng-2").release(pool.bng("bng-2").allocate("ann"));

        assertThat(billing.release(provisioned, provisioned.generation(), null)).isInstanceOf(Outcome.Accepted.class);
        assertThat(pool.isLeased(provisioned)).isFalse();
    }

    @Test
    void earlierGeneration_releasesNeitherALaterSessionNorALaterAllocation() {
        ClaimSegment pool = new ClaimSegment(FeatureLevel.LEVEL_6);
        TestBng billing = pool.bng("");
        TestBng bng = pool.bng("bng-1");
        Allocation first = billing.allocate("ann");
        bng.release(bng.allocate("ann"));
        Allocation running = bng.allocate("ann");
        assertThat(TestBng.refused(billing.release(first, first.generation(), null)))
                .isEqualTo(Reason.GENERATION_CHANGED);

        bng.release(running);
        billing.release(first, first.generation(), null);
        Allocation second = billing.allocate("ann");
        bng.release(bng.allocate("ann"));

        assertThat(TestBng.refused(billing.release(first, first.generation(), null)))
                .isEqualTo(Reason.GENERATION_CHANGED);
        assertThat(pool.isLeased(second)).isTrue();
    }
}
