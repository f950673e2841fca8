package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.PoolSpec;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a file says of pools against those that a cluster has. */
class PoolPlanTest {
    private static final PoolSpec THERE = PoolSpec.newBuilder()
            .setId("p")
            .setCidr("10.0.0.0/24")
            .setPrefixLength(32)
            .setSpace("default")
            .setHoldSeconds(3_600)
            .build();

    private static PoolPlan plan(PoolSpec.Builder asked, PoolSpec there) {
        return new PoolPlan(List.of(asked.build()), Map.of("p", there), false);
    }

    @Test
    void pool_isAsAsked_ifWhatIsSaidOfItIsSo() {
        PoolSpec.Builder asked = PoolSpec.newBuilder().setId("p");

        assertThat(plan(asked.setCidr("10.0.0.0/24"), THERE).unchanged()).isEqualTo(1);
        assertThat(plan(asked.setCidr("10.0.0.0/25"), THERE).conflicts()).hasSize(1);
        assertThat(plan(THERE.toBuilder().setHoldSeconds(1), THERE).conflicts()).hasSize(1);
        assertThat(plan(asked.setId("new").setCidr("10.0.1.0/24"), THERE).newCount())
                .isEqualTo(1);
    }

    @Test
    void pool_thatIsOpenAndDrainsInTheFile_conflicts_unlessItIsAskedFor() {
        PoolSpec draining = THERE.toBuilder().setDraining(true).build();
        PoolPlan plan = plan(draining.toBuilder(), THERE);
        assertThat(plan.conflicts()).singleElement().asString().contains("Pool p", "--drain");
        assertThat(plan.drainCount()).isZero();

        PoolPlan asked = new PoolPlan(List.of(draining), Map.of("p", THERE), true);
        assertThat(asked.conflicts()).isEmpty();
        assertThat(asked.drainCount()).isEqualTo(1);
        assertThat(plan(draining.toBuilder(), draining).unchanged()).isEqualTo(1);
    }
}
