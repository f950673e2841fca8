package io.nexus.cli.transfer;

import java.util.List;

/**
 * The outcome of an import, or the prediction of a dry run. Each {@link ImportRow} carries its own outcome.
 *
 * @param poolConflicts one sentence for each conflicting pool
 * @param reservationConflicts one message for each conflicting reservation
 * @param notes further sentences for the report, such as a way to resolve the conflicts
 */
public record ImportResult(
        Counts pools,
        Counts reservations,
        Counts allocations,
        List<String> poolConflicts,
        List<String> reservationConflicts,
        List<String> notes) {
    /** The number of rows with each outcome. Every row counts once. */
    public record Counts(long added, long extended, long replaced, long unchanged, long conflicting, long ended) {}

    public boolean hasConflicts() {
        return pools.conflicting + reservations.conflicting + allocations.conflicting > 0;
    }
}
