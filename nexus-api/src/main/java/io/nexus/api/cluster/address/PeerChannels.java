package io.nexus.api.cluster.address;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.peer.PeerChannel;
import io.nexus.api.peer.PeerDialer;
import io.nexus.api.peer.Peers;
import io.nexus.api.peer.tls.PeerTls;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maintains two gRPC channels to each peer: one for latency-sensitive calls and one for bulk transfers. Channels are
 * opened and closed when the topology changes or a node announces a new address. A peer whose address is unchanged
 * keeps its channels. Thread-safe.
 */
public final class PeerChannels implements Peers, AutoCloseable {
    private final String selfId;
    private final TopologyTracker topology;
    private final PeerDialer dialer;
    private volatile List<NodeEntry> others = List.of();
    private volatile Map<String, ChannelPair> pairs = Map.of();
    private AnnouncedAddresses announced = new AnnouncedAddresses();
    private boolean closed;

    public PeerChannels(String selfId, TopologyTracker topology, @Nullable PeerTls tls) {
        this.selfId = selfId;
        this.dialer = new PeerDialer(topology.current().clusterId(), selfId, tls);
        this.topology = topology;
        topology.addListener(plan -> updateChannels());
        updateChannels();
    }

    /** Makes announced addresses override those of the topology from now on. */
    public synchronized void overrideWith(AnnouncedAddresses addresses) {
        announced = addresses;
        addresses.onChange(this::updateChannels);
        updateChannels();
    }

    @Override
    public String selfId() {
        return selfId;
    }

    @Override
    public List<NodeEntry> others() {
        return others;
    }

    @Override
    public @Nullable Channel live(String nodeId) {
        ChannelPair pair = pairs.get(nodeId);
        return pair == null ? null : pair.live.channel();
    }

    @Override
    public @Nullable Channel bulk(String nodeId) {
        ChannelPair pair = pairs.get(nodeId);
        return pair == null ? null : pair.bulk.channel();
    }

    /**
     * Reconnects immediately if the last connection attempt failed; gRPC's own backoff would wait up to two minutes.
     * Called when a heartbeat to the node fails.
     */
    public void resetBackoff(String nodeId) {
        ChannelPair pair = pairs.get(nodeId);
        if (pair != null) {
            pair.forEach(channel -> {
                if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                    channel.resetConnectBackoff();
                }
            });
        }
    }

    /** Replaces the TLS channels that were verified with a certificate or membership that no longer applies. */
    public void reconnectOutdated() {
        if (pairs.values().stream().anyMatch(ChannelPair::isOutdated)) {
            updateChannels();
        }
    }

    /** Closes all channels and cancels the calls in flight. */
    @Override
    public synchronized void close() {
        closed = true;
        pairs.values().forEach(ChannelPair::close);
    }

    private synchronized void updateChannels() {
        if (closed) {
            return;
        }
        ClusterPlan plan = topology.current();
        plan.nodes().forEach(announced::expire);
        List<NodeEntry> peers = plan.nodes().stream()
                .filter(entry -> !entry.nodeId().equals(selfId))
                .map(announced::resolve)
                .toList();
        Map<String, ChannelPair> next = new HashMap<>();
        for (NodeEntry entry : peers) {
            ChannelPair known = pairs.get(entry.nodeId());
            boolean keep = known != null && known.address.equals(entry.peerAddr()) && !known.isOutdated();
            next.put(entry.nodeId(), keep ? known : new ChannelPair(entry, dialer));
        }
        Map<String, ChannelPair> before = pairs;
        pairs = Map.copyOf(next);
        others = peers;
        before.forEach((nodeId, pair) -> {
            if (next.get(nodeId) != pair) {
                pair.close();
            }
        });
    }

    private static final class ChannelPair {
        private final String address;
        private final PeerChannel live;
        private final PeerChannel bulk;

        ChannelPair(NodeEntry node, PeerDialer dialer) {
            this.address = node.peerAddr();
            this.live = dialer.dialMember(node.nodeId(), address);
            this.bulk = dialer.dialBulk(node.nodeId(), address);
        }

        boolean isOutdated() {
            return live.isOutdated() || bulk.isOutdated();
        }

        void forEach(Consumer<ManagedChannel> action) {
            action.accept(live.channel());
            action.accept(bulk.channel());
        }

        void close() {
            live.close();
            bulk.close();
        }
    }
}
