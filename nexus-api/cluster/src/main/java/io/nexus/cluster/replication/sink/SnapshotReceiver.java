package io.nexus.cluster.replication.sink;

import io.grpc.Channel;
import io.nexus.cluster.peer.InboundStream;
import io.nexus.cluster.peer.v1.CatchUpChunk;
import io.nexus.cluster.peer.v1.CatchUpRequest;
import io.nexus.cluster.peer.v1.FeedServiceGrpc;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.storage.SegmentStore;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the snapshot of a segment from a peer through the CatchUp call, with at most {@value #WINDOW_CHUNKS} chunks in
 * flight.
 *
 * <p>The feed's writer thread must not wait for the network, so it uses {@link #start} and gets callbacks. A thread that
 * may block creates an instance and calls {@link #next}. An instance belongs to one thread.
 */
final class SnapshotReceiver implements AutoCloseable {
    /** A transfer fails when the peer sends nothing for this long. */
    static final long IDLE_TIMEOUT_SECONDS = 15;

    static final String CANCEL_REASON = "The snapshot transfer was abandoned.";

    private static final int WINDOW_CHUNKS = 8;

    /** The stream's callbacks, which {@link #next} runs one at a time on the reading thread. */
    private final BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();

    private final InboundStream<CatchUpRequest, CatchUpChunk> call;
    private @Nullable CatchUpChunk received;
    private @Nullable Throwable failure;

    /** Starts a transfer that is read with {@link #next}. */
    SnapshotReceiver(Channel channel, CatchUpRequest request) {
        call = start(channel, request, callbacks::add, chunk -> received = chunk, cause -> failure = cause);
    }

    static CatchUpRequest.Builder request(String clusterId, String selfId, int segment) {
        return CatchUpRequest.newBuilder()
                .setClusterId(clusterId)
                .setFrom(selfId)
                .setStream(segment);
    }

    /** Starts a transfer whose handlers run on the executor, as described for {@link InboundStream}. */
    static InboundStream<CatchUpRequest, CatchUpChunk> start(
            Channel channel,
            CatchUpRequest request,
            Executor executor,
            Consumer<CatchUpChunk> chunkHandler,
            Consumer<@Nullable Throwable> endHandler) {
        InboundStream<CatchUpRequest, CatchUpChunk> call =
                new InboundStream<>(WINDOW_CHUNKS, 1, executor, chunkHandler, endHandler);
        FeedServiceGrpc.newStub(channel).catchUp(request, call);
        return call;
    }

    /** Writes the rows of a chunk, which {@code FeedMapper} has checked, into a new store generation. */
    static void putRows(SegmentStore.Install install, List<RowChange> rows) {
        for (RowChange row : rows) {
            install.put(row.key(), Objects.requireNonNull(row.value()));
        }
    }

    /** Waits for the next chunk. The last chunk is marked, and carries the snapshot's position instead of rows. */
    CatchUpChunk next() throws IOException, InterruptedException {
        Runnable callback = callbacks.poll(IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (callback == null) {
            throw new IOException("The peer sent no snapshot data for " + IDLE_TIMEOUT_SECONDS + " s.");
        }
        callback.run();
        CatchUpChunk chunk = received;
        received = null;
        if (chunk == null) {
            throw new IOException("The snapshot transfer ended before the last chunk.", failure);
        }
        return chunk;
    }

    @Override
    public void close() {
        call.cancel(CANCEL_REASON);
    }
}
