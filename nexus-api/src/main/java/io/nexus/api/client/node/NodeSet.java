package io.nexus.api.client.node;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The bounded set of nodes that a client can use: configured addresses, resolved host names and nodes discovered from
 * the cluster. It also balances calls between them. Thread-safe and non-blocking.
 */
public final class NodeSet implements AutoCloseable {
    /** A node can be evicted after this many consecutive failures, which take about half a minute with backoff. */
    private static final int EVICT_AFTER_FAILURES = 10;

    /** Costs within this ratio count as equal, so that similar nodes share the calls. */
    private static final double EQUAL_COST_RATIO = 1.5;

    private static final long MIN_RECONNECT_INTERVAL_NANOS = 1_000_000_000;

    private final AtomicLong lastReconnectNanos = new AtomicLong(System.nanoTime() - MIN_RECONNECT_INTERVAL_NANOS);
    private final int maxNodes;
    private final ChannelFactory channels;
    private final Map<HostAndPort, NodeLink> links = new LinkedHashMap<>();
    private volatile List<NodeLink> all = List.of();

    /** The name that each link verifies in the certificate of its node. */
    private final Map<NodeLink, HostAndPort> names = new HashMap<>();

    private boolean closed;

    /**
     * @param maxNodes the maximum number of nodes, at least 1
     */
    public NodeSet(int maxNodes, ChannelFactory channels) {
        this.channels = channels;
        this.maxNodes = maxNodes;
    }

    /**
     * Adds a node unless it is known. A full set evicts a dead node, because DNS records change and nodes are removed.
     *
     * @return the node's link, or null if the node is new and the set is full or closed
     */
    public @Nullable NodeLink add(HostAndPort address) {
        return add(address, address);
    }

    /**
     * Adds an address that a name resolved to. If the address is unreachable under another name, the new name replaces
     * that one, because the address may have passed to a node with another certificate.
     */
    synchronized @Nullable NodeLink add(HostAndPort address, HostAndPort name) {
        NodeLink known = links.get(address);
        if (known != null && !closed && known.isUnreachable() && !name.equals(names.get(known))) {
            remove(known);
            known = null;
        }
        if (known != null || closed || (links.size() >= maxNodes && !evictDeadNode())) {
            return known;
        }
        NodeLink link = new NodeLink(address, channels.newBuilder(address, name));
        names.put(link, name);
        links.put(address, link);
        all = List.copyOf(links.values());
        return link;
    }

    private boolean evictDeadNode() {
        NodeLink worst = null;
        for (NodeLink link : links.values()) {
            if (link.consecutiveFailures() >= EVICT_AFTER_FAILURES
                    && (worst == null || link.consecutiveFailures() > worst.consecutiveFailures())) {
                worst = link;
            }
        }
        if (worst != null) {
            remove(worst);
        }
        return worst != null;
    }

    private void remove(NodeLink link) {
        links.remove(link.address());
        names.remove(link);
        link.close();
    }

    /**
     * Records a cluster member that a node reported.
     *
     * @param grpcAddress the advertised address, which is ignored if it is malformed or a wildcard
     * @param mayAdd false to only set the id of an address that is already known
     */
    public void addDiscovered(String nodeId, String grpcAddress, boolean mayAdd) {
        HostAndPort address;
        try {
            address = HostAndPort.parse(grpcAddress);
        } catch (IllegalArgumentException e) {
            return; // The node advertises no usable client address.
        }
        if (isReachable(nodeId) || address.isWildcard()) {
            return;
        }
        NodeLink link = mayAdd ? add(address) : byAddress(address);
        if (link != null) {
            link.setNodeId(nodeId);
        }
    }

    private synchronized @Nullable NodeLink byAddress(HostAndPort address) {
        return links.get(address);
    }

    /**
     * Records the id that a node reported for itself.
     *
     * @param nodeId empty if the response had none
     */
    public void identify(NodeLink link, String nodeId) {
        if (!nodeId.isEmpty() && !nodeId.equals(link.nodeId())) {
            link.setNodeId(nodeId);
        }
    }

    /** Returns the healthiest link to the node with this id, or null if there is none. */
    public @Nullable NodeLink byId(String nodeId) {
        long now = System.nanoTime();
        return all.stream()
                .filter(link -> nodeId.equals(link.nodeId()))
                // A node that has moved also has a link to its old address.
                .min(Comparator.comparing(NodeLink::isUnreachable).thenComparing(link -> link.avoidedNanos(now)))
                .orElse(null);
    }

    /** Returns true if the node has a link that is not considered unreachable. */
    public boolean isReachable(String nodeId) {
        NodeLink link = byId(nodeId);
        return link != null && !link.isUnreachable();
    }

    /** Reconnects all failed channels now, at most once per second. */
    public void reconnect(long nowNanos) {
        long last = lastReconnectNanos.get();
        if (nowNanos - last >= MIN_RECONNECT_INTERVAL_NANOS && lastReconnectNanos.compareAndSet(last, nowNanos)) {
            all.forEach(NodeLink::reconnect);
        }
    }

    public List<NodeLink> all() {
        return all;
    }

    /**
     * Picks the cheaper of two random nodes ("power of two choices", Mitzenmacher 2001). An avoided node is picked only
     * if all candidates are avoided.
     *
     * @param tried the nodes to exclude
     * @return null if all nodes are excluded
     */
    public @Nullable NodeLink pick(Set<NodeLink> tried, long nowNanos) {
        List<NodeLink> healthy = new ArrayList<>();
        NodeLink leastAvoided = null;
        for (NodeLink link : all) {
            if (tried.contains(link)) {
                continue;
            }
            long avoided = link.avoidedNanos(nowNanos);
            if (avoided == 0) {
                healthy.add(link);
            } else if (leastAvoided == null || avoided < leastAvoided.avoidedNanos(nowNanos)) {
                leastAvoided = link;
            }
        }
        return healthy.isEmpty() ? leastAvoided : cheaperOfTwo(healthy, nowNanos);
    }

    private static NodeLink cheaperOfTwo(List<NodeLink> links, long nowNanos) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int one = random.nextInt(links.size());
        if (links.size() == 1) {
            return links.get(one);
        }
        int other = (one + 1 + random.nextInt(links.size() - 1)) % links.size();
        NodeLink first = links.get(one);
        NodeLink second = links.get(other);
        return first.cost(nowNanos) <= EQUAL_COST_RATIO * second.cost(nowNanos) ? first : second;
    }

    /** Returns a snapshot of each node's counters and health. */
    public List<NodeStats> stats() {
        long now = System.nanoTime();
        return all.stream().map(link -> link.stats(now)).toList();
    }

    /** Closes all channels without waiting. Calls in flight fail. */
    @Override
    public synchronized void close() {
        closed = true;
        links.values().forEach(NodeLink::close);
    }
}
