package io.nexus.api.client.route;

import io.nexus.api.client.call.CallCallback;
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
    private static final long FETCH_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long MIN_REFRESH_INTERVAL_NANOS =
            Duration.ofMillis(200).toNanos();

    private final Caller caller;
    private final NodeSet nodes;
    private final boolean enabled;
    private final boolean discoversNodes;
    private final long maxAgeNanos;
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private final LongAdder refreshCount = new LongAdder();
    private volatile RingView ring = RingView.UNKNOWN;
    private volatile long lastRefreshNanos;
    private volatile boolean refreshStarted;
    private volatile long minRefreshIntervalNanos = MIN_REFRESH_INTERVAL_NANOS;

    /**
     * @param enabled false to disable fetching and routing
     * @param discoversNodes whether to add discovered nodes to {@code nodes}
     * @param maxAge the age at which a ring in use is refreshed, because leadership also moves without failures
     */
    public RingCache(Caller caller, NodeSet nodes, boolean enabled, boolean discoversNodes, Duration maxAge) {
        this.caller = caller;
        this.nodes = nodes;
        this.enabled = enabled;
        this.discoversNodes = discoversNodes;
        this.maxAgeNanos = maxAge.toNanos();
    }

    /** Returns the route for a write to the pool, or null if routing is disabled. */
    public @Nullable Route routeFor(String poolId) {
        return !enabled
                ? null
                : new Route() {
                    @Override
                    public @Nullable NodeLink preferredNode() {
                        return leaderLink(poolId);
                    }

                    @Override
                    public void onAttemptFailed() {
                        refresh();
                    }
                };
    }

    /**
     * Starts a refresh if the ring is missing or too old. Every call invokes this, because reads also depend on node
     * discovery. Does not block.
     */
    @SuppressWarnings("ReferenceEquality") // UNKNOWN is a sentinel.
    public void refreshIfStale() {
        if (enabled && (ring == RingView.UNKNOWN || isStale(System.nanoTime()))) {
            refresh();
        }
    }

    private boolean isStale(long now) {
        return now - lastRefreshNanos > maxAgeNanos;
    }

    private @Nullable NodeLink leaderLink(String poolId) {
        RingView known = ring;
        String leaderId = known.leaderOf(poolId);
        NodeLink link = leaderId == null ? null : nodes.byId(leaderId);
        long now = System.nanoTime();
        if (link == null || link.avoidedNanos(now) > 0 || isStale(now)) {
            refresh();
        }
        return link;
    }

    /** Fetches the ring in the background, unless a refresh is in flight or began too recently. */
    private void refresh() {
        long now = System.nanoTime();
        boolean tooSoon = refreshStarted && now - lastRefreshNanos < minRefreshIntervalNanos;
        if (tooSoon || !refreshing.compareAndSet(false, true)) {
            return;
        }
        lastRefreshNanos = now;
        refreshStarted = true;
        CallSpec<HashringRequest, HashringResponse> spec = new CallSpec<>(
                ClusterServiceGrpc.getGetHashringMethod(),
                HashringRequest.getDefaultInstance(),
                CallSpec.RetryMode.READ,
                null);
        caller.call(spec, FETCH_TIMEOUT_NANOS, new CallCallback<HashringResponse>() {
            @Override
            public void onResponse(HashringResponse response, NodeLink responder) {
                refreshCount.increment();
                minRefreshIntervalNanos = MIN_REFRESH_INTERVAL_NANOS;
                ring = RingView.of(response);
                refreshing.set(false);
                discoverNodes();
            }

            @Override
            public void onFailure(Failure failure) {
                // Each refusal of the credentials is a line in the node's audit log.
                minRefreshIntervalNanos =
                        Failure.isAccessDenied(failure.reason()) ? maxAgeNanos : MIN_REFRESH_INTERVAL_NANOS;
                refreshing.set(false); // The next call that needs the ring retries.
            }
        });
    }

    /** Returns the number of successful refreshes. */
    public long refreshCount() {
        return refreshCount.sum();
    }

    /**
     * Asks each unidentified node for its id. If there is none, asks any node for the addresses of missing ring
     * members.
     */
    private void discoverNodes() {
        List<NodeLink> unidentified = nodes.all().stream()
                .filter(link -> link.nodeId() == null && !link.isFailing())
                .toList();
        boolean allKnown = ring.nodes().stream().allMatch(nodes::isReachable);
        if (!unidentified.isEmpty()) {
            unidentified.forEach(link -> fetchMembers(link, false));
        } else if (!allKnown) {
            fetchMembers(null, discoversNodes);
        }
    }

    /**
     * Fetches the cluster status to learn node ids and addresses.
     *
     * @param link the node to ask first, or null for any
     * @param mayAdd whether to add new nodes right away. Otherwise they are added only once every responsive node is
     *     identified, so that a node that is known under another address is not added twice.
     */
    private void fetchMembers(@Nullable NodeLink link, boolean mayAdd) {
        CallSpec<StatusRequest, StatusResponse> spec = new CallSpec<>(
                ClusterServiceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                CallSpec.RetryMode.READ,
                link == null ? null : Route.to(link));
        caller.call(spec, FETCH_TIMEOUT_NANOS, new CallCallback<StatusResponse>() {
            @Override
            public void onResponse(StatusResponse status, NodeLink responder) {
                nodes.identify(responder, status.getNodeId());
                status.getNodesList()
                        .forEach(node -> nodes.addDiscovered(node.getNodeId(), node.getGrpcAddr(), mayAdd));
                boolean allIdentified =
                        nodes.all().stream().allMatch(known -> known.nodeId() != null || known.isFailing());
                if (!mayAdd && discoversNodes && allIdentified) {
                    status.getNodesList()
                            .forEach(node -> nodes.addDiscovered(node.getNodeId(), node.getGrpcAddr(), true));
                }
            }

            @Override
            public void onFailure(Failure failure) {
                // A later ring refresh retries the identification.
            }
        });
    }
}
