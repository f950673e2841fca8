package io.nexus.cluster.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.placement.PlacementMetrics;
import io.nexus.cluster.metrics.MetricNames.Metric;
import io.nexus.cluster.metrics.MetricNames.Type;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.cluster.replication.FeedMetrics;
import io.nexus.cluster.replication.records.RecordMetrics;
import io.nexus.crdt.docs.DocFile;
import io.nexus.server.admin.recovery.IncarnationReconciler;
import io.nexus.server.admin.verify.AuditMetrics;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class MetricNamesTest {
    @Test
    void metricsReference_isTheList() {
        MetricNames all = MetricNames.base()
                .with(ConsensusMetrics.HELP)
                .with(FeedMetrics.HELP)
                .with(PlacementMetrics.HELP)
                .with(RecordMetrics.HELP)
                .with(IncarnationReconciler.HELP)
                .with(AuditMetrics.HELP);
        String rows = all.all().stream()
                .map(metric -> "| `%s` | %s | %s | %s |\n"
                        .formatted(metric.name(), metric.type().text(), labels(metric), metric.help()))
                .collect(Collectors.joining());
        DocFile.holdsPart(
                "docs/reference/metrics.md",
                "\n| Name | Type | Labels | Description |\n|---|---|---|---|\n" + rows + "\n");
    }

    @Test
    void theNineNamesThatOthersKnow_areThere() {
        MetricNames names = MetricNames.base();
        assertThat(List.of(
                        "nexus_allocations_total",
                        "nexus_allocation_latency_seconds",
                        "nexus_pool_utilization",
                        "nexus_cluster_peers_total",
                        "nexus_cluster_peer_status",
                        "nexus_hashring_pools",
                        "nexus_clset_sync_latency_seconds",
                        "nexus_clset_entries_total",
                        "nexus_clset_conflicts_total"))
                .allSatisfy(name -> assertThat(names.find(name)).as(name).isNotNull());
    }

    @Test
    void extension_addsButDoesNotReplace() {
        MetricNames names = MetricNames.base().with(Map.of("nexus_raft_x", "X", MetricNames.READY, "other"));
        assertThat(names.find("nexus_raft_x").help()).isEqualTo("X");
        assertThat(names.find(MetricNames.READY).type()).isEqualTo(Type.GAUGE);
        assertThat(MetricNames.base().find("nexus_raft_x")).isNull();
    }

    private static String labels(Metric metric) {
        return metric.labels().isEmpty()
                ? "none"
                : metric.labels().stream().map(label -> "`" + label + "`").collect(Collectors.joining(", "));
    }
}
