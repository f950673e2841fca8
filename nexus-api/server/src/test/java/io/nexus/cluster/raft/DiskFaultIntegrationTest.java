package io.nexus.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.raft.election.LeaderBalancer;
import io.nexus.cluster.raft.log.LogFileScan;
import io.nexus.cluster.raft.log.RaftMeta;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.ratis.StoreAheadFlag;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One Raft group of three on real Ratis, whose disks tear, stall, fail and forget. */
@Timeout(180)
class DiskFaultIntegrationTest {
    private static final List<String> ABC = List.of("a", "b", "c");

    @TempDir
    private Path directory;

    private TestCluster cluster;
    private TestNode leader;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(directory, TestCluster.calm(), ABC, List.of(ABC));
        leader = cluster.found().owner(0);
        leader.decide(0, 1, 5);
        awaitCommands(5);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void tornAppendOnEveryNode_allStartWithEveryAcknowledgedCommand() throws Exception {
        List<Path> groups = cluster.nodes().stream().map(this::group).toList();
        // The leader stops last, or a successor could start a log file that is too short to tear.
        for (TestNode node : cluster.others(leader)) {
            node.store().flush();
            node.kill();
        }
        leader.store().flush();
        leader.kill();
        for (Path group : groups) {
            tearAnAppend(group);
        }
        for (TestNode node : cluster.nodes()) {
            node.start();
        }
        cluster.owner(0).decide(0, 6, 6);
        awaitCommands(6);
    }

    @Test
    void zerosInAnAppliedEntry_stopTheStart_untilTheOperatorCutsTheFile() throws Exception {
        TestNode follower = cluster.others(leader).get(0);
        Path file = openFile(group(follower));
        follower.store().flush();
        follower.kill();
        byte[] log = Files.readAllBytes(file);
        int firstEnd = LogFileScan.of(log, 1).length();
        Arrays.fill(log, firstEnd + 20, log.length, (byte) 0);
        Files.write(file, log);

        assertThatThrownBy(follower::start).hasMessageContaining("truncate -s " + firstEnd + " " + file);
        follower.close();
        assertThat(file.getParent().resolveSibling("torn-append")).exists();
        Files.write(file, Arrays.copyOf(log, firstEnd));
        follower.start();
        leader.decide(0, 6, 6);
        awaitCommands(6);
    }

    /** Otherwise new commands would get indexes that the store has applied, and would be skipped. */
    @Test
    void onlyVoterWhoseLogLostAppliedEntries_continuesBehindItsStore() throws Exception {
        for (TestNode other : cluster.others(leader)) {
            leader.groups().removeMember(0, other.id()).get(60, TimeUnit.SECONDS);
            other.close();
        }
        for (long command = 6; command <= 30; command++) {
            leader.decide(0, command, command);
        }
        Path file = openFile(group(leader));
        leader.store().flush();
        leader.kill();
        long applied = leader.rows(0).position().index();
        byte[] log = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(log, LogFileScan.of(log, 1).length()));

