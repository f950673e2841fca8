package io.nexus.cluster.raft.routing;

import com.google.protobuf.UnsafeByteOperations;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.peer.v1.ForwardedCommand;
import io.nexus.cluster.peer.v1.ForwardedOutcome;
import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.batch.CommandAttempt;
import io.nexus.cluster.raft.batch.SegmentBatcher;
import io.nexus.cluster.raft.batch.SegmentBatchers;
import io.nexus.crdt.Token;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.model.Reason;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Offers a forwarded command to the local batcher, and writes its result to the sender's stream. */
final class ForwardedAttempt implements CommandAttempt.Callback {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardedAttempt.class);

    private final long id;
    private final long deferralNanos;
    private final Author author;
    private final Author.Check check;
    private final ForwardReplyWriter replies;

    private ForwardedAttempt(ForwardedCommand command, Author.Check check, ForwardReplyWriter replies) {
        this.id = command.getId();
        this.deferralNanos = TimeUnit.MILLISECONDS.toNanos(command.getDeferMs());
        this.author = new Author(command.getCredentialId(), command.getAdministrative());
        this.check = check;
        this.replies = replies;
    }

    /** Responds that the command was not accepted. */
    static void refuse(ForwardedCommand command, SubmitFailure failure, ForwardReplyWriter replies) {
        new ForwardedAttempt(command, (author, segment) -> failure, replies).refuse(SubmitRefusal.of(failure));
    }

    static void offer(
            ForwardedCommand command,
            long nowNanos,
            SegmentBatchers batchers,
            LeaderCommandRouter router,
            ForwardReplyWriter replies) {
        ForwardedAttempt callback = new ForwardedAttempt(command, router::authorFailure, replies);
        SegmentBatcher batcher = batchers.get(command.getSegment());
        if (batcher == null) {
            callback.refuse(SubmitRefusal.of(SubmitFailure.CLOSED));
            return;
        }
        CommandAttempt attempt;
        try {
            byte[] encoded = command.getCommand().toByteArray();
            Envelope envelope = new Envelope(command.getCommandId(), CommandCodec.decode(ByteBuffer.wrap(encoded)));
            long deadline = nowNanos + TimeUnit.MILLISECONDS.toNanos(command.getBudgetMs());
            attempt = new CommandAttempt(command.getSegment(), envelope, encoded, deadline, callback);
        } catch (RuntimeException malformed) {
            LOG.atError()
                    .addKeyValue("segment", command.getSegment())
                    .setCause(malformed)
                    .log("Failed to decode a forwarded command");
            callback.refuse(SubmitRefusal.of(SubmitFailure.CLOSED));
            return;
        }
        Problem inadmissible = router.admissionProblem(attempt.envelope().command(), attempt.encoded().length);
        if (inadmissible != null) {
            // Until an upgrade is finalized, this happens to every write that an older node forwards.
            (inadmissible.reason() == Reason.UPGRADE_NOT_FINALIZED ? LOG.atDebug() : LOG.atWarn())
                    .addKeyValue("segment", command.getSegment())
                    .addKeyValue("reason", inadmissible.reason())
                    .log("Refused a forwarded command");
            // The sender retries, which succeeds if it only learned of a new feature level before this node.
            callback.refuse(SubmitRefusal.of(SubmitFailure.NOT_READY));
            return;
        }
        batcher.offer(attempt);
    }

    @Override
    public void applied(CommandAttempt attempt, CommandResult result) {
        Token token = result.token();
        replies.respond(ForwardedOutcome.newBuilder()
                .setId(id)
                .setOutcome(UnsafeByteOperations.unsafeWrap(OutcomeCodec.encode(result.outcome())))
                .setIncarnation(token.incarnation())
                .setSeq(token.seq())
                .build());
    }

    @Override
    public void refused(CommandAttempt attempt, SubmitRefusal refusal) {
        refuse(refusal);
    }

    @Override
    public @Nullable SubmitFailure authorFailure(int segment) {
        return check.failure(author, segment);
    }

    @Override
    public long deferralNanos() {
        return deferralNanos;
    }

    private void refuse(SubmitRefusal refusal) {
        ForwardedOutcome.Builder outcome = ForwardedOutcome.newBuilder()
                .setId(id)
                .setFailure(refusal.failure().name())
                .setRetryAfterMs(refusal.retryAfterMillis());
        if (refusal.leaderHint() != null) {
            outcome.setLeaderHint(refusal.leaderHint());
        }
        replies.respond(outcome.build());
    }
}
