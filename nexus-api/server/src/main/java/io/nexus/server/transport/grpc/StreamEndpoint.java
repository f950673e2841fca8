package io.nexus.server.transport.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.CallBatch;
import io.nexus.api.v1.ReplyBatch;
import io.nexus.api.v1.StreamServiceGrpc;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.metrics.Meters;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.transport.AllocationOperations;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/**
 * Serves {@code nexus.v1.StreamService}, which multiplexes many calls on one stream. Calls share messages and the
 * wake-ups of the one thread that writes the replies of all streams, so each has less overhead than a unary call.
 */
public final class StreamEndpoint extends StreamServiceGrpc.StreamServiceImplBase implements AutoCloseable {
    private final StreamedCalls calls;
    private final Shared shared;
    private final ExecutorService writer = Threads.daemons("stream-writer").fixedPool(1);
    private final Set<CallStream> streams = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    /**
     * The limits of the streams.
     *
     * @param streams the maximum number of open streams
     * @param callsInFlight the number of calls in flight at which a stream stops reading
     * @param callsPerMessage the maximum number of calls in one message
     * @param defaultTimeout applies to a call without a timeout
     * @param maxTimeout caps the timeout of a call
     */
    public record Limits(
            int streams, int callsInFlight, int callsPerMessage, Duration defaultTimeout, Duration maxTimeout) {
        private static final int STREAMS_MAX = 1_024;
        private static final int CALLS_IN_FLIGHT_MAX = 1_024;
        private static final int CALLS_PER_MESSAGE_MAX = 512;

        public Limits(Duration defaultTimeout, Duration maxTimeout) {
            this(STREAMS_MAX, CALLS_IN_FLIGHT_MAX, CALLS_PER_MESSAGE_MAX, defaultTimeout, maxTimeout);
        }
    }

    /** The executors, limits and meters that all streams share. */
    record Shared(Executor writer, Executor lookups, Limits limits, StreamMeters meters) {}

    public StreamEndpoint(AllocationService allocations, LookupService lookups, Limits limits, Meters meters) {
        this.calls = new StreamedCalls(new AllocationOperations(allocations, lookups));
        StreamMeters streamMeters = new StreamMeters(meters);
        this.shared = new Shared(writer, lookups::runBatch, limits, streamMeters);
        streamMeters.registerGauges(
                streams::size,
                () -> streams.stream().mapToInt(CallStream::inFlight).sum());
    }

    @Override
    public StreamObserver<CallBatch> calls(StreamObserver<ReplyBatch> replies) {
        ServerCallStreamObserver<ReplyBatch> out = (ServerCallStreamObserver<ReplyBatch>) replies;
        if (stopped || streams.size() >= shared.limits().streams()) {
            out.onError(GrpcErrors.of(stopped ? stopping() : tooMany()));
            return new DiscardingObserver();
        }
        CallStream[] self = new CallStream[1];
        CallStream stream =
                new CallStream(out, AccessInterceptor.admission(), calls, shared, () -> streams.remove(self[0]));
        self[0] = stream;
        streams.add(stream);
        stream.start();
        if (stopped) {
            stream.stop(stopping());
        }
        return stream;
    }

    private Problem tooMany() {
        return Problem.retry(
                Reason.OVERLOADED,
                Duration.ofSeconds(1),
                "This node has reached its limit of %d streams. Send more calls on one stream, or use"
                        + " another node.",
                shared.limits().streams());
    }

    private static Problem stopping() {
        return Problem.of(Reason.NODE_STOPPING, "This node is shutting down. Use another node.");
    }

    /** Rejects new streams. Each open stream ends once it has replied to the calls that it has read. */
    public void drain() {
        stopped = true;
        streams.forEach(stream -> stream.stop(stopping()));
    }

    /** Stops the writer thread. Replies that have not been sent are lost. */
    @Override
    public void close() {
        drain();
        writer.shutdown();
    }

    /** Discards the messages of a rejected stream. */
    private static final class DiscardingObserver implements StreamObserver<CallBatch> {
        @Override
        public void onNext(CallBatch batch) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
    }
}
