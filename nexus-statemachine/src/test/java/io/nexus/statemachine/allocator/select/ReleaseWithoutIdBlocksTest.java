package io.nexus.statemachine.allocator.select;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.BlockSummaryRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Measures the host routes of 600 subscribers at four BNGs, in a /22 with blocks of /27, after three turnovers of the subscribers.
 * The BNGs allocate with their gateway id, and release without it. Some subscribers change each minute.
 */
final class ReleaseWithoutIdBlocksTest {
    private static final int SUBSCRIBERS = 600;
    private static final int ROUND_SECONDS = 60;
    private static final int SHORT_LEASE_SECONDS = 3 * ROUND_SECONDS;
    private static final int LONG_LEASE_SECONDS = 3_600;

    @Test
    void level4_needsHostRoutesForMostLeases() {
        assertThat(new Turnover(FeatureLevel.LEVEL_4, LONG_LEASE_SECONDS, true).hostRoutePercent())
                .isGreaterThan(60);
    }

    @Test
    void level5_needsFewHostRoutes_ifReleasesStateTheGeneration() {
        assertThat(new Turnover(FeatureLevel.LEVEL_5, LONG_LEASE_SECONDS, true).hostRoutePercent())
                .isLessThan(2);
    }

    /** Each such release leaves its address suspect for two lease times, so the result depends on the releases in that time. */
    @Test
    void level5_withoutTheGeneration_needsRoomForTheReleasesOfTwoLeaseTimes() {
        assertThat(new Turnover(FeatureLevel.LEVEL_5, SHORT_LEASE_SECONDS, false, 25).hostRoutePercent())
                .isLessThan(2);
        assertThat(new Turnover(FeatureLevel.LEVEL_5, LONG_LEASE_SECONDS, false).hostRoutePercent())
                .isGreaterThan(60);
    }

    private static final class Turnover {
        private final TestSegment segment = new TestSegment();
        private final Random random = new Random(1);
        private final ClaimCommand.Caller caller;
        private final ClaimCommand.Caller releaser;
        private final boolean statesGeneration;
        private final boolean needsRenewals;
        private final int perRound;

        Turnover(int featureLevel, int ttlSeconds, boolean statesGeneration) {
            this(featureLevel, ttlSeconds, statesGeneration, SUBSCRIBERS / 6);
        }

        Turnover(int featureLevel, int ttlSeconds, boolean statesGeneration, int perRound) {
            this.statesGeneration = statesGeneration;
            this.perRound = perRound;
            needsRenewals = ttlSeconds < LONG_LEASE_SECONDS;
            caller = ClaimCommand.Caller.of(0, false, featureLevel);
            releaser = featureLevel == FeatureLevel.LEVEL_4 ? caller : ClaimCommand.Caller.withBngRole(0);
            // An address stays suspect at least until its hold ends, so the hold is no longer than the lease.
            PoolTerms terms = new PoolTerms(
                    AllocPolicy.ROTATE, HoldPolicy.SOFT, ttlSeconds, 0, 0, 60, 0, 0, false, Thresholds.NONE);
            segment.with(
                    1,
                    TestSegment.with(TestSegment.spec("10.0.0.0/22", 32, ttlSeconds), terms)
                            .withOptions(new PoolOptions(null, true).withBlockLength(27)));
            segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(featureLevel, false)));
        }

        double hostRoutePercent() {
            List<Allocation> leases = new ArrayList<>(connect(SUBSCRIBERS));
            for (int replaced = 0; replaced < 3 * SUBSCRIBERS; replaced += perRound) {
                segment.pass(ROUND_SECONDS);
                if (needsRenewals) {
                    apply(leases.stream().map(this::renewal));
                }
                apply(segment.engine.due(segment.clock, 10_000).stream());
                Collections.shuffle(leases, random);
                List<Allocation> leaving = leases.subList(0, perRound);
                apply(leaving.stream().map(this::release));
                leaving.clear();
                leases.addAll(connect(perRound));
            }
            double percent = 100.0 * BlockSummaryRow.of(segment.rows, 1).outsideLeases() / SUBSCRIBERS;
            System.out.printf("%.1f %% of the leases need host routes.%n", percent);
            return percent;
        }

        private List<Allocation> connect(int count) {
            return apply(Stream.generate(this::allocation).limit(count));
        }

        private Command allocation() {
            Identity holder = Identity.of("s" + segment.newId());
            Attachment at = new Attachment("bng-" + random.nextInt(4), "");
            return new ClaimCommand.Call(
                    new Command.Allocate(1, holder, TestSegment.NO_MAC, null, null, 0, at), caller);
        }

        private Command renewal(Allocation lease) {
            return new ClaimCommand.Call(
                    new Command.Renew(1, lease.holder(), 0, lease.generation(), lease.attachment()), caller);
        }

        private Command release(Allocation lease) {
            return new ClaimCommand.Call(
                    new Command.Release(1, lease.holder(), null, statesGeneration ? lease.generation() : 0, ""),
                    releaser);
        }

        /** A check of all rows after each batch would be too slow. */
        private List<Allocation> apply(Stream<? extends Command> commands) {
            List<Envelope> batch = commands.map(command -> new Envelope(segment.newId(), command))
                    .toList();
            return batch.isEmpty()
                    ? List.of()
                    : segment.applyUnchecked(batch).outcomes().stream()
                            .flatMap(outcome -> ((Outcome.Accepted) outcome).allocations().stream())
                            .toList();
        }
    }
}
