package io.nexus.statemachine.allocator.select;

import static io.nexus.statemachine.allocator.TestSegment.allocate;
import static io.nexus.statemachine.allocator.TestSegment.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Thresholds;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How many addresses of a pool one subscriber may have. */
class SubscriberLimitTest {
    private final TestSegment segment = new TestSegment();

    @BeforeEach
    void poolWithTwoForEach() {
        PoolTerms terms =
                new PoolTerms(AllocPolicy.ROTATE, HoldPolicy.SOFT, 3_600, 0, 0, 30, 2, 86_400, false, Thresholds.NONE);
        segment.with(1, TestSegment.with(spec("10.0.0.0/29", 32, 0), terms));
    }

    @Test
    void limit_countsWhatTheSubscriberHas_whateverTheDuid() {
        for (int iaid = 1; iaid <= 2; iaid++) {
            segment.accepted(ofIaid(iaid));
            segment.accepted(ofIaid(iaid));
        }
        segment.rejected(ofIaid(3), Reason.SUBSCRIBER_LIMIT);
        segment.accepted(allocate(1, "other"));
        segment.accepted(new Command.Release(1, new Identity("a", new byte[] {1}, 1), null, 0, ""));
        segment.accepted(ofIaid(3));
        segment.rejected(ofIaid(1), Reason.SUBSCRIBER_LIMIT);
    }

    @Test
    void limit_isExactWithinOneBatch() {
        assertThat(segment.applyAll(ofIaid(1), ofIaid(2), ofIaid(3), ofIaid(4)))
                .filteredOn(Accepted.class::isInstance)
                .hasSize(2);
    }

    private static Command.Allocate ofIaid(int iaid) {
        Identity owner = new Identity("a", new byte[] {1}, iaid);
        return new Command.Allocate(1, owner, TestSegment.NO_MAC, null, null, 0, Attachment.NONE);
    }
}
