package io.nexus.cluster.replication.records;

import io.grpc.Channel;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.RecordCatchUp;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Queues the bulk transfers of records from peers and runs them one at a time. Writer thread only. */
final class RecordFetches {
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
    /** A peer verifies all its records before it sends the first chunk of a correction, which can take minutes. */
    private static final long CORRECTION_IDLE_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Records records;
    private final Peers peers;
    private final RecordMetrics metrics;
    private final Consumer<RecordPull> endListener;
    private final Map<String, Scope> queued = new LinkedHashMap<>();
    private final Map<String, CompletableFuture<Boolean>> corrections = new HashMap<>();
    private @Nullable RecordPull pull;
    private boolean correcting;
    private boolean closed;

    /** The scope of a transfer. Each constant includes the ones before it. */
    enum Scope {
        MISSING,
        /** All revisions, to merge two replicas that differ when it is unknown which one is wrong. */
        EVERYTHING,
        /** All revisions, to replace the corrupt ones in the local replica. */
        CORRECTION
    }

    /**
     * @param endListener notified of each transfer that has ended, before the next one starts
     */
    RecordFetches(Records records, Peers peers, RecordMetrics metrics, Consumer<RecordPull> endListener) {
        this.records = records;
        this.peers = peers;
        this.metrics = metrics;
        this.endListener = endListener;
    }

    void enqueue(String peer, Scope scope) {
        queued.merge(peer, scope, (one, other) -> one.compareTo(other) > 0 ? one : other);
        startNext();
    }

    /** Repairs the local replica from a peer that verifies its own first. Completes with true on success. */
    CompletableFuture<Boolean> correct(String peer) {
        CompletableFuture<Boolean> corrected = corrections.computeIfAbsent(peer, id -> new CompletableFuture<>());
        enqueue(peer, Scope.CORRECTION);
        return corrected;
    }

    /** Returns true if a transfer from the peer is running or queued. */
    boolean isPending(String peer) {
        RecordPull running = pull;
        return queued.containsKey(peer) || (running != null && running.peer().equals(peer));
    }

    boolean isRunning() {
        return pull != null;
    }

    /** Abandons a transfer that has timed out and starts the next one. Must be called a few times a second. */
    void tick(long now) {
        RecordPull running = pull;
        long timeoutNanos = correcting ? CORRECTION_IDLE_TIMEOUT_NANOS : IDLE_TIMEOUT_NANOS;
        if (running != null && now - running.lastReceivedNanos() > timeoutNanos) {
            running.abandon("the peer sent nothing within the timeout");
        }
        startNext();
    }

    void close() {
        closed = true;
        RecordPull running = pull;
        if (running != null) {
            running.abandon("the node is stopping");
        }
        corrections.values().forEach(waiting -> waiting.complete(false));
    }

    private void startNext() {
        if (pull != null || queued.isEmpty() || closed) {
            return;
        }
        Map.Entry<String, Scope> first = queued.entrySet().iterator().next();
        String peer = first.getKey();
        Scope scope = first.getValue();
        queued.remove(peer);
        Channel channel = peers.bulk(peer);
        if (channel == null) {
            completeCorrection(peer, scope, false);
            return;
        }
        RecordPull started = new RecordPull(peer, records, metrics, done -> onPullEnded(done, scope));
        pull = started;
        correcting = scope == Scope.CORRECTION;
        started.open(
                channel,
                RecordCatchUp.newBuilder()
                        .setFrom(peers.selfId())
                        .setVector(
                                RecordSyncMapper.bytes(records.replica().state().vector()))
                        .setEverything(scope == Scope.EVERYTHING)
                        .setCorrecting(scope == Scope.CORRECTION)
                        .build());
    }

    private void onPullEnded(RecordPull done, Scope scope) {
        pull = null;
        completeCorrection(done.peer(), scope, done.corrected());
        if (!closed) {
            endListener.accept(done);
            startNext();
        }
    }

    private void completeCorrection(String peer, Scope scope, boolean isCorrected) {
        CompletableFuture<Boolean> waiting = scope == Scope.CORRECTION ? corrections.remove(peer) : null;
        if (waiting != null) {
            waiting.complete(isCorrected);
        }
    }
}
