package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.ClaimSegment.POOL;
import static io.nexus.statemachine.allocator.ClaimSegment.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionRuleLevel;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A BNG that synchronizes also sends RADIUS accounting, whose session then has no deadline either. */
final class RadiusAtSynchronizingBngTest {
    private final ClaimSegment pool = new ClaimSegment(ClaimSegment.spec("10.0.0.0/32", TTL, HoldPolicy.SOFT, 0));
    private final TestBng bng = pool.bng("bng-1");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lostStop_withholdsTheAddressForHalfALeaseTime(boolean releases) {
        bng.list();
        Allocation ann = bng.allocate("ann");
        pool.segment.pass(5);
        sendStart(ann);

        if (releases) {
            bng.release(ann);
        }
        bng.list();
        bng.list();

        pool.run(TTL / 4, bng);
        assertThat(pool.fill()).isEmpty();
        pool.run(TTL / 2, bng);
        assertThat(pool.fill()).containsExactly(ann.prefix());
    }

    private void sendStart(Allocation lease) {
        SessionReport start = new SessionReport(
                Set.of(),
                "ann",
                Bng.named(bng.gateway()),
                new AccessLine(1, 0, 0, 0, 1, 0),
                bng.attachment(),
                "s1",
                "",
                0,
                0,
                pool.segment.clock,
                1,
                new ReportTiming(0, 0, false, SessionRuleLevel.NEWEST));
        pool.segment.apply(new SessionCommand.Report(POOL, start, List.of(lease.prefix()), -1, false, false, TTL));
    }
}
