package io.nexus.statemachine.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Position;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.storage.Rows;
import java.util.HexFormat;
import java.util.List;

/** Checks that an engine's memory holds nothing that its rows lack, because replicas would otherwise diverge after a restart. */
public final class RestartedReplica {
    private RestartedReplica() {}

    /** Applies the batch to the running engine, and requires the same row updates from one that has just loaded the rows. */
    public static Applied applyAndCompare(Engine running, Rows rows, Position position, Batch batch) {
        SegmentEngine restarted = new SegmentEngine(position.stream());
        restarted.load(rows, position);
        Applied applied = running.apply(batch, position.incarnation(), position.seq() + 1);
        assertThat(describe(restarted.apply(batch, position.incarnation(), position.seq() + 1)))
                .as("the updates of a restarted replica for %s", batch)
                .isEqualTo(describe(applied));
        return applied;
    }

    private static List<String> describe(Applied applied) {
        return applied.updates().stream()
                .map(update -> hex(update.key()) + ": " + hex(update.before()) + " -> " + hex(update.after()))
                .toList();
    }

    private static String hex(byte[] bytes) {
        return bytes == null ? "none" : HexFormat.of().formatHex(bytes);
    }
}
