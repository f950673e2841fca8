package io.nexus.statemachine.allocator.select;

import static io.nexus.statemachine.allocator.ClaimSegment.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.HoldPolicy;
import org.junit.jupiter.api.Test;

/** Tests who may get an address that a claim has left suspect. */
final class SuspectSelectorTest {
    private final ClaimSegment pool = new ClaimSegment(ClaimSegment.spec("10.0.0.0/30", TTL, HoldPolicy.SOFT, 600));
    private final TestSegment segment = pool.segment;
    private final TestBng bng = pool.bng("bng-1");
    private final TestBng other = pool.bng("bng-2");

    @Test
    void holder_doesNotReturnToAnAddressThatAnotherSubscriberStillUses() {
        Allocation ann = bng.allocate("ann");
        assertThat(other.list(other.inUse("bob", ann.prefix(), 1)).conflicts()).hasSize(1);
        bng.release(ann);

        assertThat(bng.allocate("ann").prefix()).isNotEqualTo(ann.prefix());
    }

    /** Ann's earlier BNG measures her lease time with its own clock, which has not stepped. */
    @Test
    void fullPool_waitsForTheClaimOfAnEarlierBng_evenAfterAClockStep() {
        Allocation ann = bng.allocate("ann");
        other.release(other.allocate("ann"));

        segment.pass(2 * TTL);
        segment.accepted(new ExpiryCommand.SkipTime(segment.clock - 2 * TTL * 1_000L));

        assertThat(pool.fill()).hasSize(3).doesNotContain(ann.prefix());
        segment.pass(TTL - 1);
        assertThat(pool.fill()).doesNotContain(ann.prefix());
        segment.pass(3);
        assertThat(pool.fill()).contains(ann.prefix());
    }
}
