package io.nexus.cluster.raft.routing;

import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.batch.CommandAttempt;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;

/**
 * Holds one {@link ForwardLink} to each other node, created on first use. One worker writes all streams, so commands
 * that arrive while it builds a frame share the next frame. Thread-safe and non-blocking.
 */
public final class ForwardLinks implements AutoCloseable {
    private final Peers peers;
    private final String clusterId;
    private final Executor worker;
    private final Limits limits;
    private final ConsensusMetrics metrics;
    private final ConcurrentMap<String, ForwardLink> links = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /**
     * The size and time limits of forwarding.
     *
     * @param maxPending the maximum number of commands that are queued or awaiting a response on one link
     * @param maxFrameCommands the maximum number of commands in one frame
     * @param maxFrameBytes the maximum encoded size of the commands in one frame; a single command may exceed it
     * @param writeTimeout a stream that is not writable for this long is cancelled
     * @param responseTimeout a stream without a response for this long is cancelled; must exceed the leader's batch
     *     timeout
     * @param maxBackoff the maximum delay between attempts to open a stream
     */
    public record Limits(
            int maxPending,
            int maxFrameCommands,
            int maxFrameBytes,
            Duration writeTimeout,
            Duration responseTimeout,
            Duration maxBackoff) {
        public static final Limits DEFAULT =
                new Limits(8_192, 512, 128 << 10, Duration.ofSeconds(2), Duration.ofSeconds(4), Duration.ofSeconds(1));
    }

    /**
     * @param worker must run one task at a time
     */
    public ForwardLinks(Peers peers, String clusterId, Executor worker, Limits limits, ConsensusMetrics metrics) {
        this.peers = peers;
        this.clusterId = clusterId;
        this.worker = worker;
        this.limits = limits;
        this.metrics = metrics;
    }

    /** Queues the attempt for the node. The attempt receives one result unless it is withdrawn. */
    void send(String nodeId, CommandAttempt attempt) {
        if (closed) {
            attempt.refused(SubmitRefusal.of(SubmitFailure.CLOSED));
            return;
        }
        links.computeIfAbsent(nodeId, this::link).send(attempt);
    }

    /** Sends the deferred attempts that are nearly due. Called every few milliseconds. */
    void sendDue(long nowNanos) {
        links.values().forEach(link -> link.sendIfDue(nowNanos));
    }

    /** Cancels the streams that are stuck. Called periodically. */
    public void check(long nowNanos) {
        links.values().forEach(link -> link.check(nowNanos));
    }

    /** Cancels all streams. Commands in flight get an unknown outcome. */
    @Override
    public void close() {
        closed = true;
        links.values().forEach(ForwardLink::close);
    }

    private ForwardLink link(String nodeId) {
        ForwardLink link = new ForwardLink(
                nodeId,
                () -> peers.live(nodeId),
                new ForwardLink.Sender(peers.selfId(), clusterId),
                worker,
                limits,
                metrics);
        metrics.gauge(ConsensusMetrics.FORWARD_PENDING, link::pending, "peer", nodeId);
        return link;
    }
}
