package io.nexus.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A failed stream lowers nextIndex on another thread, possibly just after the appender has found that no snapshot is needed. */
@Timeout(180)
class PurgedEntryIntegrationTest {
    private static final List<String> ABC = List.of("a", "b", "c");

    @Test
    void appenderWhoseNextEntryIsPurged_sendsNothingInsteadOfFailing(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TestCluster.calm(), ABC, List.of(ABC))) {
            cluster.overrides()
                    .putAll(Map.of(
                            "raft.server.log.segment.size.max", "1KB",
                            "raft.server.log.preallocated.size", "1KB",
                            "raft.server.log.purge.preservation.log.num", "0"));
            TestNode leader = cluster.found().owner(0);
            for (int i = 0; i < 20; i++) {
                leader.decide(0, i * 10 + 1, i * 10 + 10);
            }
            HostedGroup group = leader.groups().hosted(0);
            group.division()
                    .getRaftServer()
                    .snapshotManagement(SnapshotManagementRequest.newCreate(
                            ClientId.randomId(),
                            group.division().getId(),
                            group.division().getMemberId().getGroupId(),
                            1,
                            30_000,
                            1));
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> group.division().getRaftLog().getStartIndex() > 0);
            PromptAppender appender = Appenders.first(group);
            appender.stopAsync().get(60, TimeUnit.SECONDS);

            // A late reply of the follower can raise nextIndex again.
            await().atMost(TestCluster.PATIENCE).untilAsserted(() -> {
                appender.getFollower().setNextIndex(0);
                assertThat(appender.newAppendEntriesRequest(0, false)).isNull();
                assertThat(appender.getFollower().getNextIndex()).isZero();
            });
        }
    }
}
