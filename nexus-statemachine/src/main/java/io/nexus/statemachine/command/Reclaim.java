package io.nexus.statemachine.command;

import io.nexus.statemachine.model.FeatureLevel;

/**
 * Renews an allocation, and creates it again if a restore or a forced recovery has lost it.
 *
 * @param inUse the allocation as its user knows it; it must name its address
 * @param generation as in {@link Command.Renew}; it does not apply to a lost allocation
 * @param renewedAtSeconds when a cluster last granted or renewed the allocation; 0 if only an accounting table shows it
 */
public record Reclaim(Command.Allocate inUse, int generation, long renewedAtSeconds) implements Command.Extension {
    public Reclaim {
        if (inUse.requested() == null || generation < 0 || renewedAtSeconds < 0) {
            throw new IllegalArgumentException("Reclaim needs an address, and a generation and time of 0 or more");
        }
    }

    @Override
    public int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_3;
    }
}
