package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.TestSegment.exactly;
import static io.nexus.statemachine.allocator.TestSegment.lease;
import static io.nexus.statemachine.allocator.TestSegment.renew;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.recovery.Backed;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the grace period of API leases that run out while their segment applies nothing. */
final class OutageGraceTest {
    private static final ExpiryLimits LIMITS = new ExpiryLimits(1_000_000, 100_000);

    private final TestSegment segment =
            new TestSegment().with(1, TestSegment.with(TestSegment.spec("10.0.0.0/30", 32, 0), TestSegment.FORGETFUL));

    private Allocation guardedLease(long seconds) {
        segment.accepted(new ExpiryCommand.SetLimits(LIMITS));
        return segment.allocation(lease(1, "anna", seconds));
    }

    /** Lets time pass under a leader that proposes what is due and ticks, and returns the leases that end. */
    private List<Allocation> run(long seconds) {
        List<Allocation> ended = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            segment.pass(1);
            ended.addAll(segment.expireDue());
            if (second % 60 == 59) {
                segment.apply(new Command.Tick());
            }
        }
        return ended;
    }

    @Test
    void withoutAnOutage_theDeadlineEndsTheLease() {
        guardedLease(30);

        assertThat(run(30)).isEmpty();
        assertThat(run(1)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 86_400})
    void afterAnOutage_onlyTheHolderGetsTheAddress(int outageSeconds) {
        Allocation before = guardedLease(10);
        segment.pass(outageSeconds);
        segment.restart();

        segment.rejected(lease(1, "newcomer", 10), Reason.POOL_EXHAUSTED);
        segment.rejected(exactly(1, "newcomer", before.prefix()), Reason.ADDRESS_TAKEN);
        assertThat(run(99)).isEmpty();
        assertThat(segment.allocation(renew(1, "anna", 10)).generation()).isEqualTo(before.generation());
    }

    @Test
    void leaseThatIsNotRenewed_endsWithTheGracePeriod_whichASecondOutageStartsAgain() {
        guardedLease(10);
        segment.pass(20);
        assertThat(run(80)).isEmpty();
        segment.apply(new Command.Tick());
        segment.pass(40);

        assertThat(run(99)).isEmpty();
        assertThat(run(8)).hasSize(1);
    }

    @Test
    void overdueLeaseFromABackup_getsAGracePeriod() {
        TestSegment source = new TestSegment().with(1, "10.0.0.0/30", 32);
        source.allocation(lease(1, "anna", 10));
        TestSegment target = new TestSegment();
        target.pass(3_600);
        Backed.of(source).into(target, 7);

        target.engine.due(target.clock, 10, LIMITS).forEach(target::accepted);
        assertThat(target.expireDue()).isEmpty();
        target.allocation(renew(1, "anna", 10));
    }

    @Test
    void belowFeatureLevel2_anOutageEndsTheLease() {
        segment.allocation(lease(1, "anna", 10));
        segment.pass(20);

        assertThat(segment.expireDue()).hasSize(1);
    }
}
