package io.nexus.server.radius.report;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.GetRadiusReportRequest;
import io.nexus.api.v1.RadiusNodeStatus;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.v1.NodeCounters;
import io.nexus.cluster.peer.v1.RadiusCountersServiceGrpc;
import io.nexus.statemachine.model.NodeEntry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the {@link RadiusCounters} of all nodes, and serves this node's to the others. Thread-safe; never blocks. */
public final class CounterCollector extends RadiusCountersServiceGrpc.RadiusCountersServiceImplBase {
    private static final long TIMEOUT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final RadiusCounters local;
    private final String selfId;
    private final Supplier<List<NodeEntry>> members;
    private final Function<String, @Nullable Channel> channels;
    private final Executor executor;

    /** Takes the members, which include this node, and the channel to each other node by its id. */
    public CounterCollector(
            RadiusCounters local,
            String selfId,
            Supplier<List<NodeEntry>> members,
            Function<String, @Nullable Channel> channels,
            Executor executor) {
        this.local = local;
        this.selfId = selfId;
        this.members = members;
        this.channels = channels;
        this.executor = executor;
    }

    @Override
    public void readCounters(GetRadiusReportRequest request, StreamObserver<NodeCounters> observer) {
        NodeCounters.Builder counters = local.read(Duration.ofSeconds(request.getSinceSeconds())).toBuilder();
        counters.getNodeBuilder().setNodeId(selfId);
        observer.onNext(counters.build());
        observer.onCompleted();
    }

    /** Returns one result for each member. That of a member that does not answer names the failure. */
    CompletableFuture<List<NodeCounters>> collect(Duration period, long deadlineNanos) {
        long timeoutNanos = Math.min(TIMEOUT_NANOS_MAX, deadlineNanos - System.nanoTime());
        return Futures.all(members.get().stream()
                .map(node -> read(node.nodeId(), period, timeoutNanos)
                        .exceptionally(thrown -> failure(RpcFailureText.text(thrown)))
                        .thenApply(counters -> counters.toBuilder()
                                .setNode(counters.getNode().toBuilder()
                                        .setNodeId(node.nodeId())
                                        .setName(node.name()))
                                .build()))
                .toList());
    }

    private CompletableFuture<NodeCounters> read(String nodeId, Duration period, long timeoutNanos) {
        if (nodeId.equals(selfId)) {
            return CompletableFuture.supplyAsync(() -> local.read(period), executor);
        }
        Channel channel = channels.apply(nodeId);
        if (channel == null) {
            return CompletableFuture.completedFuture(failure("no longer a member"));
        }
        GetRadiusReportRequest request = GetRadiusReportRequest.newBuilder()
                .setSinceSeconds(period.toSeconds())
                .build();
        return UnaryCall.<NodeCounters>of(observer -> RadiusCountersServiceGrpc.newStub(channel)
                        .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                        .readCounters(request, observer))
                .thenApply(counters -> counters.getNode().getNodeId().equals(nodeId)
                        ? counters
                        : failure("another node answers at its address"));
    }

    private static NodeCounters failure(String cause) {
        return NodeCounters.newBuilder()
                .setNode(RadiusNodeStatus.newBuilder().setFailure(cause.isEmpty() ? "no answer" : cause))
                .build();
    }
}
