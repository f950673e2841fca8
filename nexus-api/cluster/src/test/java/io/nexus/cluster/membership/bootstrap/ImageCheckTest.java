package io.nexus.cluster.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.PeerReport.Replica;
import io.nexus.cluster.membership.SamplePeerReports;
import io.nexus.cluster.membership.heartbeat.FailureDetector;
import io.nexus.cluster.membership.heartbeat.HeartbeatSettings;
import io.nexus.cluster.membership.heartbeat.RolledBackPeers;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.peer.v1.DiskMark;
import io.nexus.cluster.peer.v1.HeardTerm;
import io.nexus.cluster.peer.v1.HelloReply;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ImageCheckTest {
    @TempDir
    private Path dir;

    private DiskRollbackCheck check;

    @BeforeEach
    void open() {
        check = new DiskRollbackCheck(
                DiskMarks.open(dir.resolve("marks"), "me"), new RolledBackPeers(), () -> Map.of(0, 4L, 3, 7L));
    }

    @Test
    void judge_nobodyRemembersMoreThanTheDisk_starts() {
        assertThat(check.evaluate(List.of())).isEmpty();
        assertThat(check.evaluate(List.of(told(0, 4), told(3, 6)))).isEmpty();
    }

    @Test
    void judge_groupThatIsNotHereAnyMore_isNoSign() {
        assertThat(check.evaluate(List.of(told(5, 9)))).isEmpty();
    }

    @Test
    void judge_termThatTheDiskDoesNotKnow_refuses() {
        assertThat(check.evaluate(List.of(told(0, 4), told(3, 8))))
                .hasValueSatisfying(refused -> assertThat(refused)
                        .hasMessageContaining("segment 3")
                        .hasMessageContaining("term 8")
                        .hasMessageContaining("old copy"));
    }

    @Test
    void judge_markThatTheDiskDoesNotKnow_refuses() {
        check.marks().advance(List.of());
        DiskMark last = check.marks().last();
        HelloReply.Builder reply = HelloReply.newBuilder().setTold(last);
        assertThat(check.evaluate(List.of(reply.build()))).isEmpty();

        reply.setTold(last.toBuilder().setCount(last.getCount() + 1));
        assertThat(check.evaluate(List.of(reply.build())))
                .hasValueSatisfying(refused -> assertThat(refused)
                        .hasMessageContaining("mark 2 of run 1 from this node")
                        .hasMessageContaining("old copy"));
    }

    /** It may have stopped before it wrote the newest one down. */
    @Test
    void termsTold_areThoseThatWereToldTwice() {
        FailureDetector watch = new FailureDetector(HeartbeatSettings.DEFAULT, () -> 1, id -> id);
        watch.setPeers(List.of("x"));
        watch.recordReply(report(5));
        assertThat(watch.persistedTerms("x")).isEmpty();
        watch.recordReply(report(6));
        assertThat(watch.persistedTerms("x")).containsExactly(Map.entry(1, 5L));
        watch.recordFailure("x", "gone");
        watch.recordFailure("x", "gone");
        assertThat(watch.persistedTerms("x")).containsExactly(Map.entry(1, 5L));
        assertThat(watch.persistedTerms("y")).isEmpty();
    }

    private static PeerReport report(long term) {
        Replica copy = new Replica(1, 9, true, null, term, null, 0);
        return SamplePeerReports.of("x", 1, Set.of(1), Map.of(), Map.of(1, copy, 2, copy));
    }

    private static HelloReply told(int segment, long term) {
        return HelloReply.newBuilder()
                .addHeard(HeardTerm.newBuilder().setSegment(segment).setTerm(term))
                .build();
    }
}
