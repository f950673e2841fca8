package io.nexus.server.node;

import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Step;

/** Passes change sets to the {@link TopologyTracker}, which updates the topology from those of the meta group. */
record TopologyListener(TopologyTracker topology) implements FeedListener {
    @Override
    public void onStep(Step step) {
        topology.onStep(step);
    }

    @Override
    public void onInstalled(int segment) {
        // The tracker polls the store, and so finds an installed topology by itself.
    }
}
