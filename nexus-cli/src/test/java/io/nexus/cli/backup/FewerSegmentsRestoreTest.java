package io.nexus.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.DescribeBackupRequest;
import io.nexus.api.v1.GroupServiceGrpc;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.RestoreConflict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the backup of a cluster with twelve segments into a cluster with the default number. */
final class FewerSegmentsRestoreTest {
    private static final String[] POOLS =
            IntStream.range(0, 8).mapToObj(pool -> "small-" + pool).toArray(String[]::new);
    /** Each pool has one address, and the last one stays free. */
    private static final int SUBSCRIBERS = POOLS.length - 1;

    @TempDir
    Path dir;

    @Test
    void everythingComesBack_andPoolsThatSharedASegmentShareOneAgain() throws IOException {
        Path backup = dir.resolve("backup");
        Map<String, String> addresses = new TreeMap<>();
        Map<String, String> answers;
        Map<String, Integer> placement;
        try (OneNodeCluster source = new OneNodeCluster(OneNodeCluster.bootstrap(dir.resolve("source"), 12))) {
            assertThat(segments(source)).isEqualTo(12);
            source.fill();
            source.goOn();
            for (int pool = 0; pool < POOLS.length; pool++) {
                source.pool(POOLS[pool], "100.70." + pool + ".0/30");
            }
            source.group("wide", POOLS);
            for (int i = 0; i < SUBSCRIBERS; i++) {
                addresses.put("s" + i, source.allocate("wide", "s" + i, 0));
            }
            answers = answersWithoutPlacement(source);
            placement = placement(source);
            new BackupRun(source.stub, backup, null, new AgeLimit(Duration.ofMinutes(1)), (rows, all, what) -> {})
                    .run();
        }
        assertThat(placement.values()).anyMatch(segment -> segment > 3);

        try (OneNodeCluster target = new OneNodeCluster(dir.resolve("target"))) {
            assertThat(segments(target)).isEqualTo(3);
            List<RestoreConflict> conflicts = new ArrayList<>();
            RestoreRun.Options everything = new RestoreRun.Options(null, false, false, 0);
            new RestoreRun(target.stub, BackupChain.open(backup), everything, (rows, all, what) -> {}, conflicts::add)
                    .run();

            assertThat(conflicts).isEmpty();
            assertThat(answersWithoutPlacement(target)).isEqualTo(answers);
            placement.replaceAll((id, segment) -> (segment - 1) % 3 + 1);
            assertThat(placement(target)).isEqualTo(placement);
            addresses.forEach((subscriber, ip) ->
                    assertThat(target.allocate("wide", subscriber, 0)).isEqualTo(ip));
            List.of(POOLS).forEach(target::resume);
            assertThat(target.allocate("wide", "newcomer", 0)).isNotIn(addresses.values());
        }
    }

    private static int segments(OneNodeCluster node) {
        return node.stub
                .describeBackup(DescribeBackupRequest.getDefaultInstance())
                .getSegments();
    }

    private static Map<String, String> answersWithoutPlacement(OneNodeCluster node) {
        Map<String, String> answers = node.answers();
        answers.replaceAll((question, answer) -> answer.replaceAll("(?m)^ *(segment|home): \\d+\n", ""));
        return answers;
    }

    /** Returns the segment of each pool and the home segment of each pool group. */
    private static Map<String, Integer> placement(OneNodeCluster node) {
        Map<String, Integer> segments = new TreeMap<>();
        node.client
                .listPools("")
                .join()
                .getPoolsList()
                .forEach(pool -> segments.put(pool.getSpec().getId(), pool.getSegment()));
        node.client
                .ask(GroupServiceGrpc.getListGroupsMethod(), ListGroupsRequest.getDefaultInstance())
                .join()
                .getGroupsList()
                .forEach(group -> segments.put(group.getId(), group.getHome()));
        return segments;
    }
}
