package io.nexus.cluster.replication;

import io.nexus.crdt.Branches;
import io.nexus.crdt.Step;
import io.nexus.statemachine.ratis.StepListener;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.util.List;

/**
 * Notified of every change to the local replicas: change sets from the Raft log or the feed, and snapshot installs.
 * Called on the writer's thread after the commit, in order for each segment. Must not block or throw.
 */
public interface FeedListener extends StepListener {

    /** Called after all rows of the segment were replaced. Its store has the new position. */
    void onInstalled(int segment);

    /**
     * Called when the segment's rows may differ from the log's result. Peers must not copy them until the next install.
     */
    default void onSuspect(int segment) {}

    /**
     * Called when the path on which the segment's change sets reach this node has changed.
     *
     * @param via the nodes on the path, starting with a voting replica; empty while there is no upstream
     */
    default void onUpstream(int segment, List<String> via) {}

    /**
     * Called before rows of a newer incarnation replace a replica that may hold changes which that incarnation lacks.
     * This is the last chance to save such changes. Runs on a thread that may block, and runs again if the replacement
     * fails.
     *
     * @param rows the local replica before the replacement
     * @param branches the fork table of the newer incarnation
     */
    default void beforeBranchReplaced(StoreSnapshot rows, Branches branches) {}

    /** Returns a listener that notifies the given listeners in order. */
    static FeedListener all(List<FeedListener> listeners) {
        List<FeedListener> targets = List.copyOf(listeners);
        return new FeedListener() {
            @Override
            public void onStep(Step step) {
                targets.forEach(l -> l.onStep(step));
            }

            @Override
            public void onInstalled(int segment) {
                targets.forEach(l -> l.onInstalled(segment));
            }

            @Override
            public void onSuspect(int segment) {
                targets.forEach(l -> l.onSuspect(segment));
            }

            @Override
            public void beforeBranchReplaced(StoreSnapshot rows, Branches branches) {
                targets.forEach(l -> l.beforeBranchReplaced(rows, branches));
            }

            @Override
            public void onUpstream(int segment, List<String> via) {
                targets.forEach(l -> l.onUpstream(segment, via));
            }
        };
    }
}
