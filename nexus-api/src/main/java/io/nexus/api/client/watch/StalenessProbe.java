package io.nexus.api.client.watch;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.nexus.api.client.node.NodeLink;
import io.nexus.api.client.node.NodeSet;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Looks for a fresher node while the watched node reports high staleness, by probing one other node at each progress
 * event. This moves a watch off a partitioned node. If a segment has lost its quorum, all nodes are equally stale and
 * the watch stays. Thread-safe and non-blocking.
 */
final class StalenessProbe {
    /** The threshold for probing. Replicas in a healthy cluster are about one second stale. */
    private static final long STALE_THRESHOLD_MILLIS = 5_000;

    private static final long PROBE_TIMEOUT_SECONDS = 2;

    private final NodeSet nodes;
    private final WatchRequest probeRequest;
    private final Set<NodeLink> probed = new HashSet<>();
    private boolean probing;

    /**
     * Creates a probe for one watch.
     *
     * @param filter the watch's filter, which selects the replicas whose staleness counts
     */
    StalenessProbe(NodeSet nodes, WatchRequest filter) {
        this.nodes = nodes;
        this.probeRequest =
                filter.toBuilder().clearResumeToken().setSnapshot(false).build();
    }

    /**
     * Probes another node if the watched node is stale and no probe is in flight.
     *
     * @param stalenessMillis the watched node's staleness, or -1 if unknown
     * @param onFound called on a network thread if the probed node is at most half as stale
     */
    void probeIfStale(NodeLink watched, long stalenessMillis, Consumer<NodeLink> onFound) {
        NodeLink other;
        synchronized (this) {
            boolean isStale = stalenessMillis < 0 || stalenessMillis > STALE_THRESHOLD_MILLIS;
            if (!isStale || probing) {
                return;
            }
            probed.add(watched);
            other = nodes.pick(probed, System.nanoTime());
            if (other == null) {
                probed.clear(); // Start a new round at the next progress event.
                return;
            }
            probed.add(other);
            probing = true;
        }
        ClientCall<WatchRequest, WatchResponse> call = other.channel()
                .newCall(
                        WatchServiceGrpc.getWatchMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(PROBE_TIMEOUT_SECONDS, TimeUnit.SECONDS));
        ClientCalls.asyncServerStreamingCall(call, probeRequest, new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                long otherStalenessMillis =
                        response.hasProgress() ? response.getProgress().getStalenessMs() : -1;
                call.cancel("The staleness probe is complete.", null);
                if (otherStalenessMillis >= 0 && (stalenessMillis < 0 || otherStalenessMillis <= stalenessMillis / 2)) {
                    onFound.accept(other);
                }
            }

            @Override
            public void onError(Throwable thrown) {
                onProbeFinished();
            }

            @Override
            public void onCompleted() {
                onProbeFinished();
            }
        });
    }

    private synchronized void onProbeFinished() {
        probing = false;
    }
}
