package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Branches.Branch;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.server.service.TestLog;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy that went on after the point from which its segment was rebuilt. */
class LeftBehindTest {
    private static final int SEGMENT = 3;
    private static final PoolEntry POOL = TestLog.pool("homes", "10.1.0.0/16", 1, SEGMENT);

    private final InMemoryNodeStore store = new InMemoryNodeStore((key, value) -> OptionalLong.empty());
    private final TestLog log = new TestLog(SEGMENT, store, FeedListener.all(List.of()));

    @TempDir
    Path dir;

    private long seq() {
        return Objects.requireNonNull(store.segment(SEGMENT).position()).seq();
    }

    /** The segment went on from there. */
    private List<String> left(RecoveryFiles files, long forkSeq) throws IOException {
        return left(files, forkSeq, 1);
    }

    private List<String> left(RecoveryFiles files, long forkSeq, int incarnation) throws IOException {
        Branches branches = Branches.NONE.with(new Branch(2, 5, forkSeq));
        try (StoreSnapshot rows = Objects.requireNonNull(store.segment(SEGMENT).snapshot())) {
            new OrphanRecorder("n2", files).beforeBranchReplaced(rows, branches);
        }
        List<String> owners = new ArrayList<>();
        for (LateOrphanFiles.Page page : LateOrphanFiles.pending(files)) {
            assertThat(page.segment()).isEqualTo(SEGMENT);
            assertThat(page.incarnation()).isEqualTo(incarnation);
            page.read().forEach((found, at) -> {
                assertThat(at.name()).isEqualTo("n2");
                owners.add(found.holder().subscriber());
            });
        }
        return owners;
    }

    @Test
    void whatTheOthersNeverSaw_isWrittenDown_whateverItsNumber() throws IOException {
        log.open(POOL);
        log.allocate(POOL, "seen");
        long fork = seq();
        assertThat(left(new RecoveryFiles(dir), fork)).isEmpty();
        for (int i = 0; i < 4_500; i++) {
            log.allocate(POOL, "s" + i);
        }
        assertThat(left(new RecoveryFiles(dir), fork)).hasSize(4_500).doesNotContain("seen");
        assertThat(LateOrphanFiles.pending(new RecoveryFiles(dir)))
                .extracting(LateOrphanFiles.Page::number)
                .containsExactly(1, 2, 3);
    }

    /** Its own list stays what it is: whoever goes on with the recovery must not take this for it. */
    @Test
    void whatTheRecoveryFoundItself_isNotWrittenDownAgain() throws IOException {
        log.open(POOL);
        long fork = seq();
        log.allocate(POOL, "found");
        RecoveryFiles files = new RecoveryFiles(dir);
        OrphanSearch.Candidate found = first(new RecoveryFiles(dir.resolve("other")), fork);
        Incarnation rebuilt = new Incarnation(SEGMENT, 2, 5, Position.start(SEGMENT, 1, 7), List.of("n1"), true);
        PendingOrphanStore.toPages(rebuilt, Map.of(found, ReplicaReport.unreachable("", "n2")))
                .forEach(page -> PendingOrphanStore.save(files, page));
        log.allocate(POOL, "late");

        assertThat(left(files, fork)).containsExactly("late");
        assertThat(Objects.requireNonNull(PendingOrphanStore.load(files, PendingOrphanStore.RecoveryId.of(rebuilt)))
                        .keySet())
                .extracting(each -> each.holder().subscriber())
                .containsExactly("found");
    }

    /** Two recoveries that did not know of each other gave one number. */
    @Test
    void whatAnotherIncarnationUnderTheSameNumberGave_isWrittenDown() throws IOException {
        Identity anna = Identity.of("anna");
        AllocationRow row =
                new AllocationRowBuilder(AllocType.PERMANENT, 1, 2, 1, 7, anna, new byte[0], 10, 10, 0).build();
        Position other = new Position(SEGMENT, 2, 9, 1, 1, 5, 1_000, Digest.ZERO, 0);
        store.segment(SEGMENT).commit(other, List.of(new RowUpdate(RowKeys.allocation(1, 9), null, row.encode())));
        assertThat(left(new RecoveryFiles(dir), 0, 2)).containsExactly("anna");

        LateOrphanFiles.Page page =
                LateOrphanFiles.pending(new RecoveryFiles(dir)).get(0);
        assertThat(page.isSupersededBy(incarnation(2, 9)))
                .as("this node has not heard of what came after it")
                .isFalse();
        assertThat(page.isSupersededBy(incarnation(2, 5))).isTrue();
        assertThat(page.isSupersededBy(incarnation(3, 9))).isTrue();
    }

    private static Incarnation incarnation(int number, long nonce) {
        return new Incarnation(SEGMENT, number, nonce, Position.start(SEGMENT, 1, 7), List.of("n1"), true);
    }

    private OrphanSearch.Candidate first(RecoveryFiles files, long fork) throws IOException {
        assertThat(left(files, fork)).hasSize(1);
        return LateOrphanFiles.pending(files).get(0).read().keySet().iterator().next();
    }
}
