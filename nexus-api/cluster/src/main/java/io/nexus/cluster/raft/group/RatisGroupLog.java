package io.nexus.cluster.raft.group;

import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.RaftGroupLog;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.ratis.BatchMessage;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes batches to a Raft group in this JVM. It calls the division directly, because the method of the Ratis server
 * would wait on another thread pool for each entry. If a failed batch may be in the log, its outcome is reported as
 * unknown, whatever the exception says.
 */
public final class RatisGroupLog implements RaftGroupLog {
    private static final Logger LOG = LoggerFactory.getLogger(RatisGroupLog.class);

    private final HostedGroup group;
    private final RatisRequestIds ids;
    /** Stays true when an empty segment gets its first pool, because that pool has no leases from an earlier level. */
    private volatile boolean hadCurrentRules;

    public RatisGroupLog(HostedGroup group, RatisRequestIds ids) {
        this.group = group;
        this.ids = ids;
    }

    @Override
    public LeaderStatus leaderStatus() {
        return group.leaderStatus();
    }

    @Override
    public @Nullable String leader() {
        return group.leader();
    }

    @Override
    public boolean mayHaveOutdatedRules() {
        if (!hadCurrentRules && !group.machine().mayHaveOutdatedRules()) {
            hadCurrentRules = true;
        }
        return !hadCurrentRules;
    }

    @Override
    public void propose(Batch batch, ProposalCallback callback) {
        BatchMessage message;
        CompletableFuture<RaftClientReply> reply;
        try {
            message = new BatchMessage(batch, BatchCodec.encode(batch));
        } catch (RuntimeException e) {
            LOG.atError().addKeyValue("segment", group.segment()).setCause(e).log("Failed to encode a batch");
            callback.refused(SubmitRefusal.of(SubmitFailure.CLOSED));
            return;
        }
        try {
            reply = division().submitClientRequestAsync(request(message));
        } catch (IOException | RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        var unused = reply.whenComplete((response, failure) -> deliverResult(message, response, failure, callback));
    }

    private RaftClientAsynchronousProtocol division() {
        return (RaftClientAsynchronousProtocol) group.division();
    }

    private RaftClientRequest request(BatchMessage message) {
        return RaftClientRequest.newBuilder()
                .setClientId(ids.client())
                .setServerId(group.division().getId())
                .setGroupId(group.division().getMemberId().getGroupId())
                .setCallId(ids.next())
                .setMessage(message)
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }

    private void deliverResult(
            BatchMessage message,
            @Nullable RaftClientReply reply,
            @Nullable Throwable failure,
            ProposalCallback callback) {
        BatchMessage.Result result = message.result();
        if (reply != null && reply.isSuccess() && result != null) {
            callback.applied(result);
            return;
        }
        if (message.perhapsInLog()) {
            callback.refused(SubmitRefusal.of(SubmitFailure.UNKNOWN));
            return;
        }
        callback.refused(toRefusal(reply != null ? reply.getException() : unwrapped(failure)));
    }

    /** Maps the failure of a batch that is certainly not in the log. */
    private SubmitRefusal toRefusal(@Nullable Throwable failure) {
        if (failure instanceof NotLeaderException notLeader) {
            String hint = notLeader.getSuggestedLeader() == null
                    ? null
                    : notLeader.getSuggestedLeader().getId().toString();
            return SubmitRefusal.of(SubmitFailure.NOT_LEADER, hint);
        }
        if (failure instanceof LeaderNotReadyException || failure instanceof LeaderSteppingDownException) {
            return SubmitRefusal.of(SubmitFailure.NOT_READY);
        }
        if (failure instanceof ResourceUnavailableException) {
            return SubmitRefusal.overloaded(100);
        }
        if (failure instanceof StateMachineException) {
            LOG.atWarn()
                    .addKeyValue("segment", group.segment())
                    .setCause(failure)
                    .log("The state machine refused a batch");
            return SubmitRefusal.of(SubmitFailure.NOT_READY);
        }
        return SubmitRefusal.of(SubmitFailure.CLOSED);
    }

    private static @Nullable Throwable unwrapped(@Nullable Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
