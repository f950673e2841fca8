package io.nexus.cluster.raft;

import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.ratis.BatchMessage;
import org.jspecify.annotations.Nullable;

/** The log of one Raft group, as its batcher uses it. This interface hides Ratis from the batcher. */
public interface RaftGroupLog {
    /** Returns whether this replica can accept a proposal now. Thread-safe and non-blocking. */
    LeaderStatus leaderStatus();

    /** Returns the node id of the leader, or null if this replica knows none. Thread-safe and non-blocking. */
    @Nullable
    String leader();

    /**
     * True while the segment's leases may still follow the rules of a feature level that this version does not serve. Called only
     * on a leader that is ready. Thread-safe and non-blocking.
     */
    boolean mayHaveOutdatedRules();

    /**
     * Proposes a batch. For each Raft group, only one thread at a time may call this method. It may block briefly on
     * the group's lock, and never throws.
     *
     * <p>The callback is invoked exactly once, on any thread. A refusal may come from a Ratis thread that holds the group's
     * lock, so its work belongs on another thread. A result usually comes from the applying thread, which the next entry waits for.
     */
    void propose(Batch batch, ProposalCallback callback);

    /** Whether a replica can accept proposals. */
    enum LeaderStatus {
        /** This replica leads and has applied everything that earlier leaders committed. */
        READY,
        /** This replica leads but cannot serve yet. */
        NOT_READY,
        NOT_LEADER,
        /** The Raft group is not running on this node. */
        CLOSED;

        public SubmitFailure failure() {
            return switch (this) {
                case READY -> throw new IllegalStateException("READY does not correspond to a failure");
                case NOT_READY -> SubmitFailure.NOT_READY;
                case NOT_LEADER -> SubmitFailure.NOT_LEADER;
                case CLOSED -> SubmitFailure.CLOSED;
            };
        }
    }

    /** Receives the result of a proposal. Exactly one of the two methods is called. */
    interface ProposalCallback {
        /** Reports that the batch was committed and applied. */
        void applied(BatchMessage.Result result);

        void refused(SubmitRefusal refusal);
    }
}
