package io.nexus.statemachine.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.NaivePool.Holding;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Reason;

/** Holds outcomes to what the naive model says they must be. */
final class NaiveAnswers {
    private NaiveAnswers() {}

    static boolean is(Outcome outcome, Reason reason) {
        return outcome instanceof Rejected rejected && rejected.reason() == reason;
    }

    static void assertRejected(Outcome outcome, Reason reason) {
        assertThat(is(outcome, reason)).as("%s instead of %s", outcome, reason).isTrue();
    }

    static Allocation only(Outcome outcome, boolean changed) {
        assertThat(outcome).isInstanceOf(Accepted.class);
        assertThat(((Accepted) outcome).changed()).as("changed").isEqualTo(changed);
        assertThat(((Accepted) outcome).allocations()).hasSize(1);
        return ((Accepted) outcome).allocations().get(0);
    }

    static void assertSame(Allocation allocation, Holding holding) {
        assertThat(allocation.unit()).isEqualTo(holding.unit);
        assertThat(allocation.holder()).isEqualTo(holding.owner);
        assertThat(allocation.type()).isEqualTo(holding.type);
        assertThat(allocation.stage()).isEqualTo(holding.stage);
        assertThat(allocation.expiresAtMillis()).isEqualTo(holding.expiresAt);
        assertThat(allocation.generation()).isEqualTo(holding.causalLength);
    }
}
