package io.nexus.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.workaround.PromptAppender;
import io.nexus.server.node.RaftTuning;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members hear what is committed without another entry, and without Ratis' next heartbeat, which is put off here. */
@Timeout(120)
class CommitNewsIntegrationTest {
    private static final List<String> ABC = List.of("a", "b", "c");

    @TempDir
    Path directory;

    @Test
    void loneEntry_isAppliedByAllMembers_longBeforeTheNextHeartbeat() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, RaftTuning.DEFAULT, ABC, List.of(ABC))) {
            cluster.overrides().put("raft.server.rpc.timeout.min", "20s");
            cluster.overrides().put("raft.server.rpc.timeout.max", "21s");
            cluster.overrides().put(PromptAppender.HEARTBEAT_MILLIS_KEY, "10000");
            cluster.found();
            TestNode owner = cluster.owner(0);

            for (long command = 1; command <= 3; command++) {
                owner.submit(0, command, Duration.ofSeconds(30)).get(30, TimeUnit.SECONDS);
                long last = command;
                for (TestNode member : cluster.nodes()) {
                    await(member.id() + " to apply entry " + last)
                            .atMost(Duration.ofSeconds(8))
                            .until(() -> member.seen(0).containsKey(last));
                }
            }
            for (long command = 4; command <= 40; command++) { // a busy group waits for a next entry, which never comes
                owner.submit(0, command, Duration.ofSeconds(30)).get(30, TimeUnit.SECONDS);
            }
            await("all members to apply the last entry of a burst")
                    .atMost(Duration.ofSeconds(8))
                    .until(() -> cluster.nodes().stream()
                            .allMatch(member -> member.seen(0).containsKey(40L)));
            assertThat(cluster.owner(0)).isSameAs(owner);
        }
    }
}
