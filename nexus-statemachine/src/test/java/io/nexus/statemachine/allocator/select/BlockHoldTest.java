package io.nexus.statemachine.allocator.select;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.model.UnitRange;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how feature level 3 selects among held addresses, in a pool with four blocks of four addresses. */
final class BlockHoldTest {
    private final TestSegment segment = new TestSegment();

    private void open(HoldPolicy holds, long quarantineSeconds) {
        PoolTerms terms =
                new PoolTerms(AllocPolicy.LOWEST, holds, 3_600, quarantineSeconds, 0, 60, 0, 0, false, Thresholds.NONE);
        segment.with(
                1,
                TestSegment.with(TestSegment.spec("10.0.0.0/28", 32, 0), terms)
                        .withOptions(new PoolOptions(null, true).withBlockLength(30)));
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.LEVEL_3, false)));
    }

    private static Command.Allocate request(String subscriber, String gateway) {
        return new Command.Allocate(
                1, Identity.of(subscriber), TestSegment.NO_MAC, null, null, 0, new Attachment(gateway, ""));
    }

    private static SessionCommand.Login radiusLogin(String subscriber, String gateway) {
        LeaseUsage.Binding binding = new LeaseUsage.Binding(AccessLine.UNKNOWN, 1, true, 0, 0);
        return new SessionCommand.Login(
                new Command.Allocate(
                        1, Identity.of(subscriber), TestSegment.NO_MAC, null, null, 600, new Attachment(gateway, "")),
                new LoginAttempt(
                        binding, Bng.named(gateway), "i", 1, 1, 600, false, FeatureLevel.LEVEL_3, false, List.of()));
    }

    private long login(String subscriber, String gateway) {
        return segment.allocation(request(subscriber, gateway)).unit();
    }

    /** Gives unit N to subscriber sN, and each half of the pool to one BNG. */
    private void fill(String lower, String upper) {
        IntStream.range(0, 16).forEach(i -> login("s" + i, i < 8 ? lower : upper));
    }

    private void logout(String... subscribers) {
        for (String subscriber : subscribers) {
            segment.accepted(TestSegment.release(1, subscriber));
            segment.pass(10);
        }
    }

    @Test
    void ownBlocks_yieldTheirOldestHoldsFirst() {
        open(HoldPolicy.SOFT, 0);
        fill("a", "b");
        logout("s1", "s12", "s9");
        segment.restart();

        assertThat(login("jane", "b")).isEqualTo(12);
        assertThat(login("john", "b")).isEqualTo(9);
        assertThat(login("joe", "b")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"STRICT, 0", "SOFT, 60"})
    void strictHoldAndQuarantine_doNotYield(HoldPolicy holds, long quarantineSeconds) {
        open(holds, quarantineSeconds);
        fill("a", "b");
        logout("s9");

        segment.rejected(request("jane", "b"), Reason.POOL_EXHAUSTED);
    }

    @Test
    void suspectAddressInAnOwnBlock_comesAfterAHoldElsewhere() {
        open(HoldPolicy.SOFT, 0);
        IntStream.range(0, 15).forEach(i -> login("s" + i, i < 8 ? "a" : "b"));
        Bng bng = Bng.named("b");
        segment.accepted(radiusLogin("ann", "b"));
        segment.pass(300);
        segment.apply(new SessionCommand.EndBngSessions(1, bng, false, segment.clock, 0, segment.clock, false));
        segment.pass(10);
        logout("s1");
        assertThat(segment.engine.pool(1).holds().suspects().toArray()).containsExactly(15);

        assertThat(login("jane", "b")).isEqualTo(1);
    }

    @Test
    void blockWithoutAFreeAddress_isBoundThroughItsHold() {
        open(HoldPolicy.SOFT, 0);
        fill("", "");
        logout("s9", "s1", "s10");

        assertThat(login("jane", "b")).isEqualTo(9);
        assertThat(login("john", "b")).isEqualTo(10);
    }

    @Test
    void failover_bindsAtMostTheFirstBlockOfTheStandby() {
        open(HoldPolicy.SOFT, 0);
        IntStream.range(0, 6).forEach(i -> login("s" + i, "a"));
        segment.accepted(new Command.ReleaseGateway(1, "a", 0, Command.ReleaseGateway.UNDIVIDED));

        assertThat(IntStream.range(0, 6).mapToLong(i -> login("s" + i, "b"))).containsExactly(8L, 9L, 10L, 11L, 4L, 5L);
        assertThat(login("jane", "b")).isEqualTo(12);
    }

    /** BNG b has the two newest holds. Whichever BNGs two lost requests came from, they cannot have reached units 2 to 4. */
    @Test
    void afterLostWrites_theBngWithTheMostHoldsYieldsItsNewest() {
        open(HoldPolicy.SOFT, 0);
        fill("a", "b");
        logout("s0", "s1", "s2", "s3", "s4", "s8", "s9");
        loseWrites();

        assertThat(login("jane", "b")).isEqualTo(4);
        segment.restart();
        assertThat(login("john", "a")).isEqualTo(3);
        logout("s15");
        assertThat(login("joe", "a")).as("a hold from after the loss").isEqualTo(15);
        assertThat(login("jim", "")).isEqualTo(2);
    }

    @Test
    void afterLostWrites_aRestoredHoldDoesNotHideALaterOneOfTheBng() {
        open(HoldPolicy.SOFT, 0);
        fill("a", "b");
        logout("s8");
        loseWrites();
        logout("s12", "s1");

        assertThat(segment.allocation(radiusLogin("jane", "b")).unit()).isEqualTo(12);
    }

    private void loseWrites() {
        segment.accepted(new LearningCommand.Begin(1, 1, 0, 0, 0));
        segment.accepted(new LearningCommand.End(1, false));
        segment.pass(10);
    }

    @Test
    void unusableHold_isTestedOnce_untilItsUseEnds() {
        open(HoldPolicy.SOFT, 0);
        fill("a", "b");
        logout("s12", "s9");
        PoolState pool = segment.engine.pool(1);

        assertThat(pool.blocks().index().holds().first("b", unit -> unit == 12)).isEqualTo(9);
        assertThat(pool.blocks().index().holds().first("b", unit -> false)).isEqualTo(9);
        pool.holds().stopSkipping(new UnitRange(12, 13));
        assertThat(login("jane", "b")).isEqualTo(12);
    }
}
