package io.nexus.cluster.replication.records;

import io.grpc.Channel;
import io.nexus.cluster.peer.InboundStream;
import io.nexus.cluster.peer.v1.RecordCatchUp;
import io.nexus.cluster.peer.v1.RecordChunk;
import io.nexus.cluster.peer.v1.RecordSyncServiceGrpc;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.records.CatchUp;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.Statement;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client side of one bulk transfer of revisions from a peer. Writer thread only. */
final class RecordPull {
    private static final Logger LOG = LoggerFactory.getLogger(RecordPull.class);
    private static final int WINDOW_CHUNKS = 4;

    private final String peer;
    private final Records records;
    private final RecordMetrics metrics;
    private final Consumer<RecordPull> endListener;
    private final InboundStream<RecordCatchUp, RecordChunk> call;
    private @Nullable CatchUp catchUp;
    private CatchUp.@Nullable Kind kind;
    private boolean ended;
    private boolean complete;

    /**
     * Creates the transfer without starting it.
     *
     * @param endListener notified once, on the writer thread, when the transfer has ended
     */
    RecordPull(String peer, Records records, RecordMetrics metrics, Consumer<RecordPull> endListener) {
        this.peer = peer;
        this.records = records;
        this.metrics = metrics;
        this.endListener = endListener;
        this.call = new InboundStream<>(WINDOW_CHUNKS, 1, records.thread()::offer, this::onChunk, this::onEndedEarly);
    }

    String peer() {
        return peer;
    }

    long lastReceivedNanos() {
        return call.lastReceivedNanos();
    }

    /** Returns true if the transfer has ended and all of it was applied. */
    boolean complete() {
        return complete;
    }

    /** Returns true if the transfer is complete and also replaced the corrupt local revisions. */
    boolean corrected() {
        return complete && kind == CatchUp.Kind.CORRECTION;
    }

    void open(Channel channel, RecordCatchUp request) {
        RecordSyncServiceGrpc.newStub(channel).catchUp(request, call);
    }

    /**
     * Cancels the transfer. The revisions received so far stay in the store, but count only after a later transfer
     * completes.
     */
    void abandon(String reason) {
        if (ended) {
            return;
        }
        ended = true;
        LOG.atInfo().addKeyValue("peer", peer).addKeyValue("why", reason).log("Record transfer abandoned");
        call.cancel(reason);
        endListener.accept(this);
    }

    private void onEndedEarly(@Nullable Throwable cause) {
        abandon(cause == null ? "the transfer ended before its last chunk" : String.valueOf(cause.getMessage()));
    }

    private void onChunk(RecordChunk chunk) {
        try {
            if (!apply(chunk)) {
                metrics.futureTimestamp(peer);
                abandon("a write has a timestamp too far in the future; compare the clocks of the nodes");
                return;
            }
        } catch (CorruptBytesException e) {
            abandon(String.valueOf(e.getMessage()));
            return;
        }

        if (chunk.getLast()) {
            ended = true;
            complete = true;
            call.detach();
            endListener.accept(this);
        }
    }

    private boolean apply(RecordChunk chunk) {
        CatchUp running = catchUp;
        if (running == null) {
            CatchUp.Kind sent = RecordSyncMapper.kind(chunk.getKind());
            kind = sent;
            metrics.catchUp(sent.name().toLowerCase(Locale.ROOT));
            RecordState source = RecordSyncMapper.state(chunk.getState());
            if (records.replica().wasSetBack(new Statement(UUID.fromString(peer), source))) {
                // The transfer will advance this node's own sequence number, which would leave a gap in its writes.
                records.renewIncarnation();
            }
            running = records.replica().catchUp(sent, source);
            catchUp = running;
        }
        List<Revision> revisions = RecordSyncMapper.revisions(chunk);
        metrics.received(revisions.size());
        if (!running.chunk(revisions, records.now())) {
            return false;
        }
        if (chunk.getLast()) {
            records.publish(running.finish(records.now()));
        }
        return true;
    }
}
