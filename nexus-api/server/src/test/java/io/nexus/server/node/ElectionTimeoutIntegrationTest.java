package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.group.RatisGroups;
import io.nexus.cluster.raft.workaround.Appenders;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.assertj.core.util.introspection.FieldSupport;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a cluster in which only the first node has a long election timeout, as during a rolling change of the setting. */
@Timeout(180)
final class ElectionTimeoutIntegrationTest {
    private static final Map<String, String> DEFAULT = Map.of("NEXUS_SEGMENTS", "2");
    private static final Map<String, String> LONG = Map.of("NEXUS_SEGMENTS", "2", "NEXUS_ELECTION_TIMEOUT", "5s");

    /** A default leader checks every two seconds whether it has had no replies for two seconds, so it lasts four at most. */
    private static final Duration PAUSE = Duration.ofMillis(4_500);

    @TempDir
    Path dir;

    @Test
    void leaderWithALongTimeout_outlastsThePauseOfRepliesThatDeposesADefaultOne() {
        try (LocalNodes nodes = new LocalNodes(3, 3, dir, node -> node == 0 ? LONG : DEFAULT)) {
            HostedGroup patient = lead(nodes, 0, 1);
            HostedGroup usual = lead(nodes, 1, 2);

            List<HostedGroup> followers =
                    List.of(replica(nodes, 1, 1), replica(nodes, 2, 1), replica(nodes, 0, 2), replica(nodes, 2, 2));

            whileSilent(followers, () -> {
                await().until(() -> !usual.isLeader()
                        && patient.followersRespondingWithin(PAUSE).isEmpty());
                assertThat(patient.isLeader()).isTrue();
            });
        }
    }

    @Test
    void leaderWithALongTimeout_sendsHeartbeatsOftenEnoughForDefaultFollowers() throws Exception {
        try (LocalNodes nodes = new LocalNodes(3, 3, dir, node -> node == 0 ? LONG : DEFAULT)) {
            HostedGroup leader = lead(nodes, 0, 1);

            // This is the time until the next heartbeat. Ratis alone would wait for up to half the election timeout.
            assertThat(Appenders.first(leader).getHeartbeatWaitTimeMs()).isLessThanOrEqualTo(500);
        }
    }

    /** Runs the action while the replicas cannot reply, which needs their locks. */
    private static void whileSilent(List<HostedGroup> replicas, Runnable action) {
        if (replicas.isEmpty()) {
            action.run();
            return;
        }
        synchronized (replicas.get(0).division()) {
            whileSilent(replicas.subList(1, replicas.size()), action);
        }
    }

    /** Makes the node the leader of the segment, and returns its replica. */
    private static HostedGroup lead(LocalNodes nodes, int node, int segment) {
        HostedGroup wanted = replica(nodes, node, segment);
        await().ignoreExceptions().until(() -> {
            for (int other = 0; other < 3; other++) {
                if (other != node && replica(nodes, other, segment).isLeader()) {
                    groups(nodes, other)
                            .transferLeadership(segment, groups(nodes, node).nodeId())
                            .get(10, TimeUnit.SECONDS);
                }
            }
            return wanted.isLeaderReady();
        });
        return wanted;
    }

    private static HostedGroup replica(LocalNodes nodes, int node, int segment) {
        return groups(nodes, node).hosted(segment);
    }

    private static RatisGroups groups(LocalNodes nodes, int node) {
        return FieldSupport.extraction()
                .fieldValue("running.raft", RaftSubsystem.class, nodes.node(node))
                .groups();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(60));
    }
}
