package io.nexus.api.cluster.address;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.peer.PeerDialer;
import io.nexus.api.peer.Peers;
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

    public PeerChannels(String selfId, TopologyTracker topology) {
        this.selfId = selfId;
        this.dialer = new PeerDialer(topology.current().clusterId(), selfId);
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
        return pair == null ? null : pair.live;
    }

    @Override
    public @Nullable Channel bulk(String nodeId) {
        ChannelPair pair = pairs.get(nodeId);
        return pair == null ? null : pair.bulk;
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
            boolean keep = known != null && known.address.equals(entry.peerAddr());
            next.put(entry.nodeId(), keep ? known : new ChannelPair(entry.peerAddr(), dialer));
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
        private final ManagedChannel live;
        private final ManagedChannel bulk;

        ChannelPair(String address, PeerDialer dialer) {
            this.address = address;
            this.live = dialer.dial(address);
            this.bulk = dialer.dialBulk(address);
        }

        void forEach(Consumer<ManagedChannel> action) {
            action.accept(live);
            action.accept(bulk);
        }

        void close() {
            live.shutdownNow();
            bulk.shutdownNow();
        }
    }
}
