package io.nexus.cluster.raft;

import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.ratis.BatchMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A group's log that keeps proposals until the test answers them. Thread-safe. */
public final class FakeLog implements RaftGroupLog {
    private final List<Proposal> proposals = new ArrayList<>();
    private volatile LeaderStatus standing = LeaderStatus.READY;
    private volatile boolean answering;
    private volatile @Nullable String leader = "leader";
    private volatile boolean hasOutdatedRules;
    private long seq;

    public record Proposal(Batch batch, ProposalCallback sink, Thread thread) {
        public List<Long> ids() {
            return batch.commands().stream()
                    .map(envelope -> envelope.commandId())
                    .toList();
        }
    }

    /** Applies each batch at once from now on. */
    public FakeLog answering() {
        answering = true;
        return this;
    }

    public void standing(LeaderStatus now) {
        standing = now;
    }

    public void leader(@Nullable String nodeId) {
        leader = nodeId;
    }

    public synchronized List<Proposal> proposals() {
        return List.copyOf(proposals);
    }

    public void apply(int proposal) {
        apply(proposals().get(proposal));
    }

    public void refuse(int proposal, SubmitFailure failure) {
        proposals().get(proposal).sink().refused(SubmitRefusal.of(failure));
    }

    private void apply(Proposal proposal) {
        long at;
        synchronized (this) {
            at = ++seq;
        }
        List<Outcome> outcomes = proposal.batch().commands().stream()
                .map(envelope -> (Outcome) Outcome.Rejected.because(
                        io.nexus.statemachine.model.Reason.NO_SUCH_POOL, "%s", envelope.commandId()))
                .toList();
        long now = System.nanoTime();
        proposal.sink().applied(new BatchMessage.Result(outcomes, new Token(1, 1, at), now, now));
    }

    public void outdatedRules(boolean now) {
        hasOutdatedRules = now;
    }

    @Override
    public boolean mayHaveOutdatedRules() {
        return hasOutdatedRules;
    }

    @Override
    public LeaderStatus leaderStatus() {
        return standing;
    }

    @Override
    public @Nullable String leader() {
        return leader;
    }

    @Override
    public void propose(Batch batch, ProposalCallback sink) {
        Proposal proposal = new Proposal(batch, sink, Thread.currentThread());
        synchronized (this) {
            proposals.add(proposal);
        }
        if (answering) {
            apply(proposal);
        }
    }
}
