package io.nexus.cluster.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a recovery learns about a real Raft group before it creates a replica or proposes the first entry. */
@Timeout(180)
final class RecoveryGroupAccessIntegrationTest {
    private static final List<String> AB = List.of("a", "b");

    /** A refused first entry is proposed again only after two seconds, during which the segment serves nobody. */
    @Test
    void newLeader_acceptsNoProposal_untilItHasCommittedAnEntry(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TestCluster.calm(), AB, List.of(AB)).found()) {
            TestNode old = cluster.owner(0);
            TestNode next = cluster.others(old).get(0);
            RecoveryGroupAccess access = new RecoveryGroupAccess(next.groups());

            // The log's sync needs this lock, so the old leader can vote but cannot acknowledge an entry.
            synchronized (old.groups().hosted(0).division().getStateMachine().data()) {
                var unused = old.groups().transferLeadership(0, next.id());
                await().atMost(TestCluster.PATIENCE)
                        .until(() -> next.groups().hosted(0).isLeader());
                assertThat(access.acceptsProposals(0)).isFalse();
            }

            assertThat(new RecoveryGroupAccess(cluster.owner(0).groups()).acceptsProposals(0))
                    .isTrue();
        }
    }

    /** Each transfer would delay that entry, and on a busy machine the transfers would never end. */
    @Test
    void leaderOfARecoveredSegment_staysLeader_untilItsFirstEntry(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TestCluster.calm(), AB, List.of(AB))) {
            List<TestNode> nodes = AB.stream().map(cluster::node).toList();
            for (TestNode node : nodes) {
                node.start();
            }
            for (TestNode node : nodes) {
                node.groups().createGroup(0, 2, cluster.members(0)).join();
            }
            Callable<Boolean> hasLeader =
                    () -> nodes.stream().anyMatch(node -> new RecoveryGroupAccess(node.groups()).acceptsProposals(0));
            await().atMost(TestCluster.PATIENCE).until(hasLeader);

            await().during(Duration.ofSeconds(4))
                    .until(() -> nodes.stream()
                            .allMatch(node -> node.groups().hosted(0).machine().installing()
                                    && !node.scrape().contains("nexus_consensus_transfers_total{")));
        }
    }

    @Test
    void secondIncarnation_isRefused_whileTheFirstRuns(@TempDir Path directory) throws Exception {
        List<String> only = List.of("a");
        try (TestCluster cluster = new TestCluster(directory, TestCluster.calm(), only, List.of(only)).found()) {
            RatisGroups groups = cluster.owner(0).groups();

            assertThatThrownBy(
                            () -> groups.createGroup(0, 2, cluster.members(0)).join())
                    .hasRootCauseMessage("incarnation 1 of segment 0 is still running on this node");
            assertThatThrownBy(() -> groups.createEmpty(0, 2).join())
                    .hasRootCauseMessage("incarnation 1 of segment 0 is still running on this node");
            assertThat(new RecoveryGroupAccess(groups).incarnation(0)).isEqualTo(1);
        }
    }
}
