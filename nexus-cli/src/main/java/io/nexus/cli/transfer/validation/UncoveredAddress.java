package io.nexus.cli.transfer.validation;

import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/**
 * An address that is in use and that no pool contains.
 *
 * @param first the address, or the first address of the prefix
 * @param isLease whether the row has an end
 */
public record UncoveredAddress(RowPosition position, Prefix first, Hints hints, boolean isLease) {
    /**
     * The facts about the missing pool that a row gives. Many rows share one instance.
     *
     * @param space the address space, or empty if a pool of any space would do
     * @param poolName the other system's name for the pool as a valid id, or empty
     * @param unitLength the length of the allocation, or 0 if the row does not state it
     * @param network the subnet, if the row states it
     */
    public record Hints(
            String space,
            String poolName,
            int unitLength,
            @Nullable Prefix network) {
        /** Returns the address space in which to create the pool. */
        public String targetSpace() {
            return space.isEmpty() ? KnownPool.DEFAULT_SPACE : space;
        }
    }
}
