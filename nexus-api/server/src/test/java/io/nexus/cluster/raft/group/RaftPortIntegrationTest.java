package io.nexus.cluster.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.TestNode;
import io.nexus.statemachine.ratis.GroupIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who may speak to Ratis' port, and what Ratis tells of itself. */
@Timeout(180)
class RaftPortIntegrationTest {
    private static final List<String> ABC = List.of("a", "b", "c");

    @TempDir
    Path directory;

    @Test
    void raftPort_clientOrAdministrator_isRefused() throws Exception {
        try (TestCluster cluster = cluster(1).found();
                RaftClient client = RaftClient.newBuilder()
                        .setProperties(new RaftProperties())
                        .setRaftGroup(RaftGroup.valueOf(
                                GroupIds.of(cluster.id(), 0),
                                GroupAdmin.peer(cluster.node("a").entry())))
                        .setRetryPolicy(RetryPolicies.noRetry())
                        .build()) {
            CompletableFuture<?> listing = CompletableFuture.supplyAsync(() -> {
                try {
                    return client.getGroupManagementApi(RaftPeerId.valueOf("a")).list();
                } catch (IOException e) {
                    throw new CompletionException(e);
                }
            });

            assertThatThrownBy(() -> listing.get(30, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasStackTraceContaining("PERMISSION_DENIED");
        }
    }

    @Test
    void metrics_ofRatis_haveSegmentAndPeer() throws Exception {
        try (TestCluster cluster = cluster(2).found()) {
            TestNode owner = cluster.owner(1);
            owner.decide(1, 1, 20);
            owner.decide(0, 1, 20);

            String text = owner.scrape();

            assertThat(text).containsPattern("nexus_ratis_applied_index\\{segment=\"1\"} [1-9]");
            assertThat(text).containsPattern("nexus_ratis_follower_match_index\\{segment=\"1\",peer=\"[abc]\"}");
            assertThat(text).containsPattern("nexus_ratis_log_sync_count_total\\{segment=\"0\"} [1-9]");
            assertThat(text).containsPattern("nexus_consensus_batches_total\\{result=\"applied\"} [1-9]");
        }
    }

    private TestCluster cluster(int groups) {
        return new TestCluster(directory, TestCluster.calm(), ABC, Collections.nCopies(groups, ABC));
    }
}
