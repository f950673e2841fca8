package io.nexus.statemachine.rows;

import io.nexus.crdt.ElementState;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the addresses that a change set takes backwards. The join of an address's old and new state must be the new
 * state, because the CLSet's merge would otherwise disagree with the ordered feed.
 *
 * <p>Only a row that replaces another row is checked. A deletion cannot lower a length, and a free address has no row
 * that could tell its last length.
 */
public final class CausalLengthCheck {
    private CausalLengthCheck() {}

    /** An address, given as a unit of a pool instance, whose causal length fell. */
    public record Violation(int instance, long unit, int lengthBefore, int lengthAfter) {}

    /** Returns the violations among the updates of the change set with this seq. */
    public static List<Violation> violations(long seq, List<RowUpdate> updates) {
        List<Violation> violations = new ArrayList<>();
        for (RowUpdate update : updates) {
            byte[] key = update.key();
            if (!RowKeys.isAllocation(key) || update.before() == null || update.after() == null) {
                continue;
            }
            try {
                ElementState before = new ElementState(UnitRow.causalLengthOf(update.before()), seq - 1);
                ElementState after = new ElementState(UnitRow.causalLengthOf(update.after()), seq);
                if (!before.join(after).equals(after) && !mayFall(key, after, updates)) {
                    violations.add(
                            new Violation(RowKeys.instance(key), RowKeys.unit(key), before.length(), after.length()));
                }
            } catch (MalformedBytesException e) {
                // A corrupt row has no length to compare. Finding such rows is the job of the digests and the audit.
            }
        }
        return violations;
    }

    /** Returns true for the two kinds of change in which a correct allocator may lower a length. */
    private static boolean mayFall(byte[] key, ElementState after, List<RowUpdate> updates) {
        if (after.length() == 0) {
            return true; // A pool that has used up its generations gives this length to a listing mark.
        }
        // A restore keeps the lengths of its backup, which may be below those that the pool has reached.
        byte[] restoreProgress = RowKeys.restoration(RowKeys.instance(key));
        return updates.stream().anyMatch(update -> Arrays.equals(update.key(), restoreProgress));
    }
}
