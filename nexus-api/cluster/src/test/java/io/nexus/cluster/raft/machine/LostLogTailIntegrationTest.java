package io.nexus.cluster.raft.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Position;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that has applied an entry which no Raft log holds any more, as after a disk lost synced data. */
class LostLogTailIntegrationTest {
    @TempDir
    Path directory;

    @Test
    void newTermOverAnAppliedEntry_endsTheNode_andTheOthersGoOn() throws Exception {
        try (MachineCluster cluster = new MachineCluster(directory, 1, false)) {
            cluster.write(1, 5);
            cluster.awaitEqual(1);
            for (MachineNode node : cluster.nodes()) {
                node.store().flush();
                node.crash();
            }
            MachineNode ahead = cluster.nodes().get(0);
            Position applied = Objects.requireNonNull(ahead.position(1));
            ahead.store().segment(1).advance(applied.term(), applied.index() + 1, applied.clockMillis());

            cluster.nodes().get(1).start();
            cluster.nodes().get(2).start();
            cluster.write(1, 1);
            ahead.start();

            MachineCluster.until("the node ends", () -> !ahead.hooks().fatal.isEmpty());
            assertThat(ahead.hooks().fatal.get(0)).hasMessageContaining("lost part of a synced Raft log");
            assertThat(ahead.hooks().steps).isEmpty();
            cluster.write(1, 1);
        }
    }
}
