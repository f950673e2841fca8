package io.nexus.cluster.raft.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Branches;
import io.nexus.crdt.Position;
import io.nexus.crdt.Token;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.rows.BranchesRow;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group that lost a member for good goes on as another group, whose log counts from the beginning again. */
class RebuildIntegrationTest {
    private static final long NONCE = 0x5eed;

    @TempDir
    Path directory;

    @Test
    void members_thatAreElsewhere_pullFromWhereItBegan() throws Exception {
        try (MachineCluster cluster = new MachineCluster(directory, 1, true)) {
            Rebuilt rebuilt = rebuild(cluster);
            cluster.write(1, 10);
            cluster.awaitEqual(1);

            Position parent = rebuilt.incarnation.parent();
            Position ahead = Objects.requireNonNull(rebuilt.ahead.position(1));
            assertThat(ahead.incarnation()).isEqualTo(2);
            assertThat(ahead.nonce()).isEqualTo(NONCE);
            assertThat(ahead.seq()).isEqualTo(parent.seq() + 11);
            assertThat(ahead.index()).isLessThan(parent.index());
            assertThat(rebuilt.ahead.pulls().log).isEmpty();
            assertThat(MachineCluster.get(cluster.snapshotAsync(1, rebuilt.ahead))
                            .getLogIndex())
                    .as("a snapshot of this log, though the store was durable up to a higher index of the one before")
                    .isEqualTo(rebuilt.ahead.index(1));
            assertThat(rebuilt.behind.pulls().log).contains(rebuilt.ahead.id(), "done");
            assertThat(rebuilt.behind.hooks().fatal).isEmpty();

            Branches table = BranchesRow.of(rebuilt.behind.store().segment(1));
            assertThat(table.covers(new Token(1, 1, parent.seq()), ahead)).isEqualTo(Branches.Coverage.SATISFIED);
            assertThat(table.covers(new Token(1, 1, parent.seq() + 1), ahead)).isEqualTo(Branches.Coverage.LOST);
        }
    }

    @Test
    void crash_withoutAnySnapshot_beginsAgain() throws Exception {
        try (MachineCluster cluster = new MachineCluster(directory, 1, false)) {
            Rebuilt rebuilt = rebuild(cluster);
            cluster.write(1, 10);
            cluster.awaitEqual(1);
            Position before = Objects.requireNonNull(rebuilt.ahead.position(1));

            rebuilt.ahead.crash();
            assertThat(Objects.requireNonNull(rebuilt.ahead.position(1)).incarnation())
                    .isEqualTo(1);
            rebuilt.ahead.start();
            cluster.write(1, 1);
            cluster.awaitEqual(1);
            Position after = Objects.requireNonNull(rebuilt.ahead.position(1));
            assertThat(after.seq()).isEqualTo(before.seq() + 1);
            assertThat(after.incarnation()).isEqualTo(2);
            assertThat(rebuilt.ahead.pulls().log).isEmpty();
        }
    }

    @Test
    void marker_ofTheNewLog_isNotCoveredByTheOldOne() throws Exception {
        try (MachineCluster cluster = new MachineCluster(directory, 1, false)) {
            Rebuilt rebuilt = rebuild(cluster);
            cluster.write(1, 5);
            cluster.awaitEqual(1);
            rebuilt.third.start();
            cluster.awaitEqual(1);
            MachineNode slow = cluster.follower(1);
            cluster.isolate(slow);
            cluster.write(1, 5);
            cluster.purge(1, slow.index(1) + 1);
            cluster.rejoin(slow);
            cluster.write(1, 1);
            cluster.awaitEqual(1);
            assertThat(slow.pulls().log).contains("done");
            assertThat(slow.hooks().fatal).isEmpty();
        }
    }

    private record Rebuilt(MachineNode ahead, MachineNode behind, MachineNode third, Incarnation incarnation) {}

    /** One member has everything, one is behind, and of the third only the log of the old group is gone. */
    private static Rebuilt rebuild(MachineCluster cluster) throws Exception {
        cluster.write(1, 20);
        cluster.awaitEqual(1);
        for (MachineNode node : cluster.nodes()) {
            node.store().flush();
        }
        MachineNode ahead = cluster.leader(1);
        MachineNode behind = cluster.follower(1);
        cluster.isolate(behind);
        cluster.write(1, 10);
        MachineNode third = cluster.nodes().stream()
                .filter(node -> node != ahead && node != behind)
                .findFirst()
                .orElseThrow();
        ahead.store().flush();
        Position parent = Objects.requireNonNull(ahead.position(1));
        assertThat(Objects.requireNonNull(behind.position(1)).seq()).isLessThan(parent.seq());
        cluster.rebuild(1, cluster.nodes());
        third.crash();
        cluster.rejoin(behind);
        Incarnation incarnation =
                new Incarnation(1, 2, NONCE, parent, List.of(ahead.id(), behind.id(), third.id()), false);
        cluster.begin(incarnation);
        return new Rebuilt(ahead, behind, third, incarnation);
    }
}
