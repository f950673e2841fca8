package io.nexus.api.service.read;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.nexus.api.peer.Peers;
import io.nexus.api.peer.v1.OwnerLookupsReply;
import io.nexus.api.peer.v1.OwnerLookupsRequest;
import io.nexus.api.peer.v1.OwnerQuestion;
import io.nexus.api.peer.v1.OwnerReadServiceGrpc;
import io.nexus.api.peer.v1.OwnerReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches the reads that this node sends to leaders on other nodes.
 *
 * <p>There is one queue for each node and set of segments, so a slow leadership confirmation delays no other segments.
 * Position-only reads have a queue of their own, because many lookups wait for each of them. A queue sends a read at
 * once unless {@value #CALLS_MAX} calls are in flight; the reads that accumulate meanwhile share the next call.
 *
 * <p>Thread-safe; never blocks. Futures complete on gRPC threads or on the executor.
 */
final class LeaderReadBatcher {
    private static final int CALLS_MAX = 4;
    /** The leader runs the reads of one call in sequence and returns all results in one message. */
    private static final int QUESTIONS_MAX = 64;

    /** The capacity of each queue. */
    private static final int WAITING_MAX = 8_192;

    /** A retry would fail with the same status. */
    private static final Set<Status.Code> FINAL =
            EnumSet.of(Status.Code.FAILED_PRECONDITION, Status.Code.INVALID_ARGUMENT);

    private final Peers peers;
    private final Supplier<String> clusterId;
    private final Executor executor;
    private final Map<Addressee, Line> lines = new ConcurrentHashMap<>();

    /**
     * @param executor runs the continuations of reads that time out
     */
    LeaderReadBatcher(Peers peers, Supplier<String> clusterId, Executor executor) {
        this.peers = peers;
        this.clusterId = clusterId;
        this.executor = executor;
    }

    /**
     * The outcome of one read.
     *
     * @param reply null if the read failed
     * @param why the cause of the failure, as a clause for an error message
     * @param isFinal whether a retry would fail in the same way
     */
    record Heard(@Nullable OwnerReply reply, String why, boolean isFinal) {
        private static Heard nothing(String why) {
            return new Heard(null, why, false);
        }
    }

    /** Sends or queues a read. The future never fails: it completes with a failure result after the timeout. */
    CompletableFuture<Heard> ask(String node, OwnerQuestion question, long nanos) {
        Waiting asked = new Waiting(question, System.nanoTime() + nanos, new CompletableFuture<>());
        boolean isOfPosition =
                question.getSubscriber().isEmpty() && question.getAddress().isEmpty();
        Addressee addressee = new Addressee(node, question.getSegmentsList(), isOfPosition);
        lines.compute(addressee, (key, line) -> (line == null ? new Line() : line).with(asked));
        call(addressee);
        Heard late = Heard.nothing("node " + node + " did not answer in time");
        return asked.heard
                .completeOnTimeout(late, nanos, TimeUnit.NANOSECONDS)
                .thenCompose(heard -> heard == late // leave the timer thread that the whole JVM shares
                        ? CompletableFuture.supplyAsync(() -> late, executor)
                        : CompletableFuture.completedFuture(heard));
    }

    private record Addressee(String node, List<Integer> segments, boolean isOfPosition) {}

    private record Waiting(OwnerQuestion question, long untilNanos, CompletableFuture<Heard> heard) {}

    /** The reads for one destination. Modified only inside the map's compute methods, which serialise access. */
    private static final class Line {
        private final Queue<Waiting> waiting = new ArrayDeque<>();
        private int calls;

        private Line with(Waiting question) {
            if (waiting.size() < WAITING_MAX) {
                waiting.add(question);
            } else {
                question.heard.complete(Heard.nothing("too many reads are waiting for the leader"));
            }
            return this;
        }

        /** Moves the next batch into the list if a call may start. Drops reads that have already timed out. */
        private void next(List<Waiting> leaving) {
            while (calls < CALLS_MAX && leaving.size() < QUESTIONS_MAX && !waiting.isEmpty()) {
                Waiting question = waiting.remove();
                if (!question.heard.isDone()) {
                    leaving.add(question);
                }
            }
            calls += leaving.isEmpty() ? 0 : 1;
        }

        private boolean isIdle() {
            return calls == 0 && waiting.isEmpty();
        }
    }

    private void call(Addressee addressee) {
        List<Waiting> questions = new ArrayList<>();
        lines.computeIfPresent(addressee, (key, line) -> {
            line.next(questions);
            return line.isIdle() ? null : line;
        });
        if (questions.isEmpty()) {
            return;
        }
        Answers answers = new Answers(addressee, questions);
        Channel channel = peers.live(addressee.node);
        if (channel == null) {
            answers.ended(Heard.nothing("node " + addressee.node + " left the cluster"));
            return;
        }
        OwnerLookupsRequest.Builder request = OwnerLookupsRequest.newBuilder().setClusterId(clusterId.get());
        long now = System.nanoTime();
        long nanos = 1;
        for (Waiting question : questions) {
            request.addQuestions(question.question);
            nanos = Math.max(nanos, question.untilNanos - now);
        }
        OwnerReadServiceGrpc.newStub(channel)
                .withDeadlineAfter(nanos, TimeUnit.NANOSECONDS)
                .ownerLookups(request.build(), answers);
    }

    private final class Answers implements StreamObserver<OwnerLookupsReply> {
        private final Addressee addressee;
        private final List<Waiting> questions;
        private List<OwnerReply> replies = List.of();

        private Answers(Addressee addressee, List<Waiting> questions) {
            this.addressee = addressee;
            this.questions = questions;
        }

        @Override
        public void onNext(OwnerLookupsReply message) {
            replies = message.getRepliesList();
        }

        @Override
        public void onError(Throwable cause) {
            Status.Code code = Status.fromThrowable(cause).getCode();
            String why = "node " + addressee.node + " did not answer (" + code + ")";
            ended(new Heard(null, why, FINAL.contains(code)));
        }

        @Override
        public void onCompleted() {
            ended(Heard.nothing("node " + addressee.node + " did not answer"));
        }

        /** Starts the next call and completes the reads of this one; a read without a reply gets {@code failure}. */
        private void ended(Heard otherwise) {
            lines.computeIfPresent(addressee, (key, line) -> {
                line.calls--;
                return line;
            });
            call(addressee); // first, because the continuations below run on this thread
            for (int i = 0; i < questions.size(); i++) {
                questions.get(i).heard.complete(i < replies.size() ? heard(replies.get(i)) : otherwise);
            }
        }

        private Heard heard(OwnerReply reply) {
            String refusal = reply.getRefusal();
            return refusal.isEmpty()
                    ? new Heard(reply, "", false)
                    : new Heard(null, "node " + addressee.node + " rejected the read: " + refusal, true);
        }
    }
}
