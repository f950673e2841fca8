package io.nexus.cluster.raft.workaround;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Rejects Raft messages that are addressed to another node id. Ratis 3.3.0 checks the group id of a message but not its
 * recipient. A node that lost its disk returns at the same address with a new id. Without this check it would respond
 * as its former self, although it has lost that replica's votes and entries. The check also rejects the vote
 * requests that {@link ElectionGuard} objects to, and passes AppendEntries requests to that guard.
 *
 * <p>{@code WipedMemberTest} in the {@code ratislab} tests
 * shows how Ratis treats a node that lost its disk.
 */
public final class RecipientCheck implements ServerInterceptor {
    private final ByteString self;
    private final ElectionGuard electionGuard;

    public RecipientCheck(String nodeId, ElectionGuard electionGuard) {
        this.electionGuard = electionGuard;
        this.self = ByteString.copyFromUtf8(nodeId);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new CheckingListener<>(call, next.startCall(call, headers));
    }

    private final class CheckingListener<Q, A> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, A> call;
        private boolean refused;

        CheckingListener(ServerCall<Q, A> call, ServerCall.Listener<Q> next) {
            super(next);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (refused) {
                return;
            }
            Status refusal = refusal(message);
            if (refusal == null) {
                if (message instanceof AppendEntriesRequestProto append) {
                    electionGuard.recordAppend(append);
                }
                super.onMessage(message);
                return;
            }
            refused = true;
            call.close(refusal, new Metadata());
            super.onCancel();
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            if (!refused) {
                super.onCancel();
            }
        }
    }

    private @Nullable Status refusal(Object message) {
        RaftRpcRequestProto request = header(message);
        if (request != null && !request.getReplyId().equals(self)) {
            return Status.UNAVAILABLE.withDescription(
                    "The message is addressed to a node id that is no longer at this address");
        }
        String objection = message instanceof RequestVoteRequestProto vote ? electionGuard.objection(vote) : null;
        return objection == null ? null : Status.FAILED_PRECONDITION.withDescription(objection);
    }

    /** Returns the header that names the sender and recipient, or null if the message is not a Raft request. */
    public static @Nullable RaftRpcRequestProto header(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return append.getServerRequest();
        }
        if (message instanceof RequestVoteRequestProto vote) {
            return vote.getServerRequest();
        }
        if (message instanceof InstallSnapshotRequestProto snapshot) {
            return snapshot.getServerRequest();
        }
        if (message instanceof StartLeaderElectionRequestProto election) {
            return election.getServerRequest();
        }
        if (message instanceof ReadIndexRequestProto read) {
            return read.getServerRequest();
        }
        return null;
    }
}
