package io.nexus.statemachine.command;

import io.nexus.statemachine.model.FeatureLevel;

/**
 * Tells the meta group that a backup is complete.
 *
 * @param timeSeconds the Unix time by the wall clock, with which Prometheus compares it
 * @param alertAfterSeconds the age at which the last backup raises an alert; 0 for never, or {@link #UNCHANGED}
 */
public record RecordBackup(long timeSeconds, long alertAfterSeconds) implements Command.Extension {
    public static final long UNCHANGED = -1;

    @Override
    public int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_3;
    }
}
