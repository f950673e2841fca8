package io.nexus.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A follower restarts with a log that ends before the leader's matchIndex for it, and the group gets no new entry. */
@Timeout(180)
class TruncatedFollowerLogIntegrationTest {
    private static final List<String> ABC = List.of("a", "b", "c");
    /** Well below the minute after which the leader of an idle group appends a tick. */
    private static final Duration CATCH_UP = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    @Test
    void followerLostAcknowledgedEntries_idleGroup_sameLeaderSendsThemAgain() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TestCluster.calm(), ABC, List.of(ABC))) {
            TestNode leader = cluster.found().owner(0);
            TestNode follower = cluster.others(leader).get(0);
            for (long command = 1; command <= 20; command++) {
                leader.decide(0, command, command);
            }
            awaitCaughtUp(follower, leader);
            long term = leader.groups().group(0).term();

            restartWithShorterLog(follower, length -> length - 3); // a torn last entry
            awaitCaughtUp(follower, leader);
            restartWithShorterLog(follower, length -> length / 2);
            awaitCaughtUp(follower, leader);

            cluster.others(leader).get(1).kill();
            leader.decide(0, 21, 21); // the quorum needs the follower now
            assertThat(leader.groups().group(0).term()).isEqualTo(term);
        }
    }

    private static void awaitCaughtUp(TestNode follower, TestNode leader) {
        await("the follower has applied every entry")
                .atMost(CATCH_UP)
                .until(() -> follower.seen(0).equals(leader.seen(0)));
    }

    private static void restartWithShorterLog(TestNode follower, IntUnaryOperator newLength) throws Exception {
        Path group = follower.groups().directory(0);
        follower.kill();
        assertThat(follower.seen(0)).as("rows that survive without the log").isEmpty();
        Path file = openSegment(group);
        byte[] bytes = Files.readAllBytes(file);
        int length = bytes.length;
        while (bytes[length - 1] == 0) { // preallocated space
            length--;
        }
        Files.write(file, Arrays.copyOf(bytes, newLength.applyAsInt(length)));
        follower.start();
    }

    private static Path openSegment(Path group) throws IOException {
        try (Stream<Path> files = Files.list(group.resolve("current"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_inprogress_"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
