package io.nexus.api.node;

import io.nexus.api.raft.batch.ExpiryScheduler;
import io.nexus.api.raft.batch.SegmentBatcher;
import io.nexus.api.raft.election.LeaderBalancer;
import io.nexus.api.raft.group.SnapshotScheduler;
import io.nexus.api.raft.routing.ForwardLinks;
import io.nexus.api.raft.routing.LeaderCommandRouter;

/** The limits of all Raft components in one value, so that tests can override them. */
public record RaftTuning(
        SegmentBatcher.Limits batching,
        ForwardLinks.Limits forwarding,
        LeaderCommandRouter.Limits routing,
        ExpiryScheduler.Limits housekeeping,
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
    static RaftTuning within(RaftSubsystem.Bounds bounds) {
        SegmentBatcher.Limits batch = DEFAULT.batching;
        SnapshotScheduler.Limits snapshot = DEFAULT.snapshots;
        return new RaftTuning(
                new SegmentBatcher.Limits(
                        bounds.queueCommands(),
                        batch.batchCommandsMax(),
                        batch.batchBytesMax(),
                        batch.inFlightMax(),
                        batch.unansweredMax(),
                        batch.answerTimeout(),
                        batch.besideMin(),
                        batch.gatherMax()),
                DEFAULT.forwarding,
                DEFAULT.routing,
                DEFAULT.housekeeping,
                new SnapshotScheduler.Limits(
                        snapshot.every(), snapshot.entriesMax(), bounds.snapshotLogBytes(), bounds.snapshotInterval()),
                DEFAULT.leadership);
    }
}
