package io.nexus.cli.transfer.validation;

import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import org.jspecify.annotations.Nullable;

/**
 * An address that is in use and that no pool contains, or only one that the import may change.
 *
 * @param first the address, or the first address of the prefix
 * @param isLease false for a fixed address
 */
public record UncoveredAddress(RowPosition position, Prefix first, Hints hints, boolean isLease) {
    /**
     * What a row says about its pool. An unknown value is empty, 0 or null.
     *
     * @param unitLength the length of the prefix
     * @param network the subnet
     */
    public record Hints(
            String space,
            String poolName,
            int unitLength,
            @Nullable Prefix network,
            @Nullable RadiusAttribute attribute) {
        public String targetSpace() {
            return space.isEmpty() ? KnownPool.DEFAULT_SPACE : space;
        }
    }
}
