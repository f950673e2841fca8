package io.nexus.server.service.read;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.peer.v1.OwnerAnswer;
import io.nexus.cluster.peer.v1.OwnerLookupsReply;
import io.nexus.cluster.peer.v1.OwnerLookupsRequest;
import io.nexus.cluster.peer.v1.OwnerQuestion;
import io.nexus.cluster.peer.v1.OwnerReadServiceGrpc;
import io.nexus.cluster.peer.v1.OwnerReply;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.statemachine.codec.AllocationCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves other nodes' reads of the segments that this node leads, through {@link LinearizableReader}. For any other
 * segment it returns an unconfirmed result with a leader hint. Never blocks the event loop.
 */
public final class LeaderReadEndpoint extends OwnerReadServiceGrpc.OwnerReadServiceImplBase {
    private final LinearizableReader reader;
    private final RaftGroupView raftGroups;
    private final ClusterView cluster;
    private final Runnable onRead;

    /**
     * Creates the endpoint.
     *
     * @param onRead called for each request, whose sender may go on to wait for its own replica
     * @param executor may block on disk
     */
    public LeaderReadEndpoint(ReadSources sources, Runnable onRead, LookupThreads executor) {
        this.reader = new LinearizableReader(sources, executor);
        this.raftGroups = sources.raftGroups();
        this.cluster = sources.cluster();
        this.onRead = onRead;
    }

    @Override
    public void ownerLookups(OwnerLookupsRequest request, StreamObserver<OwnerLookupsReply> responses) {
        if (!cluster.plan().clusterId().equals(request.getClusterId())) {
            fail(responses, Status.FAILED_PRECONDITION.withDescription("This node belongs to another cluster."));
            return;
        }
        onRead.run();
        List<OwnerReply.Builder> replies = new ArrayList<>(request.getQuestionsCount());
        List<LinearizableReader.Request> validReads = new ArrayList<>(request.getQuestionsCount());
        List<OwnerReply.Builder> validReplies = new ArrayList<>(request.getQuestionsCount());
        for (OwnerQuestion question : request.getQuestionsList()) {
            OwnerReply.Builder reply = OwnerReply.newBuilder();
            replies.add(reply);
            try {
                validReads.add(new LinearizableReader.Request(
                        LeaderReadMapper.toQuery(question), new TreeSet<>(question.getSegmentsList())));
                validReplies.add(reply);
            } catch (IllegalArgumentException e) {
                reply.setRefusal(String.valueOf(e.getMessage()));
            }
        }
        CompletableFuture<?> unused = reader.readAll(validReads, request.getSenderTerms())
                .whenComplete((results, failure) -> {
                    if (results == null) {
                        fail(responses, Status.UNAVAILABLE.withDescription(String.valueOf(failure)));
                        return;
                    }
                    for (int i = 0; i < results.size(); i++) {
                        OwnerReply.Builder reply = validReplies.get(i);
                        results.get(i).forEach(result -> reply.addAnswers(toMessage(result)));
                    }
                    OwnerLookupsReply.Builder all = OwnerLookupsReply.newBuilder();
                    replies.forEach(all::addReplies);
                    responses.onNext(all.build());
                    responses.onCompleted();
                });
    }

    private OwnerAnswer toMessage(LinearizableReader.LeaderResult result) {
        OwnerAnswer.Builder answer = OwnerAnswer.newBuilder()
                .setSegment(result.segment())
                .setConfirmed(result.confirmed())
                .setIncarnation(result.incarnation())
                .setSeq(result.seq())
                .setPoolOpen(result.poolOpen())
                .setCoverage(LeaderReadMapper.coverage(result.coverage()));
        result.allocations()
                .forEach(allocation ->
                        answer.addAllocations(UnsafeByteOperations.unsafeWrap(AllocationCodec.encode(allocation))));
        @Nullable String leader = raftGroups.leader(result.segment());
        return (leader == null ? answer : answer.setLeaderHint(leader)).build();
    }

    private static void fail(StreamObserver<OwnerLookupsReply> responses, Status status) {
        responses.onError(status.asRuntimeException());
    }
}
