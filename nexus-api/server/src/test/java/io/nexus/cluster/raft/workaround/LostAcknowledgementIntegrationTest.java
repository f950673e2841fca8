package io.nexus.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leader commits an entry although it missed the acknowledgement of a follower that it needs for a majority. */
@Timeout(180)
class LostAcknowledgementIntegrationTest {
    private static final List<String> VOTERS = List.of("a", "b");
    private static final String BEFORE_APPEND = "RaftServerImpl.appendEntries";
    private static final String AFTER_APPEND = BEFORE_APPEND + ".logComplete";
    private static final ThreadLocal<AppendEntriesRequestProto> RECEIVED = new ThreadLocal<>();

    private final AtomicBoolean injected = new AtomicBoolean();
    private TestCluster cluster;

    @BeforeEach
    void create(@TempDir Path directory) {
        cluster = new TestCluster(directory, TestCluster.calm(), VOTERS, List.of(VOTERS));
    }

    @AfterEach
    void stop() {
        CodeInjectionForTesting.remove(AFTER_APPEND);
        cluster.close();
    }

    @Test
    void replyToTheFirstEntryOfATermIsLost_leaderBecomesReady() throws Exception {
        CodeInjectionForTesting.put(BEFORE_APPEND, (local, remote, args) -> {
            RECEIVED.set((AppendEntriesRequestProto) args[1]);
            return false;
        });
        CodeInjectionForTesting.put(AFTER_APPEND, (local, remote, args) -> {
            if (RECEIVED.get().getEntriesCount() > 0 && injected.compareAndSet(false, true)) {
                timeOutRequests(cluster.node(
                        RECEIVED.get().getServerRequest().getRequestorId().toStringUtf8()));
                throw new IllegalStateException("The stream breaks before the reply");
            }
            return false;
        });

        cluster.found().owner(0).decide(0, 1, 1);

        assertThat(injected).isTrue();
        assertThat(cluster.owner(0).seen(0)).containsKey(1L);
    }

    /** After the timeout, the leader cannot relate an error to the request, as with a broken connection. */
    private static void timeOutRequests(TestNode leader) {
        await().atMost(TestCluster.PATIENCE).until(() -> {
            HostedGroup group = leader.groups().hosted(0);
            if (group != null) {
                Appenders.forgetPendingRequests(Appenders.first(group));
            }
            return group != null;
        });
    }
}
