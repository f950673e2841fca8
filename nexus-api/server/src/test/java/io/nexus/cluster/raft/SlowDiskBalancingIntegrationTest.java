package io.nexus.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.election.LeaderBalancer;
import io.nexus.server.node.RaftTuning;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the balancer on the node's own timers, with syncs that are slow but shorter than a balancing round. */
@Timeout(180)
final class SlowDiskBalancingIntegrationTest {
    private static final List<String> ABC = List.of("a", "b", "c");
    private static final Duration SYNC_TIME = Duration.ofMillis(700);

    @Test
    void leadershipMovesOnlyOnceSyncsAreFastAgain(@TempDir Path directory) throws Exception {
        RaftTuning base = RaftTuning.DEFAULT;
        LeaderBalancer.Limits limits =
                new LeaderBalancer.Limits(Duration.ofSeconds(6), Duration.ZERO, Duration.ofSeconds(1), 200);
        RaftTuning tuning = new RaftTuning(
                base.batching(), base.forwarding(), base.routing(), base.expiry(), base.snapshots(), limits);
        try (TestCluster cluster = new TestCluster(directory, tuning, ABC, List.of(ABC)).found()) {
            TestNode leader = cluster.node("a");
            TestNode slow = cluster.node("c");
            await().atMost(TestCluster.PATIENCE).until(() -> leader.leads(0));
            for (int command = 1; command <= 6; command++) {
                writeWithASlowSync(leader, slow, command);
                if (command == 3) {
                    cluster.prefer(List.of(List.of("b", "a", "c")));
                }
            }

            assertThat(leader.scrape().lines().filter(line -> line.startsWith("nexus_consensus_transfers_total{")))
                    .isEmpty();
            await().atMost(TestCluster.PATIENCE).until(() -> cluster.node("b").leads(0));
        }
    }

    /** The log's sync needs the lock, so it takes as long as this method watches the leader. */
    private static void writeWithASlowSync(TestNode leader, TestNode slow, int command) throws Exception {
        synchronized (slow.groups().hosted(0).division().getStateMachine().data()) {
            leader.decide(0, command, command);
            await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(20))
                    .during(SYNC_TIME)
                    .until(() -> leader.leads(0));
        }
        await().atMost(TestCluster.PATIENCE).until(() -> slow.seen(0).size() == command);
    }
}
