package io.nexus.api.admin.audit;

import io.nexus.statemachine.audit.AuditResult;
import io.nexus.statemachine.audit.Violation;
import io.nexus.statemachine.audit.Violation.Kind;
import java.util.List;
import java.util.Map;

/**
 * One audit of this node's copy of a segment, and what came of it.
 *
 * @param result of the rows alone
 * @param allocatorUnits that were compared with the allocator's memory; 0 where none runs
 * @param counts violations by kind, of the rows and of the allocator
 * @param violations the first ones
 * @param action what was done about them; empty: nothing had to be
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
