package io.nexus.statemachine.command;

import io.nexus.statemachine.model.FeatureLevel;

/**
 * Releases an allocation only if no RADIUS login or report has used it, its holder has not requested it since its import, and
 * nobody has renewed it since the caller read it.
 *
 * @param renewedAtSeconds the time of the last renewal that the caller has read
 */
public record ReleaseUnused(Command.Release step, long renewedAtSeconds) implements Command.Extension {
    @Override
    public int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_3;
    }
}
