package io.nexus.statemachine.allocator;

import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.FormerRow;
import org.jspecify.annotations.Nullable;

/** Shows readers what the {@link ReleasePolicy} leaves of an allocation. */
public final class Remains {
    private Remains() {}

    /**
     * Returns the former row for an allocation that a BNG release has ended but whose stored row is not updated yet.
     * Readers use it to see the unit as the engine will store it.
     *
     * @param isReserved whether the unit is reserved, for any subscriber
     * @param cutoff the pending release that covers the row
     * @return the former row, or null if the unit is free
     */
    public static @Nullable FormerRow released(
            PoolTerms terms, AllocationRow row, boolean isReserved, CutoffsRow.Cutoff cutoff) {
        return ReleasePolicy.released(terms, row, isReserved, cutoff);
    }
}
