package io.nexus.server.admin.recovery.replay;

import io.nexus.cluster.replication.sink.ReplicaRowCursor;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the allocations that a diverged replica has and the source replica lacks. It reads both once, as a merge join
 * in key order, and keeps only the differences in memory.
 */
public final class OrphanSearch {
    private final ReplicaRowCursor diverged;
    private final ReplicaRowCursor source;
    private final Predicate<AllocationRow> inSourceHistory;
    private final List<Candidate> found = new ArrayList<>();

    /**
     * An orphan and its holder. The source has the address free, with a shorter lease, or allocated to another holder.
     */
    public record Candidate(Orphan orphan, Identity holder) {}

    private OrphanSearch(ReplicaRowCursor diverged, ReplicaRowCursor source, Predicate<AllocationRow> inSourceHistory) {
        this.diverged = diverged;
        this.source = source;
        this.inSourceHistory = inSourceHistory;
    }

    /**
     * Returns the orphans. Blocks while it reads the replicas.
     *
     * @param diverged the diverged replica
     * @param source the source replica
     * @param inSourceHistory true for a row that the source's history also wrote; if the source lacks it now, the allocation
     *     has ended and is no orphan
     */
    public static List<Candidate> find(
            ReplicaRowCursor diverged, ReplicaRowCursor source, Predicate<AllocationRow> inSourceHistory)
            throws IOException, InterruptedException {
        OrphanSearch search = new OrphanSearch(diverged, source, inSourceHistory);
        search.run();
        return search.found;
    }

    private void run() throws IOException, InterruptedException {
        RowChange divergedRow = nextAllocation(diverged);
        RowChange sourceRow = nextAllocation(source);
        while (divergedRow != null) {
            int order = sourceRow == null ? -1 : Arrays.compareUnsigned(divergedRow.key(), sourceRow.key());
            if (order > 0) {
                sourceRow = nextAllocation(source);
                continue;
            }
            compare(divergedRow, order == 0 ? sourceRow : null);
            divergedRow = nextAllocation(diverged);
        }
    }

    private void compare(RowChange divergedRow, @Nullable RowChange sourceRow) {
        byte[] value = Objects.requireNonNull(divergedRow.value());
        if (!(UnitRow.decode(value) instanceof AllocationRow row)) {
            return;
        }
        if (!covers(sourceRow == null ? null : sourceRow.value(), row) && !inSourceHistory.test(row)) {
            Orphan orphan = new Orphan(RowKeys.instance(divergedRow.key()), RowKeys.unit(divergedRow.key()), value);
            found.add(new Candidate(orphan, row.holder()));
        }
    }

    /** True if the other row allocates the address to the same holder for at least as long. */
    public static boolean covers(byte @Nullable [] other, AllocationRow row) {
        return other != null
                && UnitRow.decode(other) instanceof AllocationRow known
                && known.holder().equals(row.holder())
                && !row.outlasts(known);
    }

    private static @Nullable RowChange nextAllocation(ReplicaRowCursor rows) throws IOException, InterruptedException {
        RowChange row = rows.next();
        while (row != null && !RowKeys.isAllocation(row.key())) {
            row = rows.next();
        }
        return row;
    }
}
