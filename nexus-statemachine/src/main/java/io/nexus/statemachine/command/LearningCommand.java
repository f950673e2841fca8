package io.nexus.statemachine.command;

import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LossCause;

/** Commands for a pool that may have lost writes, because it was restored from a backup or its segment was rebuilt. */
public sealed interface LearningCommand extends Command.Extension {
    /** The words that tell a learning pool's rejection from the others with its reason. */
    String REFUSAL = "is learning which addresses are in use";

    /** The words that tell the rejection of an address for which nobody has vouched yet from the others with its reason. */
    String UNVOUCHED_REFUSAL = "may have been allocated in lost writes";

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
     * @param cause any but {@link LossCause#UNSTATED} needs feature level 6, and makes requests without a BNG wait for {@link End}
     */
    record Begin(int instance, long loss, long waitMillis, int earlierLosses, long lostSinceMillis, LossCause cause)
            implements LearningCommand {

        public Begin {
            lostSinceMillis = Math.max(0, lostSinceMillis);
            if (waitMillis < 0 || waitMillis > ExpiryLimits.MILLIS_MAX || earlierLosses < 0) {
                throw new IllegalArgumentException("The wait must be between 0 and 365 days");
            }
        }

        /** Creates the command of feature levels 3 to 5. */
        public Begin(int instance, long loss, long waitMillis, int earlierLosses, long lostSinceMillis) {
            this(instance, loss, waitMillis, earlierLosses, lostSinceMillis, LossCause.UNSTATED);
        }

        @Override
        public int requiredFeatureLevel() {
            return cause == LossCause.UNSTATED ? FeatureLevel.LEVEL_3 : FeatureLevel.LEVEL_6;
        }
    }

    /**
     * Ends the wait on the operator's word.
     *
     * @param isComplete no writes are missing any more, so the pool also returns to its usual order of addresses
     */
    record End(int instance, boolean isComplete) implements LearningCommand {}

    /**
     * Makes the pool learn if it has forgotten a lease that a Class attribute of this cluster names.
     *
     * @param incarnation the segment's incarnation at the grant
     */
    record CheckLease(int instance, long unit, int generation, int incarnation, long grantedMillis)
            implements LearningCommand {
        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_6;
        }
    }
}
