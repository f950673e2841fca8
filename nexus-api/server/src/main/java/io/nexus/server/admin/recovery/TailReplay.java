package io.nexus.server.admin.recovery;

import io.nexus.cluster.replication.sink.ReplicaRowCursor;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.TailPlan.Tail;
import io.nexus.server.admin.recovery.replay.LogReader;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.server.admin.recovery.replay.ScratchCopy;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Carries out a {@link TailPlan} on the node that runs the recovery: fetches the rows of the source and the log entries,
 * each from the survivor that has them, into a {@link ScratchCopy}. It changes no replica. Single-threaded; blocks.
 *
 * <p>The replay stops before an entry that has violated an invariant. The consistency tokens of replayed entries return WRITE_LOST
 * although their writes are kept, and the incarnation rises by two.
 */
final class TailReplay {
    private final RecoveryFiles files;
    private final Survivors survivors;

    /** Access to the rows and logs of the reachable nodes, including this one. */
    interface Survivors {
        ReplicaRowCursor open(ReplicaReport replica, int segment) throws IOException;

        LogReader log(ReplicaReport replica, int segment, int incarnation);
    }

    TailReplay(RecoveryFiles files, Survivors survivors) {
        this.files = files;
        this.survivors = survivors;
    }

    /** Copies the rows of the plan's source. The caller closes the copy. */
    ScratchCopy copySource(RebuildPlan plan) throws IOException, InterruptedException {
        ReplicaReport source = Objects.requireNonNull(plan.source());
        Position base = Objects.requireNonNull(source.position());
        if (base.seq() == 0) {
            return ScratchCopy.of(files.newScratchDirectory(), base, () -> null);
        }
        try (ReplicaRowCursor rows = survivors.open(source, plan.segment())) {
            return ScratchCopy.of(files.newScratchDirectory(), base, rows::next);
        }
    }

    /** Applies a tail to its end; see {@link ScratchCopy#replay}. */
    boolean replay(ScratchCopy copy, Tail tail) throws IOException, InterruptedException {
        return replay(copy, tail, tail.log().lastIndex());
    }

    private boolean replay(ScratchCopy copy, Tail tail, long lastIndex) throws IOException, InterruptedException {
        LogReader log =
                survivors.log(tail.node(), copy.position().stream(), tail.log().incarnation());
        return copy.replay(tail.log(), log, lastIndex);
    }

    /**
     * Returns the allocations that only the conflicting tails made, each with the node on which it was found.
     *
     * @param recovered the rows from which the segment continues
     */
    Map<OrphanSearch.Candidate, ReplicaReport> conflicts(RebuildPlan plan, RowReader recovered)
            throws IOException, InterruptedException {
        Map<OrphanSearch.Candidate, ReplicaReport> orphans = new LinkedHashMap<>();
        for (Tail tail : plan.tails().conflicting()) {
            try (ScratchCopy copy = copySource(plan)) {
                if (!replay(copy, tail, tail.firstIndex() - 1)) {
                    continue;
                }
                Position common = copy.position();
                replay(copy, tail);
                copy.allocationsAfter(common, found -> {
                    byte[] row = recovered.get(RowKeys.allocation(
                            found.orphan().instance(), found.orphan().unit()));
                    if (!OrphanSearch.covers(
                            row, AllocationRow.decode(found.orphan().row()))) {
                        orphans.put(found, tail.node());
                    }
                });
            }
        }
        return orphans;
    }
}
