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
 * @param recount the totals of the rows and the position to which they belong
 * @param pools the number of pool instances, including sealed ones
 * @param history the number of history rows
 * @param indexEntries the number of subscriber index entries that point into the segment
 * @param counts the number of violations of each kind that occurred
 * @param violations the first hundred violations
 * @param damagedIndex the first thousand index entries that need repair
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
