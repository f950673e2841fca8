package io.nexus.cluster.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.RaftGroupView.Condition;
import io.nexus.cluster.raft.TestNode;
import io.nexus.cluster.raft.log.RaftGroupDirectory;
import io.nexus.cluster.raft.log.RaftMeta;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.server.node.RaftTuning;
import io.nexus.statemachine.ratis.GroupIds;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Groups come, go, change and break, on real Ratis. */
@Timeout(180)
class RatisGroupsIntegrationTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final List<String> ABC = List.of("a", "b", "c");

    @TempDir
    Path directory;

    /* --------------- votes --------------- */

    @Test
    void nodeWithoutItsVote_doesNotStart() throws Exception {
        try (TestCluster cluster = cluster(1).found()) {
            cluster.owner(0).decide(0, 1, 5);
            TestNode node = cluster.owner(0);
            Path file = RaftMeta.pathIn(new RaftGroupDirectory(directory.resolve(node.id()), cluster.id())
                    .of(GroupIds.of(cluster.id(), 0, 1)));

            node.kill();
            Files.write(file, new byte[0]);
            assertThatThrownBy(node::start)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("vote of segment 0")
                    .hasMessageContaining("Empty its data directory");
        }
    }

    /* --------------- founding and restart --------------- */

    @Test
    void restart_afterKill_findsGroupsAndRows() throws Exception {
        try (TestCluster cluster = cluster(2).found()) {
            cluster.owner(0).decide(0, 1, 50);
            cluster.owner(1).decide(1, 1, 50);
            for (TestNode node : cluster.nodes()) {
                node.kill();
            }
            for (TestNode node : cluster.nodes()) {
                node.start();
            }

            cluster.owner(0).decide(0, 51, 60);
            assertThat(cluster.owner(0).seen(0)).hasSize(60);
            cluster.owner(1).decide(1, 51, 51);
            assertThat(cluster.owner(1).seen(1)).hasSize(51);
            cluster.foundGroup(0); // once more: nothing to do
            assertThat(cluster.owner(0).groups().group(0).members()).containsExactlyInAnyOrder("a", "b", "c");
        }
    }

    @Test
    void createGroup_everyMemberDiesBeforeTheFirstEntry_theyFindAnOwnerAllTheSame() throws Exception {
        try (TestCluster cluster = cluster(1)) {
            for (String name : List.of("a", "b")) { // one after the other: none finds a majority
                cluster.node(name).start();
                cluster.node(name)
                        .groups()
                        .createGroup(0, 1, cluster.members(0))
                        .get(30, TimeUnit.SECONDS);
                cluster.node(name).kill();
            }
            cluster.node("a").start();
            cluster.node("b").start();

            cluster.owner(0).decide(0, 1, 5);
        }
    }

    @Test
    void createGroup_lastRunEndedBeforeTheMembersWereKept_isRepaired() throws Exception {
        try (TestCluster cluster = cluster(1)) {
            for (TestNode node : cluster.nodes()) {
                node.start();
            }
            cluster.node("a").groups().createGroup(0, 1, cluster.members(0)).get(30, TimeUnit.SECONDS);
            Path group = cluster.node("a").groups().directory(0);
            cluster.node("a").kill();
            Files.delete(RaftMeta.pathIn(group).resolveSibling("raft-meta.conf"));
            cluster.node("a").start();
            assertThat(cluster.node("a").groups().group(0).members()).isEmpty();

            cluster.foundGroup(0);

            cluster.owner(0).decide(0, 1, 5);
            awaitRows(cluster.node("a"), cluster.owner(0).seen(0));
        }
    }

    @Test
    void start_directoryOfAnotherCluster_isRefused() throws Exception {
        try (TestCluster cluster = cluster(1)) {
            Path foreign = directory.resolve("a").resolve("99999999-2222-3333-8000-000000000001");
            Files.createDirectories(foreign);

            assertThatThrownBy(() -> cluster.node("a").start())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(foreign.toString());
        }
    }

    @Test
    void start_portTaken_isRefused() throws Exception {
        try (TestCluster cluster = cluster(1);
                ServerSocket taken = new ServerSocket()) {
            String address = cluster.node("a").entry().raftAddr();
            taken.bind(
                    new InetSocketAddress("127.0.0.1", Integer.parseInt(address.substring(address.indexOf(':') + 1))));

            assertThatThrownBy(() -> cluster.node("a").start())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(address);
        }
    }

    /* --------------- members --------------- */

    @Test
    void replaceMember_ofThree_newOneGetsPurgedLogFromTheStore() throws Exception {
        try (TestCluster cluster = cluster(1)) {
            cluster.overrides().putAll(purgeEarly());
            cluster.found();
            TestNode owner = cluster.owner(0);
            for (int i = 0; i < 20; i++) {
                owner.decide(0, i * 10 + 1, i * 10 + 10);
            }
            owner.groups().snapshot(0).get(30, TimeUnit.SECONDS);
            TestNode dead = cluster.others(owner).get(0);
            dead.close();

            TestNode fresh = cluster.add("d");
            fresh.groups().createEmpty(0, 1).get(30, TimeUnit.SECONDS);
            fresh.groups().createEmpty(0, 1).get(30, TimeUnit.SECONDS);
            owner.groups().replaceMember(0, dead.id(), fresh.entry()).get(60, TimeUnit.SECONDS);
            owner.groups().replaceMember(0, dead.id(), fresh.entry()).get(60, TimeUnit.SECONDS);

            assertThat(owner.groups().group(0).members()).contains("d").doesNotContain(dead.id());
            fresh.decide(0, 500, 501);
            awaitRows(fresh, cluster.owner(0).seen(0));
        }
    }

    @Test
    void replaceMember_ofTwo_takesTwoSteps() throws Exception {
        List<String> ab = List.of("a", "b");
        try (TestCluster cluster = new TestCluster(directory, TestCluster.calm(), ab, List.of(ab)).found()) {
            TestNode owner = cluster.owner(0);
            TestNode other = cluster.others(owner).get(0);
            owner.decide(0, 1, 3);
            TestNode fresh = cluster.add("c");
            fresh.groups().createEmpty(0, 1).get(30, TimeUnit.SECONDS);

            owner.groups().replaceMember(0, other.id(), fresh.entry()).get(60, TimeUnit.SECONDS);

            assertThat(owner.groups().group(0).members()).containsExactlyInAnyOrder(owner.id(), "c");
            other.groups().removeGroup(0).get(30, TimeUnit.SECONDS);
            assertThat(other.groups().group(0).condition()).isEqualTo(Condition.UNHOSTED);
            assertThat(other.groups().directory(0)).doesNotExist();
            owner.decide(0, 4, 5);
            awaitRows(fresh, owner.seen(0));
            assertThat(other.fatal()).isEmpty();
        }
    }

    @Test
    void replaceMember_impossible_saysWhy() throws Exception {
        List<String> a = List.of("a");
        try (TestCluster cluster = new TestCluster(directory, TestCluster.calm(), ABC, List.of(a, ABC)).found()) {
            TestNode single = cluster.owner(0);
            TestNode owner = cluster.owner(1);

            assertThatThrownBy(() -> single.groups()
                            .replaceMember(0, "a", cluster.node("b").entry())
                            .get(30, TimeUnit.SECONDS))
                    .hasMessageContaining("only one voting replica");
            assertThatThrownBy(() -> owner.groups()
                            .replaceMember(1, "x", cluster.add("d").entry())
                            .get(30, TimeUnit.SECONDS))
                    .hasMessageContaining("not a voting replica");
            assertThatThrownBy(() -> owner.groups()
                            .replaceMember(1, owner.id(), cluster.node("d").entry())
                            .get(30, TimeUnit.SECONDS))
                    .hasMessageContaining("retry on node");
            await("another owner").atMost(LONG).until(() -> cluster.owner(1) != owner);
        }
    }

    /* --------------- snapshots --------------- */

    @Test
    void schedule_manyEntries_snapshotsAndPurgesAllGroupsTogether() throws Exception {
        SnapshotScheduler.Limits eager =
                new SnapshotScheduler.Limits(Duration.ofMillis(100), 40, 1 << 30, Duration.ofDays(1));
        RaftTuning base = TestCluster.calm();
        RaftTuning tuning = new RaftTuning(
                base.batching(), base.forwarding(), base.routing(), base.expiry(), eager, base.leadership());
        try (TestCluster cluster = new TestCluster(directory, tuning, ABC, List.of(ABC, ABC))) {
            cluster.overrides().putAll(purgeEarly());
            cluster.found();
            for (int i = 0; i < 60; i++) {
                cluster.owner(0).decide(0, i, i);
                if (i < 30) {
                    cluster.owner(1).decide(1, i, i);
                }
            }

            for (TestNode node : cluster.nodes()) {
                HostedGroup busy = node.groups().hosted(0);
                HostedGroup calm = node.groups().hosted(1);
                await("snapshots on " + node.id())
                        .atMost(LONG)
                        .until(() -> busy.snapshotIndex() >= 30
                                && calm.snapshotIndex() >= 10
                                && busy.division().getRaftLog().getStartIndex() > 0);
            }
        }
    }

    /* --------------- failures --------------- */

    @Test
    void brokenInvariant_stopsTheGroupThereAndNothingElse() throws Exception {
        try (TestCluster cluster = cluster(2).found()) {
            TestNode owner = cluster.owner(0);
            TestNode broken = cluster.others(owner).get(0);
            broken.engine(0).breakDown();
            owner.decide(0, 1, 5);

            await("the group to be stopped")
                    .atMost(LONG)
                    .until(() -> broken.groups().group(0).condition() == Condition.STOPPED);
            owner.decide(0, 6, 9);
            broken.decide(0, 10, 11);
            broken.decide(1, 1, 3);
            assertThat(broken.fatal()).isEmpty();
            assertThat(broken.scrape()).contains("nexus_consensus_groups_stopped 1");
        }
    }

    @Test
    void replicaThatRatisClosed_startsAgainWithItsLog_unlessAnInvariantBroke() throws Exception {
        try (TestCluster cluster = cluster(2).found()) {
            TestNode node = cluster.others(cluster.owner(1)).get(0);
            node.engine(1).breakDown();
            cluster.owner(1).decide(1, 1, 1);
            HostedGroup broken = node.groups().hosted(1);
            await().atMost(LONG).until(() -> broken.lifeCycle().isClosingOrClosed());
            node.decide(0, 1, 5);
            HostedGroup closed = node.groups().hosted(0);
            long term = closed.state().term();

            closed.division().close();
            cluster.others(node).get(0).close();

            await().atMost(LONG).until(() -> node.groups().group(0).condition() == Condition.LIVE);
            cluster.owner(0).decide(0, 6, 9); // The quorum needs the restarted replica.
            await().atMost(LONG).until(() -> node.seen(0).size() == 9);
            assertThat(node.groups().group(0).term()).isGreaterThanOrEqualTo(term);
            assertThat(node.groups().hosted(1)).isSameAs(broken);
            assertThat(node.fatal()).isEmpty();
        }
    }

    @Test
    void store_failure_isFatal() throws Exception {
        try (TestCluster cluster = cluster(1).found()) {
            TestNode owner = cluster.owner(0);
            TestNode failing = cluster.others(owner).get(0);
            failing.store().breakDown();
            owner.decide(0, 1, 5);

            await("the node to be told")
                    .atMost(LONG)
                    .until(() -> !failing.fatal().isEmpty());
            assertThat(owner.fatal()).isEmpty();
        }
    }

    @Test
    void ratis_closedByItself_isFatal() throws Exception {
        try (TestCluster cluster = cluster(1).found()) {
            TestNode node = cluster.node("b");
            node.groups().hosted(0).division().getRaftServer().close();

            await("the node to be told").atMost(LONG).until(() -> !node.fatal().isEmpty());
        }
    }

    @Test
    void supervisor_groupMissing_isReported() throws Exception {
        try (TestCluster cluster = cluster(2).found()) {
            TestNode node = cluster.node("a");
            node.groups().removeGroup(1).get(30, TimeUnit.SECONDS);
            GroupSupervisor supervisor = new GroupSupervisor(
                    node.groups(), cluster::plan, (what, cause) -> {}, new ConsensusMetrics(node.meters()));

            long now = System.nanoTime();
            supervisor.round(now);
            assertThat(node.groups().group(1).condition()).isEqualTo(Condition.UNHOSTED);
            supervisor.round(now + TimeUnit.SECONDS.toNanos(40));

            assertThat(node.groups().group(1).condition()).isEqualTo(Condition.STOPPED);
        }
    }

    /* --------------- parts --------------- */

    private TestCluster cluster(int groups) {
        return new TestCluster(directory, TestCluster.calm(), ABC, Collections.nCopies(groups, ABC));
    }

    private static Map<String, String> purgeEarly() {
        return Map.of(
                "raft.server.log.segment.size.max", "1KB",
                "raft.server.log.preallocated.size", "1KB",
                "raft.server.log.purge.preservation.log.num", "0");
    }

    private static void awaitRows(TestNode node, Map<Long, Long> rows) {
        await("the rows of " + node.id()).atMost(LONG).until(() -> node.seen(0), rows::equals);
    }
}
