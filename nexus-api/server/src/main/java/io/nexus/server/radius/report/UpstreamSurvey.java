package io.nexus.server.radius.report;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.v1.RadiusUpstreamServiceGrpc;
import io.nexus.cluster.peer.v1.ReadUpstreamHealthRequest;
import io.nexus.cluster.peer.v1.UpstreamHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects each node's view of its AAA servers, and serves this node's view to the others. All callers within five seconds
 * share one survey. Thread-safe; never blocks.
 */
public final class UpstreamSurvey extends RadiusUpstreamServiceGrpc.RadiusUpstreamServiceImplBase {
    private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** A node that has hung must not delay the alerts by more than this. */
    private static final long PEER_TIMEOUT_MILLIS = 800;

    private final String selfId;
    private final Supplier<Map<String, Channel>> peers;
    private volatile UpstreamHealth local = UpstreamHealth.getDefaultInstance();
    private @Nullable CompletableFuture<List<View>> latest;
    private long latestNanos;

    /** One node's view. It is empty if the node does not reply or serves no RADIUS. */
    public record View(String nodeId, UpstreamHealth health) {}

    /** @param peers supplies the channels to the other members, by node id */
    public UpstreamSurvey(String selfId, Supplier<Map<String, Channel>> peers) {
        this.selfId = selfId;
        this.peers = peers;
    }

    public void publish(UpstreamHealth health) {
        local = health;
    }

    public UpstreamHealth local() {
        return local;
    }

    @Override
    public void readUpstreamHealth(ReadUpstreamHealthRequest request, StreamObserver<UpstreamHealth> observer) {
        observer.onNext(local);
        observer.onCompleted();
    }

    /** Returns the views of all members, including this node. The future never fails. */
    public synchronized CompletableFuture<List<View>> views() {
        long now = System.nanoTime();
        if (latest == null || now - latestNanos >= LIFETIME_NANOS) {
            List<CompletableFuture<View>> views = new ArrayList<>();
            views.add(CompletableFuture.completedFuture(new View(selfId, local)));
            peers.get().forEach((nodeId, channel) -> views.add(read(nodeId, channel)));
            latest = Futures.all(views);
            latestNanos = now;
        }
        return latest.copy();
    }

    private static CompletableFuture<View> read(String nodeId, Channel channel) {
        return UnaryCall.<UpstreamHealth>detached(observer -> RadiusUpstreamServiceGrpc.newStub(channel)
                        .withDeadlineAfter(PEER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .readUpstreamHealth(ReadUpstreamHealthRequest.getDefaultInstance(), observer))
                .exceptionally(failure -> UpstreamHealth.getDefaultInstance())
                .thenApply(health -> new View(nodeId, health));
    }
}
