package io.nexus.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Elects a leader while every node is still loading its segments, as after a power failure. */
@Timeout(180)
final class LoadingLeaderIntegrationTest {
    private static final List<String> ABC = List.of("a", "b", "c");

    @Test
    void loadingLeader_servesUntilAnotherNodeHasLoaded(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TestCluster.calm(), ABC, List.of(ABC))) {
            cluster.setLoading("a", "b", "c");
            TestNode leader = cluster.found().owner(0);
            leader.decide(0, 1, 1);
            TestNode loaded = cluster.others(leader).get(1);

            cluster.setLoading(leader.id(), cluster.others(leader).get(0).id());

            await().atMost(TestCluster.PATIENCE).until(() -> loaded.leads(0));
            assertThat(loaded.seen(0)).isNotEmpty();
        }
    }
}
