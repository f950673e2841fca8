package io.nexus.cluster.replication.repair;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.nexus.cluster.peer.v1.FeedServiceGrpc;
import io.nexus.cluster.peer.v1.RepairReply;
import io.nexus.cluster.peer.v1.RepairRequest;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client side of one Repair call, which alternates requests and replies. {@link #exchange} blocks and belongs to one
 * thread. Any thread may call {@link #cancel}.
 */
public final class RepairCall {
    /** The timeout is long because the source reads all its rows before its first reply. */
    private static final long REPLY_TIMEOUT_SECONDS = 120;

    private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>(); // One reply per request.
    private volatile @Nullable ClientCallStreamObserver<RepairRequest> call;

    private record Arrival(
            @Nullable RepairReply reply, @Nullable Throwable cause) {}

    public void start(Channel channel) {
        FeedServiceGrpc.newStub(channel).repair(new ReplyObserver());
    }

    /**
     * Sends a request and waits for its reply.
     *
     * @throws IOException if the call has ended or the reply times out
     */
    public RepairReply exchange(RepairRequest request) throws IOException, InterruptedException {
        ClientCallStreamObserver<RepairRequest> started = call;
        if (started == null) {
            throw new IOException("The repair call has not been started.");
        }
        started.onNext(request);
        Arrival arrival = arrivals.poll(REPLY_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (arrival == null) {
            throw new IOException("The repair source did not reply within " + REPLY_TIMEOUT_SECONDS + " s.");
        }
        if (arrival.reply == null) {
            throw new IOException("The source ended the repair.", arrival.cause);
        }
        return arrival.reply;
    }

    /** Returns true if the call failed because the source found its own replica corrupt. */
    public static boolean isSourceCorrupt(IOException failure) {
        return failure.getCause() != null
                && Status.fromThrowable(failure.getCause()).getCode() == Status.Code.DATA_LOSS;
    }

    public void cancel() {
        ClientCallStreamObserver<RepairRequest> started = call;
        if (started != null) {
            started.cancel("The repair has ended.", null);
        }
    }

    private final class ReplyObserver implements ClientResponseObserver<RepairRequest, RepairReply> {
        @Override
        public void beforeStart(ClientCallStreamObserver<RepairRequest> out) {
            call = out;
        }

        @Override
        public void onNext(RepairReply reply) {
            arrivals.add(new Arrival(reply, null));
        }

        @Override
        public void onError(Throwable cause) {
            arrivals.add(new Arrival(null, cause));
        }

        @Override
        public void onCompleted() {
            arrivals.add(new Arrival(null, null));
        }
    }
}
