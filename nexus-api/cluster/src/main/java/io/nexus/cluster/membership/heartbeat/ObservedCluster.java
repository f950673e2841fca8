package io.nexus.cluster.membership.heartbeat;

import io.nexus.cluster.membership.BrokenLink;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.raft.RaftGroupView.Condition;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Implements {@link ClusterView} from the tracked topology and the results of heartbeats. */
public record ObservedCluster(
        LocalState self,
        TopologyTracker topology,
        FailureDetector failureDetector,
        FreshnessTracker freshness,
        Supplier<List<BrokenLink>> links)
        implements ClusterView {
    @Override
    public String selfId() {
        return self.selfId();
    }

    @Override
    public ClusterPlan plan() {
        return topology.current();
    }

    @Override
    public ClusterChanges changes() {
        return topology.changes();
    }

    @Override
    public boolean lostMemberWithin(Duration time) {
        return topology.lostMemberWithin(time);
    }

    @Override
    public Liveness liveness(String nodeId) {
        if (nodeId.equals(selfId())) {
            return new Liveness(State.UP, 0);
        }
        // The failure detector learns of a new member only with the next round of heartbeats.
        boolean isNewMember = !failureDetector.tracks(nodeId) && plan().names(nodeId);
        return isNewMember ? new Liveness(State.SUSPECT, -1) : failureDetector.liveness(nodeId);
    }

    @Override
    public List<BrokenLink> brokenLinks() {
        // A node with a stalled disk refuses heartbeats, so the failures that its peers report are no fault of the
        // network.
        return self.groups().diskStalled() ? List.of() : links.get();
    }

    @Override
    public long stalenessMillis(int segment) {
        GroupState state = self.groups().group(segment);
        if (state.condition() == Condition.INSTALLING || !self.integrity().isIntact(segment)) {
            // The position may be current while the rows do not match it, or while listeners have not seen them.
            return -1;
        }
        // The leader of a group with one voting replica is never stale: no other node can commit entries.
        boolean soleVoter = state.leaderReady() && state.members().equals(List.of(selfId()));
        return soleVoter ? 0 : freshness.stalenessMillis(segment);
    }
}
