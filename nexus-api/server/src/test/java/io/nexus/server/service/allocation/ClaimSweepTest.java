package io.nexus.server.service.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.RaftGroupView.Condition;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.GroupFixture;
import io.nexus.statemachine.command.CatalogueCommand.RemoveGroup;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.BindingKeys;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Claims of bindings that are gone are forgotten, and no others. */
final class ClaimSweepTest {
    private static final long HOLD_SECONDS = 3_600;
    private static final long LATER = BindingSweeper.RETENTION_NANOS;

    private final GroupFixture nexus = new GroupFixture(log -> log);
    private final BindingSweeper sweep =
            new BindingSweeper(nexus.store, nexus.directory, new Groups(), nexus.log, new CommandIds(), "n");
    private GroupEntry group;

    private static final class Groups implements RaftGroupView {
        @Override
        public GroupState group(int segment) {
            return new GroupState(segment, true, true, 1, "n", List.of("n"), Condition.LIVE);
        }

        @Override
        public String leader(int segment) {
            return "n";
        }
    }

    @BeforeEach
    void oneInTheSecondPool() {
        PoolTerms terms = new PoolTerms(
                AllocPolicy.ROTATE, HoldPolicy.STRICT, HOLD_SECONDS, 0, 0, 60, 0, 0, false, Thresholds.NONE);
        PoolEntry first = nexus.pool("first", "10.0.0.0/30", terms);
        PoolEntry second = nexus.pool("second", "10.0.1.0/29", terms);
        assertThat(first.segment()).as("pools in different segments").isNotEqualTo(second.segment());
        group = nexus.group("g", "first", "second");
        nexus.allocations.allocate(GroupFixture.ask("a", "g"), nexus.context()).join();
        nexus.allocations.allocate(GroupFixture.ask("b", "g"), nexus.context()).join();
        assertThat(claims()).isEqualTo(1);
    }

    @AfterEach
    void close() {
        sweep.close();
    }

    private int claims() {
        int[] count = {0};
        nexus.store
                .segment(group.home())
                .scan(
                        BindingKeys.group(group.instance()),
                        (key, value) -> count[0] += BindingKeys.isBinding(key) ? 1 : 0);
        return count[0];
    }

    private void look(long nanos) {
        sweep.sweepSlice(group.home(), nanos);
    }

    @Test
    void claim_ofWhatIsHeld_stays() {
        look(1);
        look(1 + LATER);
        look(1 + 2 * LATER);
        assertThat(claims()).isEqualTo(1);
    }

    @Test
    void claim_ofWhatHasEnded_staysWhileItsOwnerMayReturn_andTenMinutesMore() {
        nexus.allocations
                .release(GroupFixture.release("b", "g", ""), nexus.context())
                .join();
        look(1);
        look(1 + LATER);
        assertThat(claims()).as("held for its owner").isEqualTo(1);
        nexus.clockMillis.addAndGet((HOLD_SECONDS + 2) * 1_000);
        nexus.log.expire();
        look(2 + LATER);
        assertThat(claims()).as("remembered").isEqualTo(1);
        look(2 + 2 * LATER);
        assertThat(claims()).isZero();
    }

    @Test
    void binding_staysWhileTheAddressOfAMovedLeaseIsSuspect() {
        for (String bng : List.of("bng-1", "bng-2")) {
            nexus.allocations
                    .allocate(
                            GroupFixture.ask("b", "g").toBuilder()
                                    .setGatewayId(bng)
                                    .build(),
                            nexus.context())
                    .join();
        }
        nexus.allocations
                .release(GroupFixture.release("b", "g", ""), nexus.context())
                .join();
        look(1);
        look(1 + LATER);
        assertThat(claims()).isEqualTo(1);
    }

    @Test
    void claims_ofAGroupThatIsDeleted_areForgotten() {
        nexus.decide(0, new RemoveGroup(group.instance()));
        look(1);
        assertThat(claims()).isZero();
    }
}
