package io.nexus.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives the heartbeats of a real leader to the {@link TornAppendTracker} of a replica that has just restarted. */
@Timeout(180)
class RequiredEntryIntegrationTest {
    private static final List<String> ABC = List.of("a", "b", "c");

    @TempDir
    private Path directory;

    private TestCluster cluster;
    private TestNode leader;
    private HostedGroup group;
    private PromptAppender appender;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(directory, TestCluster.calm(), ABC, List.of(ABC));
        leader = cluster.found().owner(0);
        leader.decide(0, 1, 1);
        group = leader.groups().hosted(0);
        appender = Appenders.first(group);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void heartbeatToALaggingFollower_requiresEveryCommittedEntry() throws Exception {
        TermIndex before = group.lastEntry();
        appender.stopAsync().get(60, TimeUnit.SECONDS);
        leader.decide(0, 2, 2);

        assertThat(objectionAfterAHeartbeat(before)).isNotNull();
        assertThat(objectionAfterAHeartbeat(group.lastEntry())).isNull();
    }

    @Test
    void acknowledgedEntryThatMayYetCommit_isRequiredOfCandidates() throws Exception {
        TermIndex before = group.lastEntry();
        CompletableFuture<?> command;
        // The leader needs this monitor to sync its log, and commits only what it has synced.
        synchronized (group.division().getStateMachine().data()) {
            command = leader.submit(0, 2, TestCluster.PATIENCE);
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> appender.getFollower().getMatchIndex() > before.getIndex());

            assertThat(objectionAfterAHeartbeat(before)).isNotNull();
        }
        command.get(60, TimeUnit.SECONDS);

        assertThat(objectionAfterAHeartbeat(before)).isNotNull();
        assertThat(objectionAfterAHeartbeat(group.lastEntry())).isNull();
    }

    private String objectionAfterAHeartbeat(TermIndex candidateLastEntry) throws IOException {
        RaftGroupId id = group.division().getMemberId().getGroupId();
        Path replica = Files.createTempDirectory(directory, "replica");
        Files.createFile(RaftLogRepair.tornAppendMarker(replica));
        TornAppendTracker tracker = new TornAppendTracker(unused -> null);
        tracker.open(id, replica);
        tracker.recordAppend(appender.newAppendEntriesRequest(0, true));
        return tracker.objection(id, candidateLastEntry);
    }
}
