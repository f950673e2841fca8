package io.nexus.cluster.membership.address;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.peer.PeerChannel;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maintains three gRPC channels to each peer: one for latency-sensitive calls, one for bulk transfers, and one that
 * probes its Raft port. Channels are opened and closed when the topology changes or a node announces a new address. A peer whose address is unchanged
 * keeps its channels. Thread-safe.
 */
public final class PeerChannels implements Peers, AutoCloseable {
    private final String selfId;
    private final TopologyTracker topology;
    private final PeerDialer dialer;
    private volatile List<NodeEntry> others = List.of();
    private volatile Map<String, NodeChannels> byNode = Map.of();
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
        NodeChannels channels = byNode.get(nodeId);
        return channels == null ? null : channels.live.channel();
    }

    @Override
    public @Nullable Channel bulk(String nodeId) {
        NodeChannels channels = byNode.get(nodeId);
        return channels == null ? null : channels.bulk.channel();
    }

    /** Returns a channel to the node's Raft port, which serves only to probe that port; null if the node cannot be dialled there. */
    public @Nullable Channel raftProbe(String nodeId) {
        NodeChannels channels = byNode.get(nodeId);
        return channels == null || channels.raftProbe == null ? null : channels.raftProbe.channel();
    }

    /**
     * Reconnects immediately if the last connection attempt failed; gRPC's own backoff would wait up to two minutes.
     * Called when a heartbeat or a probe to the node fails.
     */
    public void resetBackoff(String nodeId) {
        NodeChannels channels = byNode.get(nodeId);
        if (channels != null) {
            channels.forEach(channel -> {
                if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                    channel.resetConnectBackoff();
                }
            });
        }
    }

    /** Replaces the TLS channels that were verified with a certificate or membership that no longer applies. */
    public void reconnectOutdated() {
        if (byNode.values().stream().anyMatch(NodeChannels::isOutdated)) {
            updateChannels();
        }
    }

    /** Closes all channels and cancels the calls in flight. */
    @Override
    public synchronized void close() {
        closed = true;
        byNode.values().forEach(NodeChannels::close);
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
        Map<String, NodeChannels> next = new HashMap<>();
        for (NodeEntry entry : peers) {
            NodeChannels known = byNode.get(entry.nodeId());
            boolean keep = known != null && known.node.hasSameInternalAddresses(entry) && !known.isOutdated();
            next.put(entry.nodeId(), keep ? known : new NodeChannels(entry, dialer));
        }
        Map<String, NodeChannels> before = byNode;
        byNode = Map.copyOf(next);
        others = peers;
        before.forEach((nodeId, channels) -> {
            if (next.get(nodeId) != channels) {
                channels.close();
            }
        });
    }

    private static final class NodeChannels {
        private final NodeEntry node;
        private final PeerChannel live;
        private final PeerChannel bulk;
        private final @Nullable PeerChannel raftProbe;

        NodeChannels(NodeEntry node, PeerDialer dialer) {
            this.node = node;
            this.live = dialer.dialMember(node.nodeId(), node.peerAddr());
            this.bulk = dialer.dialBulk(node.nodeId(), node.peerAddr());
            this.raftProbe = dialRaftPort(node, dialer);
        }

        /** An address that only Ratis accepts must not cost the node its other channels. */
        private static @Nullable PeerChannel dialRaftPort(NodeEntry node, PeerDialer dialer) {
            try {
                return dialer.dialMember(node.nodeId(), node.raftAddr());
            } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
                return null;
            }
        }

        List<PeerChannel> all() {
            return raftProbe == null ? List.of(live, bulk) : List.of(live, bulk, raftProbe);
        }

        boolean isOutdated() {
            return all().stream().anyMatch(PeerChannel::isOutdated);
        }

        void forEach(Consumer<ManagedChannel> action) {
            all().forEach(each -> action.accept(each.channel()));
        }

        void close() {
            all().forEach(PeerChannel::close);
        }
    }
}
