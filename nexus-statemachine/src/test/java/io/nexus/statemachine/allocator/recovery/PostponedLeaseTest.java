package io.nexus.statemachine.allocator.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The start of all nodes is a clock step, which postpones the expiry of ann's restored lease. That is no renewal, so the lease must
 * still yield to bob, who got the address in the lost writes. Feature level 4 keeps its released result, and refuses him.
 */
final class PostponedLeaseTest {
    @ParameterizedTest
    @CsvSource({"4,bng-1", "5,bng-1", "4,''", "5,''"})
    void leasePostponedBeforeTheRepair_yieldsToALostSession(int level, String gateway) {
        ClaimSegment pool = new ClaimSegment(level);
        Allocation ann = pool.bng(gateway).allocate("ann");
        Command reclaim = stopWhileBobGets(pool, ann);
        pool.beginLearning();

        assertThat(isAccepted(pool, reclaim)).isEqualTo(level == FeatureLevel.LEVEL_5);
    }

    @ParameterizedTest
    @CsvSource({"4,bng-1", "5,bng-1", "4,''", "5,''"})
    void offerPostponedBeforeTheRepair_yieldsToALostSession(int level, String gateway) {
        ClaimSegment pool = new ClaimSegment(level);
        Allocation ann = pool.bng(gateway).offer("ann");
        Command reclaim = stopWhileBobGets(pool, ann);
        pool.beginLearning();

        assertThat(isAccepted(pool, reclaim)).isEqualTo(level == FeatureLevel.LEVEL_5);
    }

    @ParameterizedTest
    @CsvSource({"4,bng-1", "5,bng-1", "4,''", "5,''"})
    void leasePostponedAfterTheRepair_yieldsToALostSession(int level, String gateway) {
        ClaimSegment pool = new ClaimSegment(level);
        Allocation ann = pool.bng(gateway).allocate("ann");
        Command reclaim = repairAndRestart(pool, ann);

        assertThat(isAccepted(pool, reclaim)).isEqualTo(level == FeatureLevel.LEVEL_5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bng-1", ""})
    void postponedLease_keepsItsAddressOnceItIsRenewed(String gateway) {
        ClaimSegment pool = new ClaimSegment();
        Allocation ann = pool.bng(gateway).allocate("ann");
        Command reclaim = repairAndRestart(pool, ann);
        TestBng.granted(pool.bng("bng-1").renew(ann));

        assertThat(TestBng.refused(pool.bng("bng-2").send(reclaim))).isEqualTo(Reason.ADDRESS_TAKEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bng-1", ""})
    void leasePostponedAfterTwoSteps_yieldsToALostSession(String gateway) {
        ClaimSegment pool = new ClaimSegment();
        Allocation ann = pool.bng(gateway).allocate("ann");
        Command reclaim = stopWhileBobGets(pool, ann);
        stopWhileBobGets(pool, ann);
        pool.beginLearning();

        assertThat(isAccepted(pool, reclaim)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void postponedLease_keepsItsAddressFromASessionThatPrecedesIt(boolean isStepAfterRepair) {
        ClaimSegment pool = new ClaimSegment();
        Command stale = pool.bng("bng-2").inUse("bob", ClaimSegment.address(0), 21);
        pool.segment.pass(10);
        Allocation ann = pool.bng("bng-1").allocate("ann");
        if (isStepAfterRepair) {
            repairAndRestart(pool, ann);
        } else {
            stopWhileBobGets(pool, ann);
            pool.beginLearning();
        }

        assertThat(TestBng.refused(pool.bng("bng-2").send(stale))).isEqualTo(Reason.ADDRESS_TAKEN);
    }

    /** Level 4 has dated the lease as renewed, so only its claim shows that it was not. */
    @Test
    void leasePostponedBeforeTheUpgrade_yieldsToALostSession() {
        ClaimSegment pool = new ClaimSegment(FeatureLevel.LEVEL_4);
        Command reclaim = stopWhileBobGets(pool, pool.bng("bng-1").allocate("ann"));
        pool.beginLearning();
        pool.segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.LEVEL_5, false)));

        assertThat(isAccepted(pool, reclaim)).isTrue();
    }

    /** The retry of an allocation returns the postponed lease, and its BNG computes a deadline from these two times. */
    @Test
    void postponedLease_doesNotCountTheStepAsLeaseTime() {
        ClaimSegment pool = new ClaimSegment();
        Allocation ann = pool.bng("bng-1").allocate("ann");
        pool.run(5);
        stopWhileBobGets(pool, ann);
        AllocationRow postponed = (AllocationRow) pool.row(ann);

        assertThat(postponed.expiresAtMillis()).isGreaterThan(pool.segment.clock);
        assertThat(postponed.expiresAtMillis() - postponed.renewedAtMillis())
                .isLessThanOrEqualTo(ClaimSegment.TTL * 1_000L);
    }

    @Test
    void postponedLease_getsTheStepOnlyOnce() {
        ClaimSegment pool = new ClaimSegment();
        Allocation ann = pool.bng("").allocate("ann");
        stopWhileBobGets(pool, ann);

        pool.run(ClaimSegment.TTL - 5);
        assertThat(pool.isLeased(ann)).isTrue();
        pool.run(10);
        assertThat(pool.isLeased(ann)).isFalse();
    }

    /** The failed BNG releases all its leases, although its standby has bob's session. Ann's claim must not have come back to life. */
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_4, FeatureLevel.LEVEL_5})
    void claimOfASupersededLease_getsNoTimeFromTheStep(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng bng = pool.bng("bng-2");
        Allocation ann = pool.bng("bng-1").allocate("ann");
        long from = pool.segment.clock;
        pool.segment.pass(20);
        Command reclaim = bng.inUse("bob", ann.prefix(), 21);
        pool.segment.pass(40);
        pool.segment.apply(new ExpiryCommand.SkipTime(from));
        pool.beginLearning();
        Allocation bob = TestBng.granted(bng.send(reclaim));
        pool.segment.pass(2);
        bng.release(bob, 0, null);

        assertThat(isAccepted(pool, bng.inUse(bob))).isEqualTo(level == FeatureLevel.LEVEL_5);
    }

    /** Stops the segment until the lease is overdue, and returns the reclaim of the session that got its address meanwhile. */
    private static Command stopWhileBobGets(ClaimSegment pool, Allocation lease) {
        long from = pool.segment.clock;
        pool.segment.pass(200);
        Command reclaim = pool.bng("bng-2").inUse("bob", lease.prefix(), 21);
        pool.segment.pass(30);
        start(pool.segment, from);
        return reclaim;
    }

    /** Like {@link #stopWhileBobGets}, but the nodes stop after the repair. */
    private static Command repairAndRestart(ClaimSegment pool, Allocation lease) {
        pool.segment.pass(20);
        Command reclaim = pool.bng("bng-2").inUse("bob", lease.prefix(), 21);
        pool.beginLearning();
        pool.segment.apply(new Command.Tick());
        long from = pool.segment.clock;
        pool.segment.pass(200);
        start(pool.segment, from);
        return reclaim;
    }

    private static void start(TestSegment segment, long stoppedMillis) {
        segment.apply(new ExpiryCommand.SkipTime(stoppedMillis));
        segment.expireDue();
    }

    private static boolean isAccepted(ClaimSegment pool, Command reclaim) {
        return pool.bng("bng-2").send(reclaim) instanceof Outcome.Accepted;
    }
}
