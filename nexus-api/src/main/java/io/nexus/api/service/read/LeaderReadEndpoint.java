package io.nexus.api.service.read;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.nexus.api.cluster.LeadershipCheck;
import io.nexus.api.peer.v1.OwnerAnswer;
import io.nexus.api.peer.v1.OwnerLookupsReply;
import io.nexus.api.peer.v1.OwnerLookupsRequest;
import io.nexus.api.peer.v1.OwnerQuestion;
import io.nexus.api.peer.v1.OwnerReadServiceGrpc;
import io.nexus.api.peer.v1.OwnerReply;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.statemachine.codec.AllocationCodec;
import io.nexus.statemachine.storage.NodeStore;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves other nodes' reads of the segments that this node leads, through {@link LinearizableReader}. For any other
 * segment it returns an unconfirmed result with a leader hint. Never blocks the event loop.
 */
public final class LeaderReadEndpoint extends OwnerReadServiceGrpc.OwnerReadServiceImplBase {
    private final LinearizableReader reader;
    private final RaftGroupView groups;
    private final Supplier<String> clusterId;

    /**
     * Creates the endpoint.
     *
     * @param clusterId requests that carry another cluster id are rejected
     * @param executor may block on disk
     */
    public LeaderReadEndpoint(
            NodeStore store,
            PoolDirectory directory,
            RaftGroupView groups,
            LeadershipCheck proof,
            Supplier<String> clusterId,
            Executor executor) {
        this.reader = new LinearizableReader(new StoreReader(store, directory), groups, proof, executor);
        this.groups = groups;
        this.clusterId = clusterId;
    }

    @Override
    public void ownerLookups(OwnerLookupsRequest request, StreamObserver<OwnerLookupsReply> responses) {
        if (!clusterId.get().equals(request.getClusterId())) {
            fail(responses, Status.FAILED_PRECONDITION.withDescription("This node belongs to another cluster."));
            return;
        }
        List<OwnerReply.Builder> replies = new ArrayList<>(request.getQuestionsCount());
        List<LinearizableReader.Asked> possible = new ArrayList<>(request.getQuestionsCount());
        List<OwnerReply.Builder> answered = new ArrayList<>(request.getQuestionsCount());
        for (OwnerQuestion question : request.getQuestionsList()) {
            OwnerReply.Builder reply = OwnerReply.newBuilder();
            replies.add(reply);
            try {
                possible.add(new LinearizableReader.Asked(
                        LeaderReadMapper.inquiry(question), new TreeSet<>(question.getSegmentsList())));
                answered.add(reply);
            } catch (IllegalArgumentException e) {
                reply.setRefusal(String.valueOf(e.getMessage()));
            }
        }
        CompletableFuture<?> unused = reader.readAll(possible).whenComplete((words, failure) -> {
            if (words == null) {
                fail(responses, Status.UNAVAILABLE.withDescription(String.valueOf(failure)));
                return;
            }
            for (int i = 0; i < words.size(); i++) {
                OwnerReply.Builder reply = answered.get(i);
                words.get(i).forEach(word -> reply.addAnswers(answer(word)));
            }
            OwnerLookupsReply.Builder all = OwnerLookupsReply.newBuilder();
            replies.forEach(all::addReplies);
            responses.onNext(all.build());
            responses.onCompleted();
        });
    }

    private OwnerAnswer answer(LinearizableReader.Word word) {
        OwnerAnswer.Builder answer = OwnerAnswer.newBuilder()
                .setSegment(word.segment())
                .setConfirmed(word.confirmed())
                .setIncarnation(word.incarnation())
                .setSeq(word.seq())
                .setPoolOpen(word.poolOpen())
                .setCoverage(LeaderReadMapper.coverage(word.coverage()));
        word.allocations()
                .forEach(allocation ->
                        answer.addAllocations(UnsafeByteOperations.unsafeWrap(AllocationCodec.encode(allocation))));
        @Nullable String owner = groups.leader(word.segment());
        return (owner == null ? answer : answer.setLeaderHint(owner)).build();
    }

    private static void fail(StreamObserver<OwnerLookupsReply> responses, Status status) {
        responses.onError(status.asRuntimeException());
    }
}
