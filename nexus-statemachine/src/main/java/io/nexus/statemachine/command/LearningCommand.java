package io.nexus.statemachine.command;

import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;

/** Commands for a pool that may have lost writes, because it was restored from a backup or its segment was rebuilt. */
public sealed interface LearningCommand extends Command.Extension {
    /** The words that tell a learning pool's rejection from the others with its reason. */
    String REFUSAL = "is learning which addresses are in use";

    int instance();

    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_3;
    }

    /**
     * Makes the pool distrust its rows, including those that a running restore or recovery has yet to add.
     *
     * @param loss identifies the restore, recovery or request; a duplicate can only prolong the wait
     * @param waitMillis how long all callers wait at least, even if RADIUS does not use the pool
     * @param earlierLosses the number of losses whose choices the pool was still avoiding when its backup was taken
     * @param lostSinceMillis the log time up to which the history is complete; 0 if unknown, and at most now
     */
    record Begin(int instance, long loss, long waitMillis, int earlierLosses, long lostSinceMillis)
            implements LearningCommand {

        public Begin {
            lostSinceMillis = Math.max(0, lostSinceMillis);
            if (waitMillis < 0 || waitMillis > ExpiryLimits.MILLIS_MAX || earlierLosses < 0) {
                throw new IllegalArgumentException("The wait must be between 0 and 365 days");
            }
        }
    }

    /**
     * Ends the wait on the operator's word.
     *
     * @param isComplete no writes are missing any more, so the pool also returns to its usual order of addresses
     */
    record End(int instance, boolean isComplete) implements LearningCommand {}
}
