package io.nexus.statemachine.command;

import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LeaseUsage;

/**
 * Allocates or extends on behalf of an import, which does not count as {@linkplain LeaseUsage.ImportState use by the holder}.
 *
 * @param isSession a running session has the address; see {@link LeaseUsage#IMPORTED_SESSION}
 */
public record ImportAllocation(Command.Allocate step, boolean isSession) implements Command.Extension {
    @Override
    public int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_3;
    }
}
