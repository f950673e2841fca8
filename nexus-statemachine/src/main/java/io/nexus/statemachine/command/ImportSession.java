package io.nexus.statemachine.command;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LeaseUsage;

/** Allocates an address that another allocator has given to a running session; see {@link LeaseUsage#IMPORTED_SESSION}. */
@Internal
public record ImportSession(Command.Allocate step) implements Command.Further {
    @Override
    public int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_3;
    }
}
