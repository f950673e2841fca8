package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.FoundPage;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one node found is settled by another. */
class UnsettledTest {
    private static final Incarnation REBUILT =
            new Incarnation(3, 2, 77, Position.start(3, 1, 9), List.of("n1", "n2"), true);

    @TempDir
    Path dir;

    private static Map<OrphanSearch.Candidate, ReplicaReport> orphans(int count) {
        Map<OrphanSearch.Candidate, ReplicaReport> orphans = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            Identity owner = Identity.of("s" + i);
            AllocationRow row =
                    new AllocationRowBuilder(AllocType.PERMANENT, 1, 1, 5, i, owner, new byte[0], 10, 10, 0).build();
            orphans.put(
                    new OrphanSearch.Candidate(new Orphan(1, i, row.encode()), owner),
                    ReplicaReport.unreachable("id", "n3"));
        }
        return orphans;
    }

    private static List<String> owners(Map<OrphanSearch.Candidate, ReplicaReport> orphans) {
        return orphans.keySet().stream()
                .map(found -> found.holder().subscriber() + found.orphan().unit())
                .toList();
    }

    @Test
    void pages_fromAnyNode_areTheSameThere() throws IOException {
        RecoveryFiles asked = new RecoveryFiles(dir.resolve("asked"));
        RecoveryFiles other = new RecoveryFiles(dir.resolve("other"));
        for (int count : List.of(1, 2_000, 4_500)) {
            Map<OrphanSearch.Candidate, ReplicaReport> orphans = orphans(count);
            Incarnation rebuilt = new Incarnation(3, count + 2, 77, REBUILT.parent(), REBUILT.members(), true);
            List<FoundPage> pages = PendingOrphanStore.toPages(rebuilt, orphans);
            for (FoundPage page : pages) {
                assertThat(PendingOrphanStore.load(other, PendingOrphanStore.RecoveryId.of(rebuilt)))
                        .as("not all of it yet")
                        .isNull();
                PendingOrphanStore.save(asked, page);
                PendingOrphanStore.save(
                        other,
                        PendingOrphanStore.readPage(asked, PendingOrphanStore.RecoveryId.of(rebuilt), page.getPage()));
            }
            Map<OrphanSearch.Candidate, ReplicaReport> found =
                    PendingOrphanStore.load(other, PendingOrphanStore.RecoveryId.of(rebuilt));
            assertThat(found).isNotNull();
            assertThat(owners(found)).isEqualTo(owners(orphans));
            assertThat(found.values()).allMatch(copy -> copy.name().equals("n3"));
        }
    }

    @Test
    void anotherIncarnation_isNotTakenForIt() throws IOException {
        RecoveryFiles files = new RecoveryFiles(dir);
        Incarnation twentieth = new Incarnation(3, 20, 77, REBUILT.parent(), REBUILT.members(), true);
        PendingOrphanStore.toPages(twentieth, orphans(1)).forEach(page -> PendingOrphanStore.save(files, page));
        assertThat(PendingOrphanStore.load(files, PendingOrphanStore.RecoveryId.of(REBUILT)))
                .isNull();
        assertThat(PendingOrphanStore.readPage(files, PendingOrphanStore.RecoveryId.of(REBUILT), 1)
                        .getPages())
                .isZero();
    }

    /** The next attempt has the same number, because nothing was decided. */
    @Test
    void whatAnAttemptFoundThatFailed_isNotTakenForIt() throws IOException {
        RecoveryFiles files = new RecoveryFiles(dir);
        Incarnation failed = new Incarnation(3, 2, 0, REBUILT.parent(), REBUILT.members(), true);
        PendingOrphanStore.toPages(failed, orphans(0)).forEach(page -> PendingOrphanStore.save(files, page));
        assertThat(PendingOrphanStore.load(files, PendingOrphanStore.RecoveryId.of(REBUILT)))
                .isNull();
        PendingOrphanStore.toPages(REBUILT, orphans(2_500)).forEach(page -> PendingOrphanStore.save(files, page));
        assertThat(PendingOrphanStore.load(files, PendingOrphanStore.RecoveryId.of(REBUILT)))
                .hasSize(2_500);
        assertThat(PendingOrphanStore.load(files, PendingOrphanStore.RecoveryId.of(failed)))
                .isEmpty();
    }
}
