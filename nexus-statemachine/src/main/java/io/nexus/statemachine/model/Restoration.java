package io.nexus.statemachine.model;

/**
 * How far a pool has come back from a backup.
 *
 * @param backup which one: a number made from its manifest
 * @param exact nobody had anything in this instance before: generations are those of the backup
 * @param entered rows of the pool that were gone through, in the order in which they are taken out of the backup
 * @param leftOut how many of those contradict what is so here, and were not entered
 */
public record Restoration(long backup, Stage stage, boolean exact, long entered, long leftOut) {
    /** Of a backup that is not known yet. */
    public static final Restoration AWAITED = new Restoration(0, Stage.FILLING, true, 0, 0);

    /** They only follow each other. The order is part of the durable format. */
    public enum Stage {
        /** Who has what is still coming: nobody gets anything new. */
        FILLING,
        /** In use like any other pool; history may still come. */
        SERVING,
        /** There is no more to come: the same backup changes nothing any more. */
        COMPLETE
    }

    public Restoration {
        if (entered < 0 || leftOut < 0 || leftOut > entered) {
            throw new IllegalArgumentException(
                    "Invalid restore progress: " + leftOut + " of " + entered + " rows skipped");
        }
    }

    public Restoration in(Stage next) {
        return new Restoration(backup, next, exact, entered, leftOut);
    }
}
