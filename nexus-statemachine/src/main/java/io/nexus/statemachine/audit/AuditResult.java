package io.nexus.statemachine.audit;

import io.nexus.statemachine.audit.Violation.Kind;
import io.nexus.statemachine.audit.Violation.Remedy;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.SegmentStore.IndexEntry;
import java.util.List;
import java.util.Map;

/**
 * The statistics and findings of one segment audit. Immutable.
 *
 * @param recount of the rows, with the position they belong to
 * @param pools number of pool instances, sealed ones included
 * @param history rows of history
 * @param indexEntries of the subscriber index that lead into the segment
 * @param counts violations of each kind; kinds without any are not in it
 * @param violations the first hundred of them
 * @param damagedIndex index entries to repair, the first thousand
 */
public record AuditResult(
        Recount recount,
        long pools,
        long history,
        long indexEntries,
        Map<Kind, Long> counts,
        List<Violation> violations,
        List<IndexEntry> damagedIndex) {
    public AuditResult {
        counts = Map.copyOf(counts);
        violations = List.copyOf(violations);
        damagedIndex = List.copyOf(damagedIndex);
    }

    public boolean isClean() {
        return counts.isEmpty();
    }

    /** Returns true if the rows match the log but violate an invariant that no repair can restore. */
    public boolean mustStop() {
        return recount.intact() && counts.keySet().stream().anyMatch(kind -> kind.remedy() == Remedy.STOP);
    }
}
