package io.nexus.cluster.raft.workaround;

import io.nexus.cluster.common.concurrent.Threads;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Context.CancellableContext;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/**
 * Limits a forced election, one that skips the pre-vote, to a single round.
 *
 * <p>Ratis forces an election for a leadership transfer, and {@code FastFailover} uses the same request. If too few
 * peers respond, Ratis 3.3.0 repeats the election in one higher term after another, still without a pre-vote, and each
 * new term deposes a leader that the other replicas can reach. This class gives such vote requests a deadline just
 * below the election timeout. Ratis counts a failed request as a rejection, so the candidate becomes a follower again
 * and its next election starts with a pre-vote.
 *
 * <p>The class is a proxy between Ratis and its gRPC transport, and is thread-safe. It is also the hook for
 * {@link ElectionGuard}, {@link ConnectBackoff} and {@link RatisTransportCloser}. The limit can be removed when
 * {@code SuccessionIntegrationTest.heirWhomNobodyAnswers_standsOnce} passes without it.
 */
public final class ForcedElectionLimiter implements InvocationHandler {
    /** The deadline of a forced vote request, as a fraction of the minimum election timeout. */
    private static final double DEADLINE_FRACTION = 0.9;

    private final GrpcServices transport;
    private final ElectionGuard guard;
    private final long voteTimeoutNanos;
    private final long maxRoundNanos;
    /** The last pre-vote that this node sent, by Raft group id. */
    private final Map<ByteString, PreVote> lastPreVotes = new ConcurrentHashMap<>();

    private final ScheduledThreadPoolExecutor deadlineTimer =
            Threads.daemons("raft-vote-deadlines").scheduler();

    private record PreVote(long term, long sentNanos) {}

    /**
     * @param maxRoundNanos the longest time that Ratis waits for votes
     */
    private ForcedElectionLimiter(
            GrpcServices transport, ElectionGuard guard, long voteTimeoutNanos, long maxRoundNanos) {
        this.guard = guard;
        this.transport = transport;
        this.voteTimeoutNanos = voteTimeoutNanos;
        this.maxRoundNanos = maxRoundNanos;
        deadlineTimer.setRemoveOnCancelPolicy(true);
    }

    public static GrpcServices wrap(GrpcServices transport, RaftProperties properties, ElectionGuard guard) {
        long timeoutMin = RaftServerConfigKeys.Rpc.timeoutMin(properties).toLong(TimeUnit.NANOSECONDS);
        long timeoutMax = RaftServerConfigKeys.Rpc.timeoutMax(properties).toLong(TimeUnit.NANOSECONDS);
        return (GrpcServices) Proxy.newProxyInstance(
                ForcedElectionLimiter.class.getClassLoader(),
                new Class<?>[] {GrpcServices.class},
                new ForcedElectionLimiter(transport, guard, (long) (timeoutMin * DEADLINE_FRACTION), timeoutMax));
    }

    /** Returns the Ratis transport behind the proxy, for code that needs its concrete class. */
    public static GrpcServicesImpl unwrap(RaftServerRpc proxy) {
        return (GrpcServicesImpl) ((ForcedElectionLimiter) Proxy.getInvocationHandler(proxy)).transport;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        if (arguments != null && arguments[0] instanceof RequestVoteRequestProto request) {
            return guardedVote(request);
        }
        if (method.getName().equals("close")) {
            deadlineTimer.shutdownNow();
            RatisTransportCloser.close(transport);
            return null;
        }
        try {
            return method.invoke(transport, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** A pre-vote is sent despite an objection, because it exchanges the last entries. A granted vote then does not count. */
    private RequestVoteReplyProto guardedVote(RequestVoteRequestProto request) throws Exception {
        if (guard.mustNotLead()) {
            throw new IOException("The disk is stalled");
        }
        String objection = guard.objection(request);
        if (objection != null && !request.getPreVote()) {
            throw new IOException(objection);
        }
        RequestVoteReplyProto reply = voteOrReconnect(request);
        guard.recordReply(request, reply);
        if (objection != null && reply.getServerReply().getSuccess()) {
            throw new IOException(objection);
        }
        return reply;
    }

    private RequestVoteReplyProto voteOrReconnect(RequestVoteRequestProto request) throws Exception {
        try {
            return vote(request);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNAVAILABLE) {
                RaftPeerId peer = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
                ConnectBackoff.reset((GrpcServicesImpl) transport, peer);
            }
            throw e;
        }
    }

    private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws Exception {
        ByteString group = request.getServerRequest().getRaftGroupId().getId();
        if (request.getPreVote()) {
            lastPreVotes.put(group, new PreVote(request.getCandidateTerm(), System.nanoTime()));
            return transport.requestVote(request);
        }
        PreVote preVote = lastPreVotes.get(group);
        boolean followsPreVote = preVote != null
                && preVote.term == request.getCandidateTerm() - 1
                && System.nanoTime() - preVote.sentNanos <= maxRoundNanos;
        return followsPreVote ? transport.requestVote(request) : callWithDeadline(() -> transport.requestVote(request));
    }

    private RequestVoteReplyProto callWithDeadline(Callable<RequestVoteReplyProto> call) throws Exception {
        CancellableContext context =
                Context.current().withDeadlineAfter(voteTimeoutNanos, TimeUnit.NANOSECONDS, deadlineTimer);
        try {
            return context.call(call);
        } finally {
            context.cancel(null);
        }
    }
}
