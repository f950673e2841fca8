package io.nexus.api.replication.records;

import io.grpc.Channel;
import io.nexus.api.peer.Peers;
import io.nexus.api.peer.v1.RecordCatchUp;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Queues the bulk transfers of records from peers and runs them one at a time. Writer thread only. */
final class RecordFetches {
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(20);
    /** A peer verifies all its records before it sends the first chunk of a correction, which can take minutes. */
    private static final long SILENCE_BEFORE_CORRECTION_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Records records;
    private final Peers peers;
    private final RecordMetrics metrics;
    private final Consumer<RecordPull> ended;
    private final Map<String, Extent> wanted = new LinkedHashMap<>();
    private final Map<String, CompletableFuture<Boolean>> corrections = new HashMap<>();
    private @Nullable RecordPull pull;
    private boolean correcting;
    private boolean closed;

    /** The scope of a transfer. Each constant includes the ones before it. */
    enum Extent {
        MISSING,
        /** All revisions, to merge two replicas that differ when it is unknown which one is wrong. */
        EVERYTHING,
        /** All revisions, to replace the corrupt ones in the local replica. */
        CORRECTION
    }

    /**
     * Creates an empty queue.
     *
     * @param ended notified of each transfer that has ended, before the next one starts
     */
    RecordFetches(Records records, Peers peers, RecordMetrics metrics, Consumer<RecordPull> ended) {
        this.records = records;
        this.peers = peers;
        this.metrics = metrics;
        this.ended = ended;
    }

    void want(String peer, Extent extent) {
        wanted.merge(peer, extent, (one, other) -> one.compareTo(other) > 0 ? one : other);
        next();
    }

    /** Repairs the local replica from a peer that verifies its own first. Completes with true on success. */
    CompletableFuture<Boolean> correct(String peer) {
        CompletableFuture<Boolean> corrected = corrections.computeIfAbsent(peer, id -> new CompletableFuture<>());
        want(peer, Extent.CORRECTION);
        return corrected;
    }

    /** Returns true if a transfer from the peer is running or queued. */
    boolean concern(String peer) {
        RecordPull running = pull;
        return wanted.containsKey(peer) || (running != null && running.peer().equals(peer));
    }

    boolean underWay() {
        return pull != null;
    }

    /** Abandons a transfer that has timed out and starts the next one. Must be called a few times a second. */
    void look(long now) {
        RecordPull running = pull;
        long patience = correcting ? SILENCE_BEFORE_CORRECTION_NANOS : SILENCE_NANOS;
        if (running != null && now - running.heardNanos() > patience) {
            running.giveUp("the peer sent nothing within the timeout");
        }
        next();
    }

    void close() {
        closed = true;
        RecordPull running = pull;
        if (running != null) {
            running.giveUp("the node is stopping");
        }
        corrections.values().forEach(waiting -> waiting.complete(false));
    }

    private void next() {
        if (pull != null || wanted.isEmpty() || closed) {
            return;
        }
        Map.Entry<String, Extent> first = wanted.entrySet().iterator().next();
        String peer = first.getKey();
        Extent extent = first.getValue();
        wanted.remove(peer);
        Channel channel = peers.bulk(peer);
        if (channel == null) {
            answer(peer, extent, false);
            return;
        }
        RecordPull begun = new RecordPull(peer, records, metrics, done -> over(done, extent));
        pull = begun;
        correcting = extent == Extent.CORRECTION;
        begun.open(
                channel,
                RecordCatchUp.newBuilder()
                        .setFrom(peers.selfId())
                        .setVector(
                                RecordSyncMapper.bytes(records.replica().state().vector()))
                        .setEverything(extent == Extent.EVERYTHING)
                        .setCorrecting(extent == Extent.CORRECTION)
                        .build());
    }

    private void over(RecordPull done, Extent extent) {
        pull = null;
        answer(done.peer(), extent, done.corrected());
        if (!closed) {
            ended.accept(done);
            next();
        }
    }

    private void answer(String peer, Extent extent, boolean isCorrected) {
        CompletableFuture<Boolean> waiting = extent == Extent.CORRECTION ? corrections.remove(peer) : null;
        if (waiting != null) {
            waiting.complete(isCorrected);
        }
    }
}
