package io.nexus.statemachine.command;

import io.nexus.statemachine.model.FeatureLevel;

/**
 * Deletes up to {@value #ROWS_MAX} of a pool's collision rows, and counts them.
 *
 * @param unit the only unit to dismiss, or {@link #ALL_UNITS}
 */
public record DismissCollisions(int instance, long unit) implements Command.Extension {
    public static final long ALL_UNITS = 1L << 32;
    public static final int ROWS_MAX = 1_000;

    public DismissCollisions {
        if (unit < 0 || unit > ALL_UNITS) {
            throw new IllegalArgumentException("unit out of range: " + unit);
        }
    }

    @Override
    public int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_3;
    }
}
