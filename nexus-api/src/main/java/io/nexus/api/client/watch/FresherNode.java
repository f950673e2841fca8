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
final class FresherNode {
    /** The threshold for probing. Replicas in a healthy cluster are about one second stale. */
    private static final long OLD_MILLIS = 5_000;

    private static final long ANSWER_SECONDS = 2;

    private final NodeSet nodes;
    private final WatchRequest question;
    private final Set<NodeLink> asked = new HashSet<>();
    private boolean asking;

    /**
     * Creates a probe for one watch.
     *
     * @param filter the watch's filter, which selects the replicas whose staleness counts
     */
    FresherNode(NodeSet nodes, WatchRequest filter) {
        this.nodes = nodes;
        this.question = filter.toBuilder().clearResumeToken().setSnapshot(false).build();
    }

    /**
     * Probes another node if the watched node is stale and no probe is in flight.
     *
     * @param stalenessMillis the watched node's staleness, or -1 if unknown
     * @param onFound called on a network thread if the probed node is at most half as stale
     */
    void lookFor(NodeLink followed, long stalenessMillis, Consumer<NodeLink> onFound) {
        NodeLink other;
        synchronized (this) {
            boolean isOld = stalenessMillis < 0 || stalenessMillis > OLD_MILLIS;
            if (!isOld || asking) {
                return;
            }
            asked.add(followed);
            other = nodes.pick(asked, System.nanoTime());
            if (other == null) {
                asked.clear(); // Start a new round at the next progress event.
                return;
            }
            asked.add(other);
            asking = true;
        }
        ClientCall<WatchRequest, WatchResponse> call = other.channel()
                .newCall(
                        WatchServiceGrpc.getWatchMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS));
        ClientCalls.asyncServerStreamingCall(call, question, new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                long age = response.hasProgress() ? response.getProgress().getStalenessMs() : -1;
                call.cancel("The staleness probe is complete.", null);
                if (age >= 0 && (stalenessMillis < 0 || age <= stalenessMillis / 2)) {
                    onFound.accept(other);
                }
            }

            @Override
            public void onError(Throwable thrown) {
                over();
            }

            @Override
            public void onCompleted() {
                over();
            }
        });
    }

    private synchronized void over() {
        asking = false;
    }
}
