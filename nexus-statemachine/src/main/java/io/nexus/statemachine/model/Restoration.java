package io.nexus.statemachine.model;

/**
 * The progress of restoring one pool from a backup.
 *
 * @param backup identifies the backup; derived from its manifest
 * @param exact whether the pool instance had no earlier allocations, so that generations match the backup
 * @param entered the number of the pool's rows processed so far, in backup order
 * @param leftOut the number of those rows that were skipped because they conflict with the current state
 */
public record Restoration(long backup, Stage stage, boolean exact, long entered, long leftOut) {
    /** The state of a pool whose backup has not been identified yet. */
    public static final Restoration AWAITED = new Restoration(0, Stage.FILLING, true, 0, 0);

    /** The stages of a restore, which only moves forward. The order is part of the durable format. */
    public enum Stage {
        /** Allocations are still being loaded, so the pool makes no new ones. */
        FILLING,
        /** The pool serves requests normally. History may still be loading. */
        SERVING,
        /** The restore has finished. Restoring the same backup again changes nothing. */
        COMPLETE
    }

    public Restoration {
        if (entered < 0 || leftOut < 0 || leftOut > entered) {
            throw new IllegalArgumentException(
                    "Invalid restore progress: " + leftOut + " of " + entered + " rows skipped");
        }
    }

    /** Returns the same progress at another stage. */
    public Restoration in(Stage next) {
        return new Restoration(backup, next, exact, entered, leftOut);
    }
}
