package io.nexus.server.admin.verify;

import io.nexus.statemachine.audit.AuditResult;
import io.nexus.statemachine.audit.Violation;
import io.nexus.statemachine.audit.Violation.Kind;
import java.util.List;
import java.util.Map;

/**
 * The result of one audit of this node's replica of a segment.
 *
 * @param result the result of checking the stored rows
 * @param allocatorUnits the number of units compared with the allocator's in-memory state; 0 if no allocator runs here
 * @param counts the number of violations of each kind, in the rows and in the allocator
 * @param violations details of the first violations
 * @param action the corrective action that was taken; empty if there was none
 */
public record Audit(
        AuditResult result, long allocatorUnits, Map<Kind, Long> counts, List<Violation> violations, String action) {
    public Audit {
        counts = Map.copyOf(counts);
        violations = List.copyOf(violations);
    }

    public boolean isClean() {
        return counts.isEmpty();
    }
}
