package io.nexus.cluster.raft.group;

import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.RaftGroupLog;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.ratis.BatchMessage;
import java.util.List;

/**
 * The operations on this node's Raft groups that disaster recovery needs: it reads a group's incarnation and log
 * position, and proposes the first entry of a new incarnation. Thread-safe, and never waits for a commit.
 */
public final class RecoveryGroupAccess {
    private final RatisGroups groups;

    public RecoveryGroupAccess(RatisGroups groups) {
        this.groups = groups;
    }

    /** Returns the incarnation of the segment's Raft group on this node; 0 if none is running. */
    public int incarnation(int segment) {
        HostedGroup group = groups.hosted(segment);
        return group == null ? 0 : group.incarnation();
    }

    /** See {@link RatisGroups#runningIncarnation}. */
    public int runningIncarnation(int segment) {
        return groups.runningIncarnation(segment);
    }

    /** Returns the index of the last entry in the local log, committed or not; -1 if there is none. */
    public long lastLogIndex(int segment) {
        HostedGroup group = groups.hosted(segment);
        return group == null ? -1 : group.lastLogIndex();
    }

    /**
     * Returns whether this node leads the segment's Raft group and has committed an entry of its term, even if it cannot
     * serve yet. Before that commit, Ratis refuses every proposal.
     */
    public boolean acceptsProposals(int segment) {
        HostedGroup group = groups.hosted(segment);
        return group != null
                && group.stopReason() == null
                && group.division().getInfo().isLeaderReady();
    }

    /**
     * Proposes the first entry of a new incarnation, if this node is the leader. It does not wait for the result: the
     * caller watches the position of the store and retries.
     */
    public void begin(Incarnation incarnation) {
        HostedGroup group = groups.hosted(incarnation.segment());
        if (group != null && group.isLeader()) {
            // Timestamp 0 leaves the state machine's clock where the previous incarnation left it.
            Envelope first = new Envelope(incarnation.nonce(), new Command.BeginIncarnation(incarnation));
            new RatisGroupLog(group, groups.ids()).propose(new Batch(0, List.of(first)), new IgnoreResult());
        }
    }

    private static final class IgnoreResult implements RaftGroupLog.ProposalCallback {
        @Override
        public void applied(BatchMessage.Result result) {
            // The caller sees the result in the store.
        }

        @Override
        public void refused(SubmitRefusal refusal) {
            // The caller retries.
        }
    }
}
