package io.nexus.api.raft.group;

import io.nexus.api.raft.HostedGroup;
import io.nexus.api.raft.RaftGroupLog;
import io.nexus.api.raft.SubmitRefusal;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.ratis.BatchMessage;
import java.util.List;

/**
 * The groups of this node as the rebuilding of segments sees them: of which incarnation each is, how far its log goes,
 * and its first entry. Thread-safe, never blocks.
 */
public final class RecoveryGroupAccess {
    private final RatisGroups groups;

    public RecoveryGroupAccess(RatisGroups groups) {
        this.groups = groups;
    }

    /** The incarnation of the segment's group that runs here; 0 if none does. */
    public int incarnation(int segment) {
        HostedGroup group = groups.hosted(segment);
        return group == null ? 0 : group.incarnation();
    }

    /** Index of the last entry in the log of the segment's group here, committed or not; -1 if there is none. */
    public long logEnd(int segment) {
        HostedGroup group = groups.hosted(segment);
        return group == null ? -1 : group.logEnd();
    }

    /** True if this node leads the segment's group, ready to serve or not. */
    public boolean leads(int segment) {
        HostedGroup group = groups.hosted(segment);
        return group != null && group.stoppedBecause() == null && group.leads();
    }

    /**
     * Proposes the first entry of a group that goes on with a stream; only its leader can. The answer is not waited for:
     * whoever asks sees it in the store's position, or asks again.
     */
    public void begin(Incarnation incarnation) {
        HostedGroup group = groups.hosted(incarnation.segment());
        if (group != null && group.leads()) {
            // The stamp 0 leaves the state's clock where the older incarnation left it.
            Envelope first = new Envelope(incarnation.nonce(), new Command.BeginIncarnation(incarnation));
            new RatisGroupLog(group, groups.ids()).propose(new Batch(0, List.of(first)), new Unheard());
        }
    }

    private static final class Unheard implements RaftGroupLog.AnswerSink {
        @Override
        public void applied(BatchMessage.Result result) {
            // Seen in the store.
        }

        @Override
        public void refused(SubmitRefusal refusal) {
            // Asked again.
        }
    }
}
