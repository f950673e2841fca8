package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.replication.sink.ReplicaRowCursor;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.local.NoPeers;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OrphanSearchTest {
    private static final int SEGMENT = 2;

    @TempDir
    Path dir;

    private long forkSeq;
    private final Copy theirs = new Copy();
    private final Copy ours = new Copy();

    private static final class Copy {
        private final InMemoryNodeStore store = new InMemoryNodeStore(new NexusIndexRule());
        private final List<RowUpdate> rows = new ArrayList<>();

        Copy with(byte[] key, byte[] value) {
            rows.add(new RowUpdate(key, null, value));
            return this;
        }

        Copy with(long unit, UnitRow row) {
            return with(RowKeys.allocation(1, unit), row.encode());
        }

        ReplicaRowCursor open() throws Exception {
            Position first = new Position(SEGMENT, 1, 9, 1, 1, 5, 1_000, Digest.ZERO, 0);
            store.segment(SEGMENT).commit(first, rows);
            return ReplicaRowCursor.open(LocalCluster.NODE, SEGMENT, "c", new NoPeers(), store);
        }
    }

    private static AllocationRow of(String subscriber) {
        return new AllocationRowBuilder(
                        AllocType.PERMANENT, 1, 1, 1, 7, Identity.of(subscriber), new byte[0], 1_000, 1_000, 0)
                .build();
    }

    private static AllocationRow lease(long renewedAt, long expiresAt) {
        Identity owner = Identity.of("walter");
        return new AllocationRowBuilder(AllocType.SESSION, 1, 1, 1, 7, owner, new byte[0], 1_000, renewedAt, expiresAt)
                .build();
    }

    private static FormerRow formerOf(String subscriber) {
        return new FormerRow(FormerRow.Kind.KEPT, Identity.of(subscriber), 2, 1, 1, 1_000, 60_000, 0);
    }

    private List<OrphanSearch.Candidate> search() throws Exception {
        try (ReplicaRowCursor mine = theirs.open();
                ReplicaRowCursor other = ours.open()) {
            return OrphanSearch.find(mine, other, row -> row.seq() <= forkSeq);
        }
    }

    @Test
    void whatOnlyTheyHave_orSomebodyElseHas_isFound() throws Exception {
        theirs.with(RowKeys.recent(1), new byte[] {1})
                .with(1, of("same"))
                .with(2, of("walter"))
                .with(3, of("only-there"))
                .with(5, of("ended-here"))
                .with(6, formerOf("nobody"))
                .with(9, of("last"));
        ours.with(1, of("same")).with(2, of("anna")).with(4, of("only-here")).with(5, formerOf("ended-here"));
        assertThat(search())
                .extracting(
                        found -> found.orphan().unit() + " " + found.holder().subscriber())
                .containsExactly("2 walter", "3 only-there", "5 ended-here", "9 last");
    }

    /** Unless its owner was told something else since. */
    @Test
    void aLeaseThatWasRenewedThere_isFound() throws Exception {
        theirs.with(1, lease(2_000, 9_000)).with(2, lease(1_000, 5_000)).with(3, lease(2_000, 9_000));
        ours.with(1, lease(1_000, 5_000)).with(2, lease(1_000, 5_000)).with(3, lease(3_000, 8_000));
        assertThat(search()).extracting(found -> found.orphan().unit()).containsExactly(1L);
    }

    @Test
    void whatBothHistoriesWentThrough_hasEndedSince() throws Exception {
        forkSeq = 1;
        theirs.with(3, of("released-since"));
        assertThat(search()).isEmpty();
    }

    @Test
    void aThousandRows_areReadInPages() throws Exception {
        for (int unit = 0; unit < 2_500; unit++) {
            theirs.with(unit, of("s" + unit));
            if (unit % 500 != 7) {
                ours.with(unit, of("s" + unit));
            }
        }
        assertThat(search())
                .extracting(found -> found.orphan().unit())
                .containsExactly(7L, 507L, 1_007L, 1_507L, 2_007L);
    }

    @Test
    void whatWasFound_isThereAgainAfterARestart() throws Exception {
        theirs.with(3, of("walter"));
        Incarnation incarnation = new Incarnation(SEGMENT, 2, 5, Position.start(SEGMENT, 1, 9), List.of("n1"), true);
        Map<OrphanSearch.Candidate, ReplicaReport> orphans = new LinkedHashMap<>();
        search().forEach(found -> orphans.put(found, ReplicaReport.unreachable("id", "n4")));
        RecoveryFiles files = new RecoveryFiles(dir.resolve("recovery"));
        assertThat(PendingOrphanStore.load(files, PendingOrphanStore.RecoveryId.of(incarnation)))
                .isNull();
        PendingOrphanStore.toPages(incarnation, orphans).forEach(page -> PendingOrphanStore.save(files, page));

        Map<OrphanSearch.Candidate, ReplicaReport> again = Objects.requireNonNull(PendingOrphanStore.load(
                new RecoveryFiles(dir.resolve("recovery")), PendingOrphanStore.RecoveryId.of(incarnation)));
        assertThat(again.values()).extracting(ReplicaReport::name).containsExactly("n4");
        OrphanSearch.Candidate found = again.keySet().iterator().next();
        assertThat(found.holder()).isEqualTo(Identity.of("walter"));
        assertThat(found.orphan().row())
                .isEqualTo(orphans.keySet().iterator().next().orphan().row());
    }

    @Test
    void aNode_agreesOnce_andRemembersWhichGroupsItMade() {
        Incarnation second = new Incarnation(0, 2, 5, Position.start(0, 1, 9), List.of("n1"), true);
        Incarnation other = new Incarnation(0, 2, 6, Position.start(0, 1, 9), List.of("n2"), true);
        Incarnation third = new Incarnation(0, 3, 6, Position.start(0, 1, 9), List.of("n2"), true);
        RecoveryFiles files = new RecoveryFiles(dir.resolve("recovery"));
        assertThat(files.acceptMetaIncarnation(second)).isNull();
        assertThat(files.acceptMetaIncarnation(second)).isNull();
        assertThat(files.acceptMetaIncarnation(other)).contains("accepted incarnation 2");
        files.markGroupCreated(3, 2);
        RecoveryFiles again = new RecoveryFiles(dir.resolve("recovery"));
        assertThat(again.acceptedMetaIncarnation()).isEqualTo(second);
        assertThat(again.isGroupCreated(3, 2)).isTrue();
        assertThat(again.isGroupCreated(3, 3)).isFalse();
        assertThat(again.isGroupCreated(1, 1)).isTrue();
        assertThat(again.acceptMetaIncarnation(third)).isNull();
        assertThat(again.acceptMetaIncarnation(second)).isNotNull();
    }
}
