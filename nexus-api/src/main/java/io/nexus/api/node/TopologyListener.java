package io.nexus.api.node;

import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.replication.FeedListener;
import io.nexus.crdt.Step;

/** Tells the layout of what this node follows. */
record TopologyListener(TopologyTracker layout) implements FeedListener {
    @Override
    public void onStep(Step step) {
        layout.onStep(step);
    }

    @Override
    public void onInstalled(int segment) {
        // The layout looks at the store by itself after an install.
    }
}
