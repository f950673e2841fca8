package io.nexus.cluster.membership.address;

import io.nexus.cluster.membership.HeartbeatTransport;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Announces this node's addresses to each peer whose heartbeat reply shows that it dials the node elsewhere. Either the
 * peer missed the move, or a copy of this data directory has taken the node's place. In the second case the peer knows
 * a disk mark that this disk lacks, and this process must stop: no peer dials it, so nothing else would stop it from
 * campaigning under the same Raft id.
 *
 * <p>Thread-safe, never blocks. At most one announcement to each peer is in flight.
 */
public final class AddressAnnouncer implements HeartbeatTransport {
    private final HeartbeatTransport next;
    private final AddressClient client;
    private final Peers peers;
    private final Consumer<DataDirectoryException> stop;
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private final Set<String> dialingHere = ConcurrentHashMap.newKeySet();

    /** @param stop ends this process */
    public AddressAnnouncer(
            HeartbeatTransport next, AddressClient client, Peers peers, Consumer<DataDirectoryException> stop) {
        this.next = next;
        this.client = client;
        this.peers = peers;
        this.stop = stop;
    }

    @Override
    public CompletableFuture<HeartbeatReply> send(String nodeId, HeartbeatRequest request) {
        return next.send(nodeId, request).thenApply(reply -> {
            if (reply.hasSender() && reply.getNodeId().equals(nodeId)) {
                observe(nodeId, TopologyMapper.fromWire(reply.getSender()));
            }
            return reply;
        });
    }

    /** True if a peer dials this process according to its latest reply, or if the node has no peers. */
    public boolean isAccepted() {
        List<NodeEntry> others = peers.others();
        return others.isEmpty() || others.stream().anyMatch(peer -> dialingHere.contains(peer.nodeId()));
    }

    private void observe(String nodeId, NodeEntry dialed) {
        if (dialed.hasSameInternalAddresses(client.self())) {
            dialingHere.add(nodeId);
            return;
        }
        dialingHere.remove(nodeId);
        peers.others().stream().filter(peer -> peer.nodeId().equals(nodeId)).forEach(this::announce);
    }

    /** The next heartbeat retries a failed or refused announcement. */
    private void announce(NodeEntry peer) {
        if (!inFlight.add(peer.nodeId())) {
            return;
        }
        var unused = client.announce(peer.peerAddr()).whenComplete((reply, failure) -> {
            inFlight.remove(peer.nodeId());
            if (failure == null && client.marks().lacks(reply.getTold())) {
                stop.accept(DataDirectoryException.supersededCopy(peer.name()));
            }
        });
    }
}
