package io.nexus.server.service.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.server.service.GroupFixture;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Thresholds;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CapacityGaugeTest {
    private static final PoolTerms DRAINING =
            new PoolTerms(AllocPolicy.ROTATE, HoldPolicy.SOFT, 3_600, 0, 86_400, 60, 0, 0, true, Thresholds.NONE);

    private final GroupFixture fixture = new GroupFixture(router -> router);

    @Test
    void groupReplacesItsMembers_andDrainingPoolsDoNotCount() {
        fixture.pool("first", "10.0.0.0/30", PoolTerms.DEFAULT); // one usable address
        fixture.pool("second", "10.0.1.0/29", PoolTerms.DEFAULT); // five
        fixture.pool("old-member", "10.0.2.0/24", DRAINING);
        fixture.pool("alone", "10.0.3.0/29", PoolTerms.DEFAULT);
        fixture.pool("old", "10.0.4.0/24", DRAINING);
        fixture.group("homes", "first", "second", "old-member");
        List.of("ann", "bob", "eve").forEach(subscriber -> allocate(subscriber, "homes"));
        allocate("cy", "alone");
        Meters meters = new Meters(MetricNames.base());

        CapacityGauge.register(meters, fixture.directory, fixture.directory.catalogueDirectory());

        assertThat(PrometheusText.write(meters)
                        .lines()
                        .filter(line -> line.startsWith(MetricNames.CAPACITY_UTILIZATION)))
                .containsExactly(
                        "nexus_capacity_utilization{pool=\"homes\"} 0.5",
                        "nexus_capacity_utilization{pool=\"alone\"} 0.2");
    }

    private void allocate(String subscriber, String pool) {
        fixture.allocations
                .allocate(GroupFixture.ask(subscriber, pool), fixture.context())
                .join();
    }
}
