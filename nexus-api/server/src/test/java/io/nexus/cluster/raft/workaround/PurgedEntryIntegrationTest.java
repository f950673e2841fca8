package io.nexus.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.TestNode;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.Timestamp;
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
            leader.decide(0, 201, 201);
            leader.decide(0, 202, 202);
            PromptAppender appender = Appenders.first(group);
            appender.stopAsync().get(60, TimeUnit.SECONDS);

            // A late reply of the follower can raise nextIndex again.
            await().atMost(TestCluster.PATIENCE).untilAsserted(() -> {
                appender.getFollower().setNextIndex(0);
                assertThat(appender.newAppendEntriesRequest(0, false)).isNull();
                assertThat(appender.getFollower().getNextIndex()).isZero();
            });

            RaftLog log = group.division().getRaftLog();
            long first = log.getNextIndex() - 2;
            AtomicBoolean isPurged = new AtomicBoolean();
            RaftLog purging = intercept(RaftLog.class, log, (method, arguments) -> {
                if (method.equals("getEntryWithData") && (long) arguments[0] > first && !isPurged.getAndSet(true)) {
                    throw new RaftLogIOException("Log entry not found");
                }
                return method.equals("getStartIndex") && isPurged.get() ? first + 2 : null;
            });
            PromptAppender interrupted = new PromptAppender(
                    intercept(
                            RaftServer.Division.class,
                            group.division(),
                            (method, arguments) -> method.equals("getRaftLog") ? purging : null),
                    intercept(LeaderState.class, appender.getLeaderState(), (method, arguments) -> {
                        if (method.equals("newAppendEntriesRequestProto")) {
                            arguments[0] = appender.getFollower(); // Ratis casts it to its own class
                        }
                        return null;
                    }),
                    intercept(FollowerInfo.class, appender.getFollower(), (method, arguments) -> switch (method) {
                        case "getNextIndex" -> first;
                        case "getSnapshotIndex" -> first - 1;
                        case "getLastRpcResponseTime", "getLastHeartbeatSendTime", "getLastRpcSendTime" ->
                            Timestamp.currentTime();
                        default -> null;
                    }),
                    Appenders.field(appender, "commitDelay", CommitIndexDelay.class),
                    Appenders.field(appender, "guard", ElectionGuard.class));

            assertThat(interrupted.newAppendEntriesRequest(0, false))
                    .as("a purge between two entries")
                    .isNull();
            assertThat(isPurged).isTrue();
            assertThat(interrupted.newAppendEntriesRequest(0, false).getEntriesList())
                    .isNotEmpty();
        }
    }

    private interface Interceptor {
        /** Returns the result of the call, or null to pass the call on. */
        Object call(String method, Object[] arguments) throws Exception;
    }

    private static <T> T intercept(Class<T> type, T real, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Object result = interceptor.call(method.getName(), arguments);
                    return result == null ? method.invoke(real, arguments) : result;
                }));
    }
}
