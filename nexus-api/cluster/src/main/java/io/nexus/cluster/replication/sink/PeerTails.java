package io.nexus.cluster.replication.sink;

import io.grpc.Channel;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.TailBatch;
import io.nexus.crdt.Cursor;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one Tail call open to each peer that is the upstream of any stream. Writer thread only. */
final class PeerTails implements PeerTail.Events {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTails.class);

    private final Peers peers;
    private final Supplier<String> clusterId;
    private final Executor writer;
    private final BiConsumer<String, TailBatch> batchHandler;
    private final Consumer<String> peerLostHandler;
    private final Map<String, Connection> connections = new HashMap<>();

    /**
     * Creates the registry without any calls.
     *
     * @param batchHandler receives each batch with the id of the peer that sent it
     * @param peerLostHandler notified when the call to a peer has ended
     */
    PeerTails(
            Peers peers,
            Supplier<String> clusterId,
            Executor writer,
            BiConsumer<String, TailBatch> batchHandler,
            Consumer<String> peerLostHandler) {
        this.peers = peers;
        this.clusterId = clusterId;
        this.writer = writer;
        this.batchHandler = batchHandler;
        this.peerLostHandler = peerLostHandler;
    }

    private record Connection(PeerTail tail, Set<Integer> streams) {}

    /** Subscribes to a stream from the cursor on. Returns false if the peer has left the cluster. */
    boolean subscribe(String peer, Cursor from) {
        Connection connection = connections.get(peer);
        if (connection == null) {
            Channel channel = peers.live(peer);
            if (channel == null) {
                return false;
            }
            PeerTail tail = new PeerTail(peer, peers.selfId(), clusterId.get(), writer, this);
            tail.open(channel);
            connection = new Connection(tail, new TreeSet<>());
            connections.put(peer, connection);
        }
        connection.streams.add(from.stream());
        connection.tail.subscribe(from);
        return true;
    }

    void unsubscribe(String peer, int stream) {
        Connection connection = connections.get(peer);
        if (connection == null || !connection.streams.remove(stream)) {
            return;
        }
        if (connection.streams.isEmpty()) {
            connections.remove(peer);
            connection.tail.close();
        } else {
            connection.tail.unsubscribe(stream);
        }
    }

    void acknowledge(String peer, Cursor applied) {
        Connection connection = connections.get(peer);
        if (connection != null) {
            connection.tail.acknowledge(applied);
        }
    }

    /** Returns the {@link System#nanoTime} of the peer's last batch, or {@code otherwise} if there is no call to it. */
    long lastReceivedNanos(String peer, long otherwise) {
        Connection connection = connections.get(peer);
        return connection == null ? otherwise : connection.tail.lastReceivedNanos();
    }

    void close() {
        connections.values().forEach(connection -> connection.tail.close());
        connections.clear();
    }

    @Override
    public void onBatch(PeerTail from, TailBatch batch) {
        Connection connection = connections.get(from.peer());
        if (connection != null && connection.tail == from) {
            batchHandler.accept(from.peer(), batch);
        }
    }

    @Override
    public void onEnded(PeerTail tail, @Nullable Throwable cause) {
        Connection connection = connections.get(tail.peer());
        if (connection == null || connection.tail != tail) {
            return;
        }
        connections.remove(tail.peer());
        LOG.atInfo()
                .addKeyValue("peer", tail.peer())
                .addKeyValue("streams", connection.streams)
                .addKeyValue("cause", String.valueOf(cause))
                .log("Tail call ended");
        peerLostHandler.accept(tail.peer());
    }
}
