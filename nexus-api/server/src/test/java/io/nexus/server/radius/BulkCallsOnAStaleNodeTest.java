package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.error.Problems;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BulkCallsOnAStaleNodeTest {
    @Test
    void nodeThatKnowsNoPool_reportsSuccessOnlyWithARecentCatalogue() {
        try (RadiusNode node = new RadiusNode()) {
            RadiusPacket on = new RadiusPacket(Map.of("Acct-Status-Type", List.of("Accounting-On")), "", "a", 0);
            List<Runnable> calls = List.of(
                    () -> node.accounting()
                            .report(on, "", LocalCluster.deadline())
                            .join(),
                    () -> node.cluster
                            .gateways
                            .release("a", "", "", 0, LocalCluster.deadline())
                            .join());
            calls.forEach(Runnable::run);

            node.cluster.ageMillis.set(60_000);
            for (Runnable call : calls) {
                assertThatThrownBy(call::run)
                        .satisfies(thrown ->
                                assertThat(Problems.of(thrown).reason()).isEqualTo(Reason.STALE_READ));
            }
        }
    }
}
