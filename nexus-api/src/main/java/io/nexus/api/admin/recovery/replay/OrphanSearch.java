package io.nexus.api.admin.recovery.replay;

import io.nexus.api.replication.sink.ReplicaRowCursor;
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
    private final ReplicaRowCursor theirs;
    private final ReplicaRowCursor ours;
    private final Predicate<AllocationRow> ofHistory;
    private final List<Found> found = new ArrayList<>();

    /**
     * An orphan and its holder. The source has the address free, with a shorter lease, or allocated to another holder.
     */
    public record Found(Orphan orphan, Identity owner) {}

    private OrphanSearch(ReplicaRowCursor theirs, ReplicaRowCursor ours, Predicate<AllocationRow> ofHistory) {
        this.theirs = theirs;
        this.ours = ours;
        this.ofHistory = ofHistory;
    }

    /**
     * Returns the orphans. Blocks while it reads the replicas.
     *
     * @param theirs the diverged replica
     * @param ours the source replica
     * @param ofHistory true for a row that the source's history also wrote; if the source lacks it now, the allocation
     *     has ended and is no orphan
     */
    public static List<Found> in(ReplicaRowCursor theirs, ReplicaRowCursor ours, Predicate<AllocationRow> ofHistory)
            throws IOException, InterruptedException {
        OrphanSearch search = new OrphanSearch(theirs, ours, ofHistory);
        search.run();
        return search.found;
    }

    private void run() throws IOException, InterruptedException {
        RowChange their = allocation(theirs);
        RowChange our = allocation(ours);
        while (their != null) {
            int order = our == null ? -1 : Arrays.compareUnsigned(their.key(), our.key());
            if (order > 0) {
                our = allocation(ours);
                continue;
            }
            look(their, order == 0 ? our : null);
            their = allocation(theirs);
        }
    }

    private void look(RowChange their, @Nullable RowChange our) {
        byte[] value = Objects.requireNonNull(their.value());
        if (!(UnitRow.decode(value) instanceof AllocationRow row)) {
            return;
        }
        if (!isIn(our == null ? null : our.value(), row) && !ofHistory.test(row)) {
            Orphan orphan = new Orphan(RowKeys.instance(their.key()), RowKeys.unit(their.key()), value);
            found.add(new Found(orphan, row.owner()));
        }
    }

    /** True if the other row allocates the address to the same holder for at least as long. */
    public static boolean isIn(byte @Nullable [] other, AllocationRow row) {
        return other != null
                && UnitRow.decode(other) instanceof AllocationRow known
                && known.owner().equals(row.owner())
                && !row.outlasts(known);
    }

    private static @Nullable RowChange allocation(ReplicaRowCursor rows) throws IOException, InterruptedException {
        RowChange row = rows.next();
        while (row != null && !RowKeys.isAllocation(row.key())) {
            row = rows.next();
        }
        return row;
    }
}