        leader.start();
        assertThat(leader.groups().hosted(0).snapshotIndex()).isEqualTo(applied);
        leader.decide(0, 31, 31);
        leader.kill();
        leader.start();
        leader.decide(0, 32, 32);
        assertThat(leader.seen(0)).hasSize(32);
        assertThat(leader.fatal()).isEmpty();
    }

    /** Without the guard, the two logs without the entry elect a leader, and an acknowledged command is lost. */
    @Test
    void replicaWhoseLogLostAnAppliedEntry_electsNoLeaderWithoutIt() throws Exception {
        TestNode forgetful = cluster.others(leader).get(0);
        TestNode behind = cluster.others(leader).get(1);
        behind.kill();
        Path file = openFile(group(forgetful));
        byte[] withoutTheEntry = Files.readAllBytes(file);
        leader.decide(0, 6, 6);
        await().atMost(TestCluster.PATIENCE).until(() -> forgetful.seen(0).size() == 6);
        forgetful.store().flush();
        leader.kill();
        forgetful.kill();
        Files.write(file, withoutTheEntry);

        forgetful.start();
        behind.start();
        await("no leader for three election timeouts")
                .during(Duration.ofSeconds(6))
                .atMost(Duration.ofSeconds(20))
                .until(() ->
                        forgetful.groups().leader(0) == null && behind.groups().leader(0) == null);

        leader.start();
        cluster.owner(0).decide(0, 7, 7);
        awaitCommands(7);
    }

    /** A power cut also takes the store's last writes, so the store cannot prove that the entry was synced. */
    @Test
    void replicaWithZerosInAnAcknowledgedButUnappliedEntry_electsNoLeaderWithoutIt() throws Exception {
        TestNode damaged = cluster.others(leader).get(0);
        TestNode behind = cluster.others(leader).get(1);
        commitAndZeroTheLastEntry(damaged, behind);

        behind.start();
        for (int start = 0; start < 2; start++) {
            damaged.kill();
            damaged.start();
            await("no leader for three election timeouts")
                    .during(Duration.ofSeconds(6))
                    .atMost(Duration.ofSeconds(20))
                    .until(() -> damaged.groups().leader(0) == null
                            && behind.groups().leader(0) == null);
        }
        assertThat(damaged.groups().tornAppends().problems())
                .singleElement()
                .asString()
                .endsWith("delete " + marker(damaged));

        leader.start();
        cluster.owner(0).decide(0, 7, 7);
        awaitCommands(7);
        await().atMost(TestCluster.PATIENCE).until(() -> !Files.exists(marker(damaged)));
        leader.kill();
        damaged.decide(0, 8, 8);
    }

    @Test
    void operatorWhoDeletesTheMarker_letsTheRemainingVotersElectALeader() throws Exception {
        TestNode damaged = cluster.others(leader).get(0);
        TestNode behind = cluster.others(leader).get(1);
        commitAndZeroTheLastEntry(damaged, behind);
        behind.start();
        damaged.start();

        Files.delete(marker(damaged));

        damaged.decide(0, 7, 7);
        assertThat(damaged.groups().tornAppends().problems()).isEmpty();
    }

    /** A candidate raises its term before it asks for votes, so its log then has no entry of the current term. */
    @ParameterizedTest(name = "starts the election: {0}")
    @ValueSource(booleans = {false, true})
    void followerWithATornAppend_votesAgainOnceItsLeaderHasRestoredTheLog(boolean startsElection) throws Exception {
        TestNode follower = cluster.others(leader).get(0);
        Path group = group(follower);
        follower.store().flush();
        follower.kill();
        tearAnAppend(group);
        leader.decide(0, 6, 6);

        follower.start();
        // Frequent polls let the election start before the periodic check of the log.
        await().pollInterval(Duration.ofMillis(1))
                .atMost(TestCluster.PATIENCE)
                .until(() -> follower.seen(0).size() == 6);
        if (startsElection) {
            follower.groups().hosted(0).startElection(leader.id());
        }
        leader.kill();

        follower.decide(0, 7, 7);
        await().atMost(TestCluster.PATIENCE).until(() -> !Files.exists(marker(follower)));
    }

    /** Commits command 6 on the leader and one follower, stops all nodes, and damages that follower's copy. */
    private void commitAndZeroTheLastEntry(TestNode damaged, TestNode behind) throws Exception {
        Path file = openFile(group(damaged));
        behind.kill();
        int end = LogFileScan.of(Files.readAllBytes(file), Long.MAX_VALUE).length();
        damaged.store().flush();
        leader.decide(0, 6, 6);
        leader.kill();
        damaged.kill();
        assertThat(damaged.seen(0)).hasSize(5);
        byte[] log = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(Arrays.copyOf(log, end + 20), end + 4_096));
    }

    private static void tearAnAppend(Path group) throws IOException {
        byte[] log = Files.readAllBytes(openFile(group));
        int end = LogFileScan.of(log, Long.MAX_VALUE).length();
        byte[] torn = Arrays.copyOf(log, end + 4_096);
        System.arraycopy(log, LogFileScan.of(log, 1).length(), torn, end, 32); // the start of a further entry
        Files.write(openFile(group), torn);
    }

    private Path marker(TestNode node) {
        return group(node).resolve("torn-append");
    }

    @Test
    void newReplicaWithRows_isFlaggedUntilItsLogHasReachedThem() throws Exception {
        TestNode added = cluster.add("d");
        cluster.copy(added, 0, 0, added.rows(0));
        added.groups().createEmpty(0, 1).get(60, TimeUnit.SECONDS);
        assertThat(StoreAheadFlag.isSet(group(added))).isTrue();

        leader.groups().addMember(0, added.entry()).get(60, TimeUnit.SECONDS);
        await().atMost(TestCluster.PATIENCE).until(() -> !StoreAheadFlag.isSet(group(added)));
    }

    @Test
    void leaderWhoseSyncHangs_isReplaced_andFollowsWhenTheSyncReturns() throws Exception {
        TestNode healthy = cluster.others(leader).get(0);
        // The log worker needs this monitor in each sync.
        synchronized (leader.groups().hosted(0).division().getStateMachine().data()) {
            CompletableFuture<CommandResult> command = healthy.submit(0, 6, TestCluster.PATIENCE);
            await("the command").atMost(TestCluster.PATIENCE).until(command::isDone);
            assertThat(command).isCompleted();
            await().atMost(TestCluster.PATIENCE).until(() -> leader.groups().diskStalled());
            assertThat(leader.scrape()).contains("nexus_disk_stalled 1");
            assertThat(healthy.scrape()).contains("nexus_disk_stalled 0");
        }
        await().atMost(TestCluster.PATIENCE).until(() -> !leader.groups().diskStalled());
        leader.decide(0, 7, 7);
        awaitCommands(7);
    }

    @Test
    void preferredLeaderWithASlowDisk_getsTheLeadershipOnlyOnceItKeepsUp() throws Exception {
        TestNode slow = cluster.others(leader).get(0);
        List<String> preference =
                List.of(slow.id(), leader.id(), cluster.others(leader).get(1).id());
        ClusterPlan topology =
                new ClusterPlan(1, cluster.id().toString(), cluster.plan().nodes(), 0, 7, 1, 150, List.of(preference));
        LeaderBalancer balancer = new LeaderBalancer(
                leader.groups(),
                () -> topology,
                node -> true,
                node -> true,
                () -> Connectivity.INTACT,
                LeaderBalancer.Limits.DEFAULT,
                new ConsensusMetrics(leader.meters()));
        synchronized (slow.groups().hosted(0).division().getStateMachine().data()) {
            for (int second = 0; second < 60; second++) {
                balancer.checkSyncs(TimeUnit.SECONDS.toNanos(second));
                balancer.round(TimeUnit.SECONDS.toNanos(second));
                leader.decide(0, 6 + second, 6 + second);
            }
        }
        awaitCommands(65);
        assertThat(leader.scrape()).doesNotContain("nexus_consensus_transfers_total{");

        await().atMost(TestCluster.PATIENCE).until(() -> !slow.groups().diskStalled());
        AtomicLong later = new AtomicLong(60);
        await().atMost(TestCluster.PATIENCE).until(() -> {
            long now = TimeUnit.SECONDS.toNanos(later.addAndGet(10));
            balancer.checkSyncs(now);
            balancer.round(now);
            return slow.leads(0);
        });
    }

    @Test
    void votesAndNewLogFiles_areDurableWithTheirDirectoryEntries() throws Exception {
        TestNode survivor = cluster.others(leader).get(0);
        Path vote = RaftMeta.pathIn(group(survivor));
        Object inode = Files.getAttribute(vote, "unix:ino");
        RaftMeta before = RaftMeta.read(vote);
        Path dump = directory.resolve("syncs.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withStackTrace();
            recording.start();
            leader.kill();
            survivor.decide(0, 6, 6);
            recording.dump(dump);
        }
        // Ratis replies, asks for votes and acknowledges entries only after these methods have returned.
        assertThat(callersOfSyncs(dump, "/raft-meta")).contains("requestVote", "initElection");
        assertThat(callersOfSyncs(dump, "/current")).contains("flushIfNecessary");
        assertThat(RaftMeta.read(vote).term()).isGreaterThan(before.term());
        assertThat(Files.getAttribute(vote, "unix:ino"))
                .as("the vote needs no new directory entry")
                .isEqualTo(inode);
    }

    private static List<String> callersOfSyncs(Path dump, String pathSuffix) throws IOException {
        return RecordingFile.readAllEvents(dump).stream()
                .filter(sync -> String.valueOf(sync.getString("path")).endsWith(pathSuffix))
                .flatMap(sync -> sync.getStackTrace().getFrames().stream())
                .map(frame -> frame.getMethod().getName())
                .toList();
    }

    @Test
    void voteThatCannotBeWritten_isFatal_andIsNotCast() throws Exception {
        TestNode follower = cluster.others(leader).get(0);
        Path file = RaftMeta.pathIn(group(follower));
        long term = follower.groups().group(0).term();
        Files.delete(file);
        Files.createSymbolicLink(file, Path.of("/dev/full"));

        leader.kill();
        await().atMost(TestCluster.PATIENCE).until(() -> !follower.fatal().isEmpty());
        assertThat(follower.fatal()).first().asString().contains("cannot write the term and vote");
        assertThat(follower.groups().group(0).term()).isEqualTo(term);
    }

    private void awaitCommands(int count) {
        for (TestNode node : cluster.nodes()) {
            await(node.id())
                    .atMost(TestCluster.PATIENCE)
                    .until(() -> node.seen(0).size() == count);
            assertThat(node.fatal()).isEmpty();
        }
    }

    private Path group(TestNode node) {
        return node.groups().directory(0);
    }

    private static Path openFile(Path group) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(group.resolve("current"), "log_inprogress_*")) {
            return files.iterator().next();
        }
    }
}
