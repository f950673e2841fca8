package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.replication.sink.ReplicaRowCursor;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.local.NoPeers;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A segment was rebuilt as incarnation 3, and is lost again. The copies that had more were put right meanwhile. */
class OrphansTest implements OrphanCollector.Nodes {
    private static final int SEGMENT = 4;
    private static final int BEGUN = 3;
    private static final long NONCE = 77;

    @TempDir
    Path dir;

    /** Another node, which answers or does not. */
    private boolean answers;

    private final Map<String, InMemoryNodeStore> copies = Map.of(
            "n2", new InMemoryNodeStore(new NexusIndexRule()), "n3", new InMemoryNodeStore(new NexusIndexRule()));

    @Override
    public ReplicaRowCursor open(ReplicaReport copy, int segment) throws IOException {
        InMemoryNodeStore store = Objects.requireNonNull(copies.get(copy.nodeId()));
        return ReplicaRowCursor.open(LocalCluster.NODE, segment, "c", new NoPeers(), store);
    }

    private ReplicaReport copy(String id, Position at, Branches branches, RowUpdate... rows) {
        Position first = new Position(SEGMENT, at.incarnation(), at.nonce(), 1, 1, 5, 0, Digest.ZERO, 0);
        Objects.requireNonNull(copies.get(id)).segment(SEGMENT).commit(first, List.of(rows));
        return new ReplicaReport(id, id, true, at, true, branches, 1, false, -1, 0, false, List.of(), null);
    }

    @Override
    public boolean fetch(PendingOrphanStore.RecoveryId rebuilt) {
        if (answers) {
            writeDown(here(), rebuilt.segment(), rebuilt.incarnation());
        }
        return answers;
    }

    private RecoveryFiles here() {
        return new RecoveryFiles(dir);
    }

    private static void writeDown(RecoveryFiles files, int segment, int incarnation) {
        Identity owner = Identity.of("anna");
        AllocationRow row =
                new AllocationRowBuilder(AllocType.PERMANENT, 1, 1, 5, 7, owner, new byte[0], 10, 10, 0).build();
        writeDown(files, segment, incarnation, owner, row.encode());
    }

    private static void writeDown(RecoveryFiles files, int segment, int incarnation, Identity owner, byte[] row) {
        OrphanSearch.Candidate found = new OrphanSearch.Candidate(new Orphan(1, 9, row), owner);
        Incarnation begun =
                new Incarnation(segment, incarnation, NONCE, Position.start(segment, 1, 9), List.of("n1"), true);
        PendingOrphanStore.toPages(begun, Map.of(found, ReplicaReport.unreachable("", "n1")))
                .forEach(page -> PendingOrphanStore.save(files, page));
    }

    private static RebuildPlan plan(boolean unsettled) {
        Position position = new Position(SEGMENT, BEGUN, NONCE, 20, 1, 30, 0, Digest.ZERO, 0);
        ReplicaReport source = new ReplicaReport(
                "n2", "n2", true, position, true, Branches.NONE, 0, false, -1, 0, unsettled, List.of(), null);
        return new RebuildPlan(
                SEGMENT,
                RebuildPlan.Verdict.LOST,
                "",
                source,
                BEGUN + 1,
                List.of("n2"),
                List.of(),
                List.of(),
                List.of(source),
                Map.of(),
                null);
    }

    private List<String> owners(boolean unsettled, boolean acceptDataLoss) throws Exception {
        List<String> owners = new ArrayList<>();
        new OrphanCollector(here(), this, acceptDataLoss)
                .collect(plan(unsettled))
                .forEach((found, at) -> owners.add(found.holder().subscriber() + " on " + at.name()));
        return owners;
    }

    @Test
    void whatARecoveryFound_andDidNotSettle_isForTheNext() throws Exception {
        writeDown(here(), SEGMENT, BEGUN);
        assertThat(owners(true, false)).containsExactly("anna on n1");
        assertThat(owners(false, false)).as("entered already").isEmpty();
    }

    @Test
    void whatOnlyAnotherNodeWroteDown_isFetched_orMissed() throws Exception {
        assertThatThrownBy(() -> owners(true, false))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining("--accept-data-loss");
        assertThat(owners(true, true)).isEmpty();
        answers = true;
        assertThat(owners(true, false)).containsExactly("anna on n1");
    }

    /** The disk with the older copy is back, and the operator asks for that one. */
    @ParameterizedTest
    @CsvSource({"2, 260, 300", "1, 230, 200"})
    void whatWasGivenSinceTheOlderCopy_isFound_whereTheSegmentGoesOnFromThat(int incarnation, long seq, long end)
            throws Exception {
        AllocationRow row = new AllocationRowBuilder(
                        AllocType.PERMANENT, 1, incarnation, seq, 7, Identity.of("anna"), new byte[0], 10, 10, 0)
                .build();
        RowUpdate given = new RowUpdate(RowKeys.allocation(1, 9), null, row.encode());
        ReplicaReport older = copy("n2", new Position(SEGMENT, 1, 9, end, 1, end, 0, Digest.ZERO, 0), Branches.NONE);
        ReplicaReport newer = copy(
                "n3",
                new Position(SEGMENT, 2, 5, 500, 1, 500, 0, Digest.ZERO, 0),
                Branches.NONE.with(new Branches.Branch(2, 5, 250)),
                given);
        List<ReplicaReport> found = List.of(ReplicaReport.unreachable("n1", "n1"), older, newer);
        RebuildPlan plan = RebuildPlan.of(SEGMENT, List.of("n1", "n2", "n3"), found, "n2", 2, null);
        assertThat(new OrphanCollector(here(), this, true).collect(plan).keySet())
                .extracting(each -> each.holder().subscriber())
                .containsExactly("anna");
    }

    /** Data loss is accepted for what is named, so this has to be named too. */
    @Test
    void whatNobodyHasWhoAnswers_isAmongTheLosses_beforeTheyAreAccepted() {
        OrphanCollector orphans = new OrphanCollector(here(), this, true);
        assertThat(orphans.checkEarlierRecoveries(plan(false)).losses()).isEmpty();
        assertThat(orphans.checkEarlierRecoveries(plan(true)).losses())
                .singleElement()
                .asString()
                .contains("no reachable node");
        answers = true;
        assertThat(orphans.checkEarlierRecoveries(plan(true)).losses()).isEmpty();
    }

    /** Or one bad file of one segment would keep all others from being surveyed. */
    @Test
    void whatCannotBeRead_failsOnlyWhenItIsNeeded() {
        writeDown(here(), SEGMENT, BEGUN, Identity.of("anna"), new byte[] {99});
        assertThat(new OrphanCollector(here(), this, true)
                        .checkEarlierRecoveries(plan(true))
                        .losses())
                .isEmpty();
        assertThatThrownBy(() -> owners(true, true)).isInstanceOf(MalformedBytesException.class);
    }
}
