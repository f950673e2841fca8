package io.nexus.cluster.raft.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class RatisMetersIntegrationTest {
    /** The registries are global to the JVM, so no other test uses these node ids. */
    private static final List<String> VOTERS = List.of("metered-a", "metered-b");

    private static final List<String> REPLICA_METRICS = List.of(
            "nexus_ratis_peer_commit_index",
            "nexus_ratis_write_count_total",
            "nexus_ratis_write_seconds_total",
            "nexus_ratis_resource_limit_hits_total",
            "nexus_ratis_failed_writes_total",
            "nexus_ratis_installs_total",
            "nexus_ratis_retry_cache_entries");
    private static final List<String> LEADER_METRICS =
            List.of("nexus_ratis_follower_age_seconds", "nexus_ratis_pending_entries");

    @Test
    void metrics_surviveAStepDown_andEndWithTheReplica(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TestCluster.calm(), VOTERS, List.of(VOTERS)).found()) {
            TestNode first = cluster.owner(0);

            whenLeading(
                    cluster,
                    cluster.others(first).get(0),
                    () -> assertThat(names(first))
                            .containsAll(REPLICA_METRICS)
                            .doesNotContainAnyElementsOf(LEADER_METRICS));
            whenLeading(
                    cluster,
                    first,
                    () -> assertThat(names(first)).containsAll(REPLICA_METRICS).containsAll(LEADER_METRICS));

            first.close();
            await().atMost(TestCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(names(first)).isEmpty());
        }
    }

    /** Repeats the transfer and the assertion, because a busy machine can cause another election. */
    private static void whenLeading(TestCluster cluster, TestNode leader, Runnable assertion) {
        await().atMost(TestCluster.PATIENCE).ignoreExceptions().untilAsserted(() -> {
            if (!leader.leads(0)) {
                cluster.owner(0).groups().transferLeadership(0, leader.id()).get(60, TimeUnit.SECONDS);
            }
            assertion.run();
        });
    }

    private static List<String> names(TestNode node) {
        return RatisMeters.samples(node.id()).stream()
                .map(RatisMeterGroup.Sample::name)
                .toList();
    }
}
