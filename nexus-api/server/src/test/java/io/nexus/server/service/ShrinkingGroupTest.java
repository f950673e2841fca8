package io.nexus.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Thresholds;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A pool group of which one pool gives a part of itself up. */
final class ShrinkingGroupTest {
    private final GroupFixture nexus = new GroupFixture(log -> log);

    private Allocation allocate(String subscriber) {
        return nexus.allocations
                .allocate(GroupFixture.ask(subscriber, "g"), nexus.context())
                .join()
                .view()
                .allocation();
    }

    private void release(String subscriber) {
        nexus.allocations
                .release(GroupFixture.release(subscriber, "g", ""), nexus.context())
                .join();
    }

    private void shrink(PoolEntry pool, String part) {
        Prefix to = AddressText.parsePrefix(part).get();
        Command update = new Command.UpdatePool(
                pool.instance(), pool.revision(), pool.spec().shrinkingTo(to));
        PoolEntry shrinking = Objects.requireNonNull(((Accepted) nexus.decide(0, update)).pool());
        nexus.decide(shrinking.segment(), new Command.OpenPool(shrinking));
    }

    @Test
    void whoMayNotReturnToWhatLeaves_getsWhatAnotherPoolHas() {
        PoolTerms terms =
                new PoolTerms(AllocPolicy.LOWEST, HoldPolicy.SOFT, 3_600, 0, 0, 60, 0, 0, false, Thresholds.NONE);
        PoolEntry first = nexus.pool("first", "10.0.0.0/30", terms); // one address
        PoolEntry second = nexus.pool("second", "10.0.1.0/29", terms);
        assertThat(first.segment()).as("pools in different segments").isNotEqualTo(second.segment());
        nexus.group("g", "first", "second");
        Allocation only = allocate("a");
        assertThat(allocate("b").poolId()).isEqualTo("second");
        shrink(second, "10.0.1.4/30");
        assertThat(allocate("c").prefix()).as("the last of what stays").isEqualTo(address("10.0.1.6"));
        release("b");
        release("a");
        assertThat(allocate("b").prefix()).isEqualTo(only.prefix());
    }

    private static Prefix address(String text) {
        return AddressText.parseAddress(text).get();
    }
}
