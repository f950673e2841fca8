package io.nexus.cluster.raft.workaround;

import io.nexus.cluster.common.concurrent.EventThread;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.peer.Peers;
import io.nexus.statemachine.model.NodeEntry;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Ratis dial each peer at its current address instead of the one in a group's Raft configuration. Ratis 3.3.0
 * cannot change that address: it treats a configuration with the same ids as unchanged, and its {@link PeerProxyMap}
 * keeps the first address that it saw for an id. Resolving by id also needs no leader, which a group may be unable to
 * elect before its replicas reach each other.
 *
 * <p>Ratis has no hook for this, so the resolver wraps the map's private connection factory. Thread-safe. This class
 * can be removed when {@code AddressChangeSystemTest} passes without it.
 */
public final class RaftAddressResolver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftAddressResolver.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final Peers peers;
    private final @Nullable RaftTlsDialer tlsDialer;
    private final Map<RaftPeerId, RaftPeer> dialed = new ConcurrentHashMap<>();
    /** Closing a connection blocks for seconds, so this work shares no thread. */
    private final ScheduledExecutorService timer =
            Threads.daemons("raft-addresses").scheduler();

    /** @param tlsDialer null if this node dials plaintext */
    public RaftAddressResolver(Peers peers, @Nullable RaftTlsDialer tlsDialer) {
        this.tlsDialer = tlsDialer;
        this.peers = peers;
    }

    /** Returns the peer with its current address; unchanged if this node's topology does not contain it. */
    public static RaftPeer resolve(RaftPeer peer, Peers peers) {
        for (NodeEntry node : peers.others()) {
            if (node.nodeId().equals(peer.getId().toString())) {
                return RaftPeer.newBuilder(peer).setAddress(node.raftAddr()).build();
            }
        }
        return peer;
    }

    /** Must be called before the server starts. */
    public void install(RaftServer server) {
        PeerProxyMap<?> connections =
                ForcedElectionLimiter.unwrap(server.getServerRpc()).getProxies();
        try {
            Field field = PeerProxyMap.class.getDeclaredField("createProxy");
            field.setAccessible(true);
            @SuppressWarnings("unchecked") // the declared type of the field
            var connect = (CheckedFunction<RaftPeer, Object, IOException>) field.get(connections);
            CheckedFunction<RaftPeer, Object, IOException> resolving = peer -> {
                RaftPeer current = resolve(peer, peers);
                dialed.put(peer.getId(), current);
                return tlsDialer == null ? connect.apply(current) : tlsDialer.connect(current, connect);
            };
            field.set(connections, resolving);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("This version of Ratis has no field PeerProxyMap.createProxy", e);
        }
        new EventThread(timer).everyAfterDelay(POLL_INTERVAL, () -> closeOutdated(connections));
    }

    /** Ratis opens a new connection with its next request. */
    private void closeOutdated(PeerProxyMap<?> connections) {
        dialed.forEach((id, peer) -> {
            String address = resolve(peer, peers).getAddress();
            if (!address.equals(peer.getAddress()) && dialed.remove(id) != null) {
                LOG.atInfo()
                        .addKeyValue("node", id)
                        .addKeyValue("address", address)
                        .log("Reconnecting to a Raft peer at its new address");
                connections.resetProxy(id);
            } else if (tlsDialer != null && tlsDialer.closeIfOutdated(id)) {
                LOG.atInfo()
                        .addKeyValue("node", id)
                        .log("Closed the connections to a Raft peer, because a certificate or its membership changed");
                connections.resetProxy(id);
            }
        });
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
