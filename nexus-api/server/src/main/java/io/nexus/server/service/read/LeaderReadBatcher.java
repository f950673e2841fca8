package io.nexus.server.service.read;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.OwnerLookupsReply;
import io.nexus.cluster.peer.v1.OwnerLookupsRequest;
import io.nexus.cluster.peer.v1.OwnerQuestion;
import io.nexus.cluster.peer.v1.OwnerReadServiceGrpc;
import io.nexus.cluster.peer.v1.OwnerReply;
import io.nexus.cluster.peer.v1.TermReport;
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
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches the reads that this node sends to leaders on other nodes.
 *
 * <p>There is one queue for each node and set of segments, so a slow leadership confirmation delays no other segments.
 * Position-only reads have a queue of their own, because many lookups wait for each of them. A queue sends a read at
 * once unless {@value #CALLS_IN_FLIGHT_MAX} calls are in flight; the reads that accumulate meanwhile share the next call.
 *
 * <p>Thread-safe; never blocks. Futures complete on gRPC threads or on the executor.
 */
final class LeaderReadBatcher {
    private static final int CALLS_IN_FLIGHT_MAX = 4;
    /** The leader runs the reads of one call in sequence and returns all results in one message. */
    private static final int READS_PER_CALL_MAX = 64;

    /** The capacity of each queue. */
    private static final int QUEUED_READS_MAX = 8_192;

    /** A retry would fail with the same status. */
    private static final Set<Status.Code> PERMANENT_FAILURES =
            EnumSet.of(Status.Code.FAILED_PRECONDITION, Status.Code.INVALID_ARGUMENT);

    private final Peers peers;
    private final Supplier<String> clusterId;
    private final Function<List<Integer>, TermReport> termReport;
    private final Executor executor;
    private final Map<Destination, ReadQueue> queues = new ConcurrentHashMap<>();

    /**
     * @param termReport returns this node's current terms in the given segments
     * @param executor runs the continuations of reads that time out
     */
    LeaderReadBatcher(
            Peers peers,
            Supplier<String> clusterId,
            Function<List<Integer>, TermReport> termReport,
            Executor executor) {
        this.peers = peers;
        this.clusterId = clusterId;
        this.termReport = termReport;
        this.executor = executor;
    }

    /**
     * The outcome of one read.
     *
     * @param reply null if the read failed
     * @param failure the cause of the failure, as a clause for an error message
     * @param isPermanent whether a retry would fail in the same way
     */
    record Result(@Nullable OwnerReply reply, String failure, boolean isPermanent) {
        private static Result retryable(String failure) {
            return new Result(null, failure, false);
        }
    }

    /** Sends or queues a read. The future never fails: it completes with a failure result after the timeout. */
    @SuppressWarnings("ReferenceEquality") // The result of a timeout is a sentinel.
    CompletableFuture<Result> send(String node, OwnerQuestion question, long timeoutNanos) {
        PendingRead read = new PendingRead(question, System.nanoTime() + timeoutNanos, new CompletableFuture<>());
        boolean isPositionOnly =
                question.getSubscriber().isEmpty() && question.getAddress().isEmpty();
        Destination destination = new Destination(node, question.getSegmentsList(), isPositionOnly);
        queues.compute(destination, (key, queue) -> (queue == null ? new ReadQueue() : queue).add(read));
        startCall(destination);
        Result timedOut = Result.retryable("node " + node + " did not answer in time");
        return read.result
                .completeOnTimeout(timedOut, timeoutNanos, TimeUnit.NANOSECONDS)
                .thenCompose(result -> result == timedOut // leave the timer thread that the whole JVM shares
                        ? CompletableFuture.supplyAsync(() -> timedOut, executor)
                        : CompletableFuture.completedFuture(result));
    }

    private record Destination(String node, List<Integer> segments, boolean isPositionOnly) {}

    private record PendingRead(OwnerQuestion question, long deadlineNanos, CompletableFuture<Result> result) {}

    /** The reads for one destination. Modified only inside the map's compute methods, which serialise access. */
    private static final class ReadQueue {
        private final Queue<PendingRead> waiting = new ArrayDeque<>();
        private int callsInFlight;

        private ReadQueue add(PendingRead read) {
            if (waiting.size() < QUEUED_READS_MAX) {
                waiting.add(read);
            } else {
                read.result.complete(Result.retryable("too many reads are waiting for the leader"));
            }
            return this;
        }

        /** Moves the next batch into the list if a call may start. Drops reads that have already timed out. */
        private void takeBatch(List<PendingRead> batch) {
            while (callsInFlight < CALLS_IN_FLIGHT_MAX && batch.size() < READS_PER_CALL_MAX && !waiting.isEmpty()) {
                PendingRead read = waiting.remove();
                if (!read.result.isDone()) {
                    batch.add(read);
                }
            }
            callsInFlight += batch.isEmpty() ? 0 : 1;
        }

        private boolean isIdle() {
            return callsInFlight == 0 && waiting.isEmpty();
        }
    }

    private void startCall(Destination destination) {
        List<PendingRead> batch = new ArrayList<>();
        queues.computeIfPresent(destination, (key, queue) -> {
            queue.takeBatch(batch);
            return queue.isIdle() ? null : queue;
        });
        if (batch.isEmpty()) {
            return;
        }
        ResponseObserver observer = new ResponseObserver(destination, batch);
        Channel channel = peers.live(destination.node);
        if (channel == null) {
            observer.finish(Result.retryable("node " + destination.node + " left the cluster"));
            return;
        }
        // The terms are read after the batch was taken, because they prove nothing for a read that begins later.
        OwnerLookupsRequest.Builder request = OwnerLookupsRequest.newBuilder()
                .setClusterId(clusterId.get())
                .setSenderTerms(termReport.apply(destination.segments));
        long now = System.nanoTime();
        long timeoutNanos = 1;
        for (PendingRead read : batch) {
            request.addQuestions(read.question);
            timeoutNanos = Math.max(timeoutNanos, read.deadlineNanos - now);
        }
        OwnerReadServiceGrpc.newStub(channel)
                .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                .ownerLookups(request.build(), observer);
    }

    private final class ResponseObserver implements StreamObserver<OwnerLookupsReply> {
        private final Destination destination;
        private final List<PendingRead> batch;
        private List<OwnerReply> replies = List.of();

        private ResponseObserver(Destination destination, List<PendingRead> batch) {
            this.destination = destination;
            this.batch = batch;
        }

        @Override
        public void onNext(OwnerLookupsReply message) {
            replies = message.getRepliesList();
        }

        @Override
        public void onError(Throwable cause) {
            Status.Code code = Status.fromThrowable(cause).getCode();
            String failure = "node " + destination.node + " did not answer (" + code + ")";
            finish(new Result(null, failure, PERMANENT_FAILURES.contains(code)));
        }

        @Override
        public void onCompleted() {
            finish(Result.retryable("node " + destination.node + " did not answer"));
        }

        /** Starts the next call and completes the reads of this one; a read without a reply gets {@code failure}. */
        private void finish(Result failure) {
            queues.computeIfPresent(destination, (key, queue) -> {
                queue.callsInFlight--;
                return queue;
            });
            startCall(destination); // first, because the continuations below run on this thread
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).result.complete(i < replies.size() ? toResult(replies.get(i)) : failure);
            }
        }

        private Result toResult(OwnerReply reply) {
            String refusal = reply.getRefusal();
            return refusal.isEmpty()
                    ? new Result(reply, "", false)
                    : new Result(null, "node " + destination.node + " rejected the read: " + refusal, true);
        }
    }
}
