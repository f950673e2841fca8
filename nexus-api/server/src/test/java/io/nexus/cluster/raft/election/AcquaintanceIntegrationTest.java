package io.nexus.cluster.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.TestNode;
import io.nexus.server.node.RaftTuning;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class AcquaintanceIntegrationTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @Test
    void followerAsksTheOthersOnce_ownerKeepsItsTerm(@TempDir Path directory) throws Exception {
        List<String> replicaSets = List.of("a", "b", "c");
        try (TestCluster cluster =
                new TestCluster(directory, RaftTuning.DEFAULT, replicaSets, List.of(replicaSets)).found()) {
            TestNode owner = cluster.owner(0);
            owner.submit(0, 1, LONG).get(60, TimeUnit.SECONDS);
            long term = owner.groups().group(0).term();

            for (TestNode follower : cluster.others(owner)) {
                ElectionWarmup acquaintance = new ElectionWarmup(follower.groups()::hosted);
                assertThat(acquaintance.round()).isEqualTo(2);
                assertThat(acquaintance.round()).as("answered a moment ago").isZero();
            }
            assertThat(new ElectionWarmup(owner.groups()::hosted).round())
                    .as("an owner speaks to them anyway")
                    .isZero();

            owner.submit(0, 2, LONG).get(60, TimeUnit.SECONDS);
            assertThat(owner.groups().group(0).term()).isEqualTo(term);
        }
    }
}
