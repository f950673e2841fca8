package io.nexus.server.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.cluster.membership.SteadyCluster;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.cluster.UpgradeService;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeAlertsTest {
    @Test
    void alerts_coverTheOwnDisk_thoseOfPeers_andCertificates() {
        SteadyCluster cluster = new SteadyCluster("n1", LocalCluster.plan());
        List<Warning> warnings = List.of(
                Kind.DISK_STALLED.about("n2", "the disk of node n2 is stalled"),
                Kind.CLOCK_OFFSET.about("n1", "the clock is ahead"),
                Kind.CERTIFICATE_EXPIRY.about("n1", "node.crt expires tomorrow"));

        assertThat(new NodeAlerts(cluster, () -> warnings, () -> true).alerts())
                .map(Alert::getSummary)
                .containsExactly(
                        "The disk of node n1 is stalled",
                        "The disk of node n2 is stalled",
                        "A certificate in use at node n1 needs renewal");
        assertThat(new NodeAlerts(cluster, List::of, () -> false).alerts()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"4, 1", "5, 0"})
    void upgradeThatIsNotFinalized_isAnAlertOnlyWhileWritesAreRefused(int level, int alerts) {
        SteadyCluster cluster = new SteadyCluster("n1", LocalCluster.plan().withFeatureLevel(level));

        assertThat(new NodeAlerts(
                                cluster,
                                () -> UpgradeService.warning(cluster.plan()).stream()
                                        .toList(),
                                () -> false)
                        .alerts())
                .hasSize(alerts)
                .allMatch(alert -> alert.getSeverity().equals("CRITICAL"));
    }
}
