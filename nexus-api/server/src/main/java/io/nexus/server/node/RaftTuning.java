package io.nexus.server.node;

import io.nexus.cluster.raft.batch.ExpiryScheduler;
import io.nexus.cluster.raft.batch.SegmentBatcher;
import io.nexus.cluster.raft.election.LeaderBalancer;
import io.nexus.cluster.raft.group.SnapshotScheduler;
import io.nexus.cluster.raft.routing.ForwardLinks;
import io.nexus.cluster.raft.routing.LeaderCommandRouter;

/** The limits of all Raft components in one value, so that tests can override them. */
public record RaftTuning(
        SegmentBatcher.Limits batching,
        ForwardLinks.Limits forwarding,
        LeaderCommandRouter.Limits routing,
        ExpiryScheduler.Limits expiry,
        SnapshotScheduler.Limits snapshots,
        LeaderBalancer.Limits leadership) {
    public static final RaftTuning DEFAULT = new RaftTuning(
            SegmentBatcher.Limits.DEFAULT,
            ForwardLinks.Limits.DEFAULT,
            LeaderCommandRouter.Limits.DEFAULT,
            ExpiryScheduler.Limits.DEFAULT,
            SnapshotScheduler.Limits.DEFAULT,
            LeaderBalancer.Limits.DEFAULT);

    /** Returns the defaults with the operator's limits applied. */
    static RaftTuning withLimits(RaftSubsystem.Limits limits) {
        SegmentBatcher.Limits batch = DEFAULT.batching;
        SnapshotScheduler.Limits snapshot = DEFAULT.snapshots;
        return new RaftTuning(
                new SegmentBatcher.Limits(
                        limits.queueCommands(),
                        batch.maxBatchCommands(),
                        batch.maxBatchBytes(),
                        batch.maxInFlight(),
                        batch.maxOutstanding(),
                        batch.responseTimeout(),
                        batch.fullBatchCommands(),
                        batch.maxLinger()),
                DEFAULT.forwarding,
                DEFAULT.routing,
                DEFAULT.expiry,
                new SnapshotScheduler.Limits(
                        snapshot.checkInterval(),
                        snapshot.maxEntries(),
                        limits.snapshotLogBytes(),
                        limits.snapshotInterval()),
                DEFAULT.leadership);
    }
}
