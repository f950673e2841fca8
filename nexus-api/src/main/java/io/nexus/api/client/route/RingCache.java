package io.nexus.api.client.route;

import io.nexus.api.client.call.CallEnd;
import io.nexus.api.client.call.CallSpec;
import io.nexus.api.client.call.Caller;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.call.Route;
import io.nexus.api.client.node.NodeLink;
import io.nexus.api.client.node.NodeSet;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.HashringRequest;
import io.nexus.api.v1.HashringResponse;
import io.nexus.api.v1.StatusRequest;
import io.nexus.api.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Caches the hash ring to route writes to their leaders, and discovers the cluster's nodes. It refreshes the ring when
 * a pool's leader is unknown or avoided, when a routed attempt fails, and when any call finds the ring too old.
 * Refreshes run one at a time and are rate-limited. A call never waits for a refresh; without a known leader it goes to
 * any node. Thread-safe.
 */
public final class RingCache {
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long BETWEEN_NANOS = Duration.ofMillis(200).toNanos();

    private final Caller caller;
    private final NodeSet nodes;
    private final boolean isAware;
    private final boolean learnsNodes;
    private final long maxAgeNanos;
    private final AtomicBoolean asking = new AtomicBoolean();
    private final LongAdder answers = new LongAdder();
    private volatile RingView ring = RingView.UNKNOWN;
    private volatile long askedNanos;
    private volatile boolean asked;

    /**
     * Creates an empty cache.
     *
     * @param isAware false to disable fetching and routing
     * @param learnsNodes whether to add discovered nodes to {@code nodes}
     * @param maxAge the age at which a ring in use is refreshed, because leadership also moves without failures
     */
    public RingCache(Caller caller, NodeSet nodes, boolean isAware, boolean learnsNodes, Duration maxAge) {
        this.caller = caller;
        this.nodes = nodes;
        this.isAware = isAware;
        this.learnsNodes = learnsNodes;
        this.maxAgeNanos = maxAge.toNanos();
    }

    /** Returns the route for a write to the pool, or null if routing is disabled. */
    public @Nullable Route to(String poolId) {
        return !isAware
                ? null
                : new Route() {
                    @Override
                    public @Nullable NodeLink first() {
                        return owner(poolId);
                    }

                    @Override
                    public void doubtful() {
                        refresh();
                    }
                };
    }

    /**
     * Starts a refresh if the ring is missing or too old. Every call invokes this, because reads also depend on node
     * discovery. Does not block.
     */
    public void inUse() {
        if (isAware && (ring == RingView.UNKNOWN || isOld(System.nanoTime()))) {
            refresh();
        }
    }

    private boolean isOld(long now) {
        return now - askedNanos > maxAgeNanos;
    }

    private @Nullable NodeLink owner(String poolId) {
        RingView known = ring;
        String owner = known.ownerOf(poolId);
        NodeLink link = owner == null ? null : nodes.byId(owner);
        long now = System.nanoTime();
        if (link == null || link.avoidedNanos(now) > 0 || isOld(now)) {
            refresh();
        }
        return link;
    }

    /** Fetches the ring in the background, unless a refresh is in flight or began too recently. */
    private void refresh() {
        long now = System.nanoTime();
        boolean tooSoon = asked && now - askedNanos < BETWEEN_NANOS;
        if (tooSoon || !asking.compareAndSet(false, true)) {
            return;
        }
        askedNanos = now;
        asked = true;
        CallSpec<HashringRequest, HashringResponse> question = new CallSpec<>(
                ClusterServiceGrpc.getGetHashringMethod(),
                HashringRequest.getDefaultInstance(),
                CallSpec.Repeat.READ,
                null);
        caller.call(question, TIMEOUT_NANOS, new CallEnd<HashringResponse>() {
            @Override
            public void answered(HashringResponse response, NodeLink by) {
                answers.increment();
                ring = RingView.of(response);
                asking.set(false);
                meetNodes();
            }

            @Override
            public void failed(Failure failure) {
                asking.set(false); // The next call that needs the ring retries.
            }
        });
    }

    /** Returns the number of successful refreshes. */
    public long answers() {
        return answers.sum();
    }

    public RingView ring() {
        return ring;
    }

    /**
     * Asks each unidentified node for its id. If there is none, asks any node for the addresses of missing ring
     * members.
     */
    private void meetNodes() {
        List<NodeLink> strangers = nodes.all().stream()
                .filter(link -> link.nodeId() == null && !link.isFailing())
                .toList();
        boolean allKnown = ring.nodes().stream().allMatch(nodes::reaches);
        if (!strangers.isEmpty()) {
            strangers.forEach(link -> askWho(link, false));
        } else if (!allKnown) {
            askWho(null, learnsNodes);
        }
    }

    /**
     * Fetches the cluster status to learn node ids and addresses.
     *
     * @param link the node to ask first, or null for any
     * @param mayAdd whether to add new nodes right away. Otherwise they are added only once every responsive node is
     *     identified, so that a node that is known under another address is not added twice.
     */
    private void askWho(@Nullable NodeLink link, boolean mayAdd) {
        CallSpec<StatusRequest, StatusResponse> question = new CallSpec<>(
                ClusterServiceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                CallSpec.Repeat.READ,
                link == null ? null : Route.to(link));
        caller.call(question, TIMEOUT_NANOS, new CallEnd<StatusResponse>() {
            @Override
            public void answered(StatusResponse status, NodeLink by) {
                nodes.identify(by, status.getNodeId());
                status.getNodesList().forEach(node -> nodes.learn(node.getNodeId(), node.getGrpcAddr(), mayAdd));
                boolean allMet = nodes.all().stream().allMatch(known -> known.nodeId() != null || known.isFailing());
                if (!mayAdd && learnsNodes && allMet) {
                    status.getNodesList().forEach(node -> nodes.learn(node.getNodeId(), node.getGrpcAddr(), true));
                }
            }

            @Override
            public void failed(Failure failure) {
                // A later ring refresh retries the identification.
            }
        });
    }
}
