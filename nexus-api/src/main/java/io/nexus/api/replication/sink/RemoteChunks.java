package io.nexus.api.replication.sink;

import io.grpc.Channel;
import io.nexus.api.peer.v1.CatchUpChunk;
import io.nexus.api.peer.v1.CatchUpRequest;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A whole segment as another node sends it, chunk by chunk, for a thread that may block. Bounded by what it asks for. */
final class RemoteChunks implements CatchUpCall.Answers, AutoCloseable {
    private static final long SILENT_SECONDS = 15;

    private final BlockingQueue<Arrival> queue = new LinkedBlockingQueue<>();
    private final CatchUpCall call = new CatchUpCall(this);

    private record Arrival(
            @Nullable CatchUpChunk chunk, @Nullable Throwable cause) {}

    RemoteChunks(Channel channel, CatchUpRequest request) {
        call.start(channel, request);
    }

    @Override
    public void chunk(CatchUpChunk chunk) {
        queue.add(new Arrival(chunk, null));
    }

    @Override
    public void ended(@Nullable Throwable cause) {
        queue.add(new Arrival(null, cause));
    }

    /** The next chunk; the last one says so. */
    CatchUpChunk next() throws IOException, InterruptedException {
        Arrival arrival = queue.poll(SILENT_SECONDS, TimeUnit.SECONDS);
        if (arrival == null) {
            throw new IOException("silent for " + SILENT_SECONDS + " s");
        }
        if (arrival.chunk == null) {
            throw new IOException("ended before the last chunk", arrival.cause);
        }
        call.taken();
        return arrival.chunk;
    }

    @Override
    public void close() {
        call.cancel();
    }
}
