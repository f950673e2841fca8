package io.nexus.cluster.membership.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.peer.v1.DiskMark;
import io.nexus.statemachine.model.ClusterPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskMarksTest {
    private static final List<String> MEMBERS = List.of("me", "x");

    @TempDir
    private Path dir;

    private Path file;
    private Path image;

    @BeforeEach
    void paths() {
        file = dir.resolve("marks");
        image = dir.resolve("image");
    }

    @Test
    void forgot_whatThisDiskTold_isKnownInEveryLaterRun() {
        DiskMark told = run(3);
        for (int i = 0; i < DiskMarks.MAX_RUNS + 2; i++) {
            assertThat(open().lacks(told)).as("after %s more runs", i).isFalse();
            run(1);
        }
        assertThat(open().last().getRun()).isEqualTo(DiskMarks.MAX_RUNS + 3);
    }

    @Test
    void forgot_oldCopyOfTheSameRun_isFound() throws IOException {
        DiskMarks marks = open();
        marks.advance(MEMBERS);
        Files.copy(file, image);
        marks.advance(MEMBERS);
        DiskMark told = marks.last();
        putBack();
        assertThat(open().lacks(told)).isTrue();
    }

    /** It ran on its own for longer than the lost one had: its numbers are larger, and it is found all the same. */
    @Test
    void forgot_oldCopyThatRanOnCutOff_isFound() throws IOException {
        run(2);
        Files.copy(file, image);
        DiskMark told = run(3);
        putBack();
        run(5);
        assertThat(run(5).getRun()).isGreaterThan(told.getRun());
        assertThat(open().lacks(told)).isTrue();
    }

    @Test
    void forgot_fileIsGone_isFound() throws IOException {
        DiskMark told = run(1);
        Files.delete(file);
        assertThat(open().lacks(told)).isTrue();
    }

    /** The member list of whoever asks may still name the node that was at this address before. */
    @Test
    void forgot_markOfAnotherNodeOrNone_isNoSign() {
        DiskMark told = run(1).toBuilder().setNodeId("before").build();
        assertThat(open().lacks(told)).isFalse();
        assertThat(open().lacks(DiskMark.getDefaultInstance())).isFalse();
    }

    @Test
    void toldBy_isKeptOnDiskForNodesOfTheMemberList() {
        DiskMarks marks = open();
        marks.recordPeerMark(mark("x", 7));
        marks.recordPeerMark(mark("gone", 7));
        marks.advance(MEMBERS);
        assertThat(open().peerMarks()).containsExactly(mark("x", 7));
        assertThat(open().peerMark("gone")).isEqualTo(DiskMark.getDefaultInstance());
    }

    /** Whatever a crash leaves of the block that was just written, the marks before it are there: they were told. */
    @Test
    void open_tornBlock_knowsTheMarkBefore() throws IOException {
        DiskMarks marks = open();
        Random random = new Random(7);
        for (int i = 0; i < 20; i++) {
            marks.advance(MEMBERS);
            DiskMark told = marks.last();
            byte[] before = Files.readAllBytes(file);
            marks.advance(MEMBERS);
            byte[] torn = Files.readAllBytes(file);
            int cut = random.nextInt(torn.length);
            System.arraycopy(before, cut, torn, cut, torn.length - cut);
            Files.write(image, torn);
            assertThat(DiskMarks.open(image, "me").lacks(told)).isFalse();
        }
    }

    /** A block has room for the largest cluster, after many starts of each node and as long as they may run. */
    @Test
    void raise_largestCluster_fits() {
        List<String> memberList = Stream.generate(() -> UUID.randomUUID().toString())
                .limit(ClusterPlan.NODES_MAX)
                .toList();
        for (int run = 0; run <= DiskMarks.MAX_RUNS; run++) {
            DiskMarks marks = DiskMarks.open(file, memberList.get(0));
            memberList.stream()
                    .skip(1)
                    .map(node -> mark(node, Integer.MAX_VALUE).toBuilder().setRun(Integer.MAX_VALUE))
                    .forEach(told -> marks.recordPeerMark(told.build()));
            marks.advance(memberList);
        }
        assertThat(DiskMarks.open(file, memberList.get(0)).peerMarks()).hasSize(ClusterPlan.NODES_MAX - 1);
    }

    private DiskMarks open() {
        return DiskMarks.open(file, "me");
    }

    /** One process that writes so many marks; the last one. */
    private DiskMark run(int marks) {
        DiskMarks process = open();
        for (int i = 0; i < marks; i++) {
            process.advance(MEMBERS);
        }
        return process.last();
    }

    private void putBack() throws IOException {
        Files.move(image, file, StandardCopyOption.REPLACE_EXISTING);
    }

    private static DiskMark mark(String node, int count) {
        return DiskMark.newBuilder()
                .setNodeId(node)
                .setRun(1)
                .setNonce(5)
                .setCount(count)
                .build();
    }
}
