package io.nexus.cluster.raft.routing;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.peer.v1.ForwardFrame;
import io.nexus.cluster.peer.v1.ForwardReply;
import io.nexus.cluster.peer.v1.ForwardServiceGrpc;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.batch.PauseGuard;
import io.nexus.cluster.raft.batch.SegmentBatchers;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import java.util.concurrent.Executor;

/**
 * Receives the commands that other nodes forward to this node as the leader, and offers them to the local batchers. It
 * never forwards a command again; the sender decides how to handle a refusal. Runs on the gRPC event loop and never
 * blocks it.
 */
public final class ForwardEndpoint extends ForwardServiceGrpc.ForwardServiceImplBase {
    /** The endpoint stops reading from a stream while this many of its commands await a response. */
    private static final int MAX_IN_FLIGHT_PER_STREAM = 8_192;

    private final String clusterId;
    private final SegmentBatchers batchers;
    private final LeaderCommandRouter router;
    private final Executor worker;
    private final ConsensusMetrics metrics;
    private final PauseGuard pauseGuard;

    /**
     * @param router decides which commands may enter a log
     * @param worker writes the responses; must run one task at a time
     */
    public ForwardEndpoint(
            String clusterId,
            SegmentBatchers batchers,
            LeaderCommandRouter router,
            Executor worker,
            PauseGuard pauseGuard,
            ConsensusMetrics metrics) {
        this.clusterId = clusterId;
        this.batchers = batchers;
        this.router = router;
        this.worker = worker;
        this.pauseGuard = pauseGuard;
        this.metrics = metrics;
    }

    @Override
    public StreamObserver<ForwardFrame> forward(StreamObserver<ForwardReply> replies) {
        ForwardReplyWriter out = new ForwardReplyWriter(
                (ServerCallStreamObserver<ForwardReply>) replies, worker, MAX_IN_FLIGHT_PER_STREAM);
        return new FrameReader(out);
    }

    /** Reads the stream of one sender. Only its first frame carries the cluster id. */
    private final class FrameReader implements StreamObserver<ForwardFrame> {
        private final ForwardReplyWriter replies;
        private boolean clusterVerified;

        FrameReader(ForwardReplyWriter replies) {
            this.replies = replies;
        }

        @Override
        public void onNext(ForwardFrame frame) {
            if (!clusterVerified && !frame.getClusterId().equals(clusterId)) {
                replies.close(Status.FAILED_PRECONDITION.withDescription(
                        "This node belongs to cluster " + clusterId + ", not to " + frame.getClusterId()));
                return;
            }
            clusterVerified = true;
            metrics.served(frame.getCommandsCount());
            replies.expect(frame.getCommandsCount());
            long now = System.nanoTime();
            if (pauseGuard.refuses(now)) {
                frame.getCommandsList()
                        .forEach(command -> ForwardedAttempt.refuse(command, SubmitFailure.NOT_READY, replies));
            } else {
                frame.getCommandsList()
                        .forEach(command -> ForwardedAttempt.offer(command, now, batchers, router, replies));
            }
            replies.requestMore();
        }

        @Override
        public void onError(Throwable failure) {
            replies.abort();
        }

        @Override
        public void onCompleted() {
            replies.close(Status.OK);
        }
    }
}
