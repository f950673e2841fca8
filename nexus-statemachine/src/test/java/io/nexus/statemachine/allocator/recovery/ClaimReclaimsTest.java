package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.ClaimSegment.POOL;
import static io.nexus.statemachine.allocator.ClaimSegment.SILENCE;
import static io.nexus.statemachine.allocator.ClaimSegment.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.state.HistoryNotes;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which session gets its lease back from a renewal with {@code in_use}. */
final class ClaimReclaimsTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final TestSegment segment = pool.segment;
    private final TestBng bng = pool.bng("bng-1");
    private final TestBng other = pool.bng("bng-2");

    @Test
    void afterLostWrites_aDisplacedSessionGetsTheLeaseOnlyWithANewerGeneration() {
        Allocation ann = bng.allocate("ann");
        segment.pass(1);
        Allocation moved = other.allocate("ann");
        segment.pass(5);
        Reclaim displaced = bng.inUse("ann", ann.prefix(), ann.generation());
        Reclaim movedBack = bng.inUse("ann", ann.prefix(), moved.generation() + 2);
        pool.loseWrites();

        assertThat(TestBng.refused(bng.send(displaced))).isEqualTo(Reason.GENERATION_CHANGED);
        assertThat(TestBng.granted(bng.send(movedBack)).attachment()).isEqualTo(bng.attachment());
    }

    /** The BNG renewed after the standby's takeover, so a lost write has moved the subscriber back. */
    @Test
    void afterLostWrites_aBngThatHadHandedOverDisplacesItsStandby() {
        Allocation ann = bng.allocate("ann");
        Allocation atStandby = TestBng.granted(other.renew(ann));
        segment.pass(5);
        Reclaim movedBack = bng.inUse("ann", ann.prefix(), ann.generation() + 2);
        pool.loseWrites();

        TestBng.granted(bng.send(movedBack));

        assertThat(TestBng.refused(other.renew(atStandby))).isEqualTo(Reason.GENERATION_CHANGED);
    }

    /** This log has the grant, so its time orders the two sessions, and the generation of the lost log does not. */
    @Test
    void grantInTheLastMillisecondOfTheLoss_prevailsOverAnEarlierSessionWithAHigherGeneration() {
        Reclaim earlier = bng.inUse("ann", ClaimSegment.address(0), 41);
        segment.pass(5);
        other.allocate("ann");
        segment.accepted(new LearningCommand.Begin(POOL, 1, 60_000, 0, 0));

        assertThat(TestBng.refused(bng.send(earlier))).isEqualTo(Reason.GENERATION_CHANGED);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void suspectAddress_isReclaimedUnlessItsSessionBeganAfterTheLoss(int millisAfterLoss, boolean isReclaimed) {
        Reclaim lost = bng.inUse("ann", ClaimSegment.address(0), 41);
        segment.accepted(new LearningCommand.Begin(POOL, 1, 0, 0, 0));
        segment.accepted(new LearningCommand.End(POOL, false));
        segment.clock += millisAfterLoss;
        Allocation ann = TestBng.granted(other.send(other.request(Identity.of("ann"), ClaimSegment.address(0), 0)));
        pool.run(TTL + 2);
        assertThat(pool.isSuspect(ann)).isTrue();

        bng.send(lost);

        assertThat(pool.isLeased(ann)).isEqualTo(isReclaimed);
    }

    @Test
    void sessionWhoseClaimIsSettled_isReclaimedAlthoughAnEarlierSessionHasYetToEnd() {
        bng.list();
        bng.allocate("ann");
        Allocation moved = TestBng.granted(other.renew(other.allocate("ann")));
        pool.run(SILENCE + 3 * TTL, bng);
        assertThat(pool.row(moved).claims().all()).extracting(Claim::gateway).containsExactly(bng.gateway());

        assertThat(TestBng.granted(other.send(other.inUse(moved))).prefix()).isEqualTo(moved.prefix());
    }

    @Test
    void leaseThatEndedRightAfterItsRenewal_isReclaimedFromTheHistory() {
        Allocation ann = bng.allocate("ann");
        segment.clock++;
        bng.send(new Command.ReleaseGateway(POOL, bng.gateway(), 0, Command.ReleaseGateway.UNDIVIDED));
        pool.run(SILENCE + TTL);
        assertThat(pool.row(ann)).isNull();

        assertThat(TestBng.granted(bng.send(bng.inUse(ann))).prefix()).isEqualTo(ann.prefix());
    }

    /** A later release by the subscriber prevents the reclaim of a free address, if it is among the entries that are read. */
    @ParameterizedTest
    @CsvSource({"2, false", "1, true"})
    void reclaim_readsABoundedNumberOfHistoryEntries(int belowLimit, boolean isReclaimed) {
        Allocation ann = bng.allocate("ann");
        pool.run(SILENCE + 2 * TTL);
        for (int i = 0; i < HistoryNotes.READ_MAX - belowLimit; i++) {
            useAndRelease("bob");
        }
        useAndRelease("ann");

        bng.send(bng.inUse(ann));

        assertThat(pool.isLeased(ann)).isEqualTo(isReclaimed);
    }

    @Test
    void reclaimOfAnOfferedAddress_isRefusedIfThePoolHasNoGenerationLeft() {
        Allocation ann = bng.allocate("ann");
        pool.run(SILENCE + 2 * TTL);
        assertThat(other.offer("bob").prefix()).isEqualTo(ann.prefix());
        segment.engine.pool(POOL).raiseFloor(Integer.MAX_VALUE);

        Envelope reclaim =
                new Envelope(segment.newId(), new ClaimCommand.Call(bng.inUse(ann), ClaimCommand.Caller.PLAIN));

        assertThat(TestBng.refused(
                        segment.applyUnchecked(List.of(reclaim)).outcomes().get(0)))
                .isEqualTo(Reason.POOL_EXHAUSTED);
    }

    private void useAndRelease(String subscriber) {
        for (Command command : List.of(TestSegment.allocate(POOL, subscriber), TestSegment.release(POOL, subscriber))) {
            segment.clock++;
            segment.applyUnchecked(List.of(new Envelope(segment.newId(), command)));
        }
    }
}
