package io.nexus.api.client.node;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The client's channel to one node, with that node's health and counters. The channel connects on first use and
 * disconnects when idle. Thread-safe.
 */
public final class NodeLink {
    /** The maximum response size, which must fit a long list of pools. */
    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    private static final long IDLE_TIMEOUT_MINUTES = 5;
    /** Attempts have their own deadlines, so keepalive only clears dead connections, and rare pings are enough. */
    private static final long KEEPALIVE_SECONDS = 35;

    private static final long KEEPALIVE_TIMEOUT_SECONDS = 5;
    /** The minimum latency in the cost estimate. A node without samples gets this low value, so that it is tried. */
    private static final long LATENCY_FLOOR_NANOS = 200_000;

    private static final int UNREACHABLE_AFTER_FAILURES = 3;

    private final HostAndPort address;
    private final ManagedChannel channel;
    private final NodeHealth health =
            new NodeHealth(() -> ThreadLocalRandom.current().nextDouble());
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable String nodeId;

    NodeLink(HostAndPort address, ManagedChannelBuilder<?> builder) {
        this.address = address;
        this.channel = builder.directExecutor()
                .maxInboundMessageSize(MAX_RESPONSE_BYTES)
                .idleTimeout(IDLE_TIMEOUT_MINUTES, TimeUnit.MINUTES)
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    public ManagedChannel channel() {
        return channel;
    }

    public HostAndPort address() {
        return address;
    }

    /**
     * Returns the node id, as reported by this node or by another node for this address, or null while it is unknown.
     */
    public @Nullable String nodeId() {
        return nodeId;
    }

    void setNodeId(String id) {
        nodeId = id;
    }

    /** Records the start of an attempt. */
    public void recordStart() {
        inFlight.incrementAndGet();
        calls.incrementAndGet();
    }

    /** Records that an attempt ended with a response, which may be an error. */
    public void recordResponse(long elapsedNanos) {
        inFlight.decrementAndGet();
        health.recordResponse(System.nanoTime(), elapsedNanos);
    }

    /** Records that an attempt ended without a response. */
    public void recordFailure(long elapsedNanos) {
        inFlight.decrementAndGet();
        failures.incrementAndGet();
        health.recordFailure(System.nanoTime(), elapsedNanos);
    }

    /** Records that an attempt was abandoned, which does not affect the node's health. */
    public void recordAbandoned() {
        inFlight.decrementAndGet();
    }

    /** Prefers other nodes for at least the given time. */
    public void avoid(long nowNanos, long nanos) {
        health.avoid(nowNanos, nanos);
    }

    /** Returns the remaining time for which other nodes are preferred, or 0. */
    public long avoidedNanos(long nowNanos) {
        return health.avoidedNanos(nowNanos);
    }

    /** Returns the number of failures since the node's last response. */
    int consecutiveFailures() {
        return health.consecutiveFailures();
    }

    /** Estimates the latency of one more call. The value is meaningful only for comparing nodes. */
    double cost(long nowNanos) {
        return (inFlight.get() + 1.0) * Math.max(LATENCY_FLOOR_NANOS, health.latencyNanos(nowNanos));
    }

    /** Returns a snapshot of this node's counters and health. */
    public NodeStats stats(long nowNanos) {
        String id = nodeId;
        return new NodeStats(
                address.toString(),
                id == null ? "" : id,
                calls.get(),
                failures.get(),
                TimeUnit.NANOSECONDS.toMicros(health.latencyNanos(nowNanos)),
                avoidedNanos(nowNanos) > 0);
    }

    /** Returns true if the channel is connected. An idle channel is not. */
    public boolean isConnected() {
        return channel.getState(false) == ConnectivityState.READY;
    }

    /** Reconnects a failed channel now. After a long outage, gRPC's own backoff reaches two minutes. */
    void reconnect() {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
    }

    /** Returns true if the node did not respond to its last attempt. */
    public boolean isFailing() {
        return consecutiveFailures() > 0;
    }

    /** Returns true after several consecutive failures, which suggests that the node has moved. */
    boolean isUnreachable() {
        return consecutiveFailures() >= UNREACHABLE_AFTER_FAILURES;
    }

    void close() {
        channel.shutdownNow();
    }
}
