package io.nexus.statemachine.command;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;

/** Commands that decide when a lease that has passed its deadline may end. */
@Internal
public sealed interface ExpiryCommand extends Command.Further {
    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_2;
    }

    /** Sets the segment's limits. Only the leader proposes it, whenever its configuration differs from them. */
    record SetLimits(ExpiryLimits limits) implements ExpiryCommand {}

    /** Tells a pool that a session of the BNG has reported on time in another pool. A duplicate does no harm. */
    record RelayHeartbeat(int instance, Bng bng, Heartbeat heartbeat) implements ExpiryCommand {}
}
