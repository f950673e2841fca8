package io.nexus.cluster.raft.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.TestNode;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.server.node.RaftTuning;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real Ratis groups whose timeouts are long: who is elected sooner owes it to {@link FastFailover}. */
@Timeout(180)
class SuccessionIntegrationTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int GROUPS = 12;

    @TempDir
    Path directory;

    @Test
    void ownerOfManyGroups_dies_eachHasANewOwnerAfterOneElection() throws Exception {
        try (TestCluster cluster = patient()) {
            TestNode victim = cluster.owner(0);
            Map<Integer, Long> terms = new HashMap<>();
            for (int segment = 0; segment < GROUPS; segment++) {
                TestNode owner = cluster.owner(segment);
                owner.submit(segment, 1, LONG).get(60, TimeUnit.SECONDS);
                if (owner == victim) {
                    terms.put(segment, owner.groups().group(segment).term());
                }
            }
            settled(cluster, victim);

            victim.kill();

            terms.forEach((segment, term) -> assertThat(
                            cluster.owner(segment).groups().group(segment).term())
                    .as("one election for segment %d", segment)
                    .isEqualTo(term + 1));
            long stood = cluster.others(victim).stream()
                    .mapToLong(node -> count(node, "stood"))
                    .sum();
            assertThat(stood).as("elections that did not wait for a timeout").isEqualTo(terms.size());
        }
    }

    @Test
    void connectionsEnd_ownerLives_keepsItsGroups() throws Exception {
        try (TestCluster cluster = patient()) {
            TestNode owner = cluster.owner(0);
            owner.submit(0, 1, LONG).get(60, TimeUnit.SECONDS);
            long term = owner.groups().group(0).term();

            cluster.others(owner)
                    .forEach(node -> ((FastFailover) node.consensus().failoverEndpoint()).connectionClosed(owner.id()));

            await("the others to find it alive")
                    .atMost(LONG)
                    .until(() -> cluster.others(owner).stream().allMatch(node -> count(node, "alive") == 1));
            assertThat(owner.leads(0)).isTrue();
            assertThat(owner.groups().group(0).term()).isEqualTo(term);
        }
    }

    /** With a pre-vote from then on: repeated without one, it would depose whomever the others follow. */
    @Test
    void heirWhomNobodyAnswers_standsOnce() throws Exception {
        try (TestCluster cluster = cluster("2s", "3s")) {
            TestNode owner = cluster.owner(0);
            owner.submit(0, 1, LONG).get(60, TimeUnit.SECONDS);
            TestNode heir = cluster.others(owner).get(0);
            TestNode third = cluster.others(owner).get(1);
            HostedGroup group = heir.groups().hosted(0);
            DivisionInfo info = group.division().getInfo();
            long term = info.getCurrentTerm();
            // Whoever holds these locks keeps them from answering.
            synchronized (owner.groups().hosted(0).division()) {
                synchronized (third.groups().hosted(0).division()) {
                    assertThat(group.startElection(owner.id())).isTrue();
                    await("the heir to give up").atMost(LONG).until(info::isFollower);
                    assertThat(info.getCurrentTerm()).isEqualTo(term + 1);
                }
            }
            cluster.owner(0).submit(0, 2, LONG).get(60, TimeUnit.SECONDS);
        }
    }

    private TestCluster patient() throws Exception {
        return cluster("10s", "12s");
    }

    private TestCluster cluster(String timeoutMin, String timeoutMax) throws Exception {
        List<String> replicaSets = List.of("a", "b", "c");
        TestCluster cluster =
                new TestCluster(directory, RaftTuning.DEFAULT, replicaSets, Collections.nCopies(GROUPS, replicaSets));
        cluster.overrides().put("raft.server.rpc.timeout.min", timeoutMin);
        cluster.overrides().put("raft.server.rpc.timeout.max", timeoutMax);
        return cluster.found();
    }

    /** The others talk to each other, and the owner's connections are older than those of a node that flaps. */
    private static void settled(TestCluster cluster, TestNode owner) {
        long since = System.nanoTime();
        List<TestNode> others = cluster.others(owner);
        await("connections that count")
                .atMost(LONG)
                .until(() -> isConnected(others.get(0), others.get(1))
                        && isConnected(others.get(1), others.get(0))
                        && System.nanoTime() - since > 1_500_000_000L);
    }

    private static boolean isConnected(TestNode from, TestNode to) {
        return from.live(to.id()) instanceof ManagedChannel channel
                && channel.getState(true) == ConnectivityState.READY;
    }

    private static long count(TestNode node, String result) {
        return node.meters()
                .counter(ConsensusMetrics.FAILOVERS, "result", result)
                .getCount();
    }
}
