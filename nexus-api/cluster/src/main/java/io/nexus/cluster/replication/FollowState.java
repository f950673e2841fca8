package io.nexus.cluster.replication;

import org.jspecify.annotations.Nullable;

/**
 * The state of one read replica at one moment.
 *
 * @param live the replica is caught up with an upstream
 * @param suspect the rows differ from the log's result and await repair
 * @param superseded a recovery forked the segment before this replica's position, so it may show changes that were
 *     undone
 * @param catchingUp a snapshot transfer or a repair is in progress
 * @param upstream the id of the node that feeds the replica, or null
 */
public record FollowState(
        boolean live,
        boolean suspect,
        boolean superseded,
        boolean catchingUp,
        @Nullable String upstream) {
    public static final FollowState NONE = new FollowState(false, false, false, false, null);

    /** Returns false if the replica may serve a read only when no other node can. */
    public boolean intact() {
        return !(suspect || superseded || catchingUp);
    }

    /** Returns the state as the status page shows it. */
    public String condition() {
        if (suspect) {
            return "suspect";
        }
        if (superseded) {
            return "superseded";
        }
        return live ? "live" : "catching-up";
    }
}
