package io.nexus.cluster.replication.sink;

import io.grpc.Channel;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.CatchUpChunk;
import io.nexus.cluster.replication.FeedMapper;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Iterates in key order over a snapshot of one replica of a segment, on this node or on a peer. Belongs to one thread,
 * which may block. Close it promptly, because it holds a store snapshot on that node.
 */
public abstract class ReplicaRowCursor implements AutoCloseable {
    private ReplicaRowCursor() {}

    /** Returns the next row, or null after the last one. */
    public abstract @Nullable RowChange next() throws IOException, InterruptedException;

    /** Returns the position of the snapshot. Call it after reading the last row. */
    public abstract Position position() throws IOException;

    @Override
    public abstract void close();

    /**
     * Opens a cursor.
     *
     * @param node the id of the node to read from, which may be this node
     * @throws IOException if this node has no replica of the segment, or the other node has left the cluster
     */
    public static ReplicaRowCursor open(String node, int segment, String clusterId, Peers peers, NodeStore store)
            throws IOException {
        if (node.equals(peers.selfId())) {
            StoreSnapshot snapshot = store.segment(segment).snapshot();
            if (snapshot == null) {
                throw new IOException("This node has no replica of segment " + segment + ".");
            }
            return new Local(snapshot);
        }
        Channel channel = peers.bulk(node);
        if (channel == null) {
            throw new IOException("Node " + node + " has left the cluster.");
        }
        return new Remote(new SnapshotReceiver(
                channel,
                SnapshotReceiver.request(clusterId, peers.selfId(), segment).build()));
    }

    private static final class Remote extends ReplicaRowCursor {
        private final SnapshotReceiver receiver;
        private final Queue<RowChange> rows = new ArrayDeque<>();
        private @Nullable Position position;

        private Remote(SnapshotReceiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public @Nullable RowChange next() throws IOException, InterruptedException {
            while (rows.isEmpty() && position == null) {
                CatchUpChunk chunk = receiver.next();
                try {
                    if (chunk.getLast()) {
                        position = FeedMapper.position(chunk);
                    } else {
                        rows.addAll(FeedMapper.rows(chunk));
                    }
                } catch (CorruptBytesException e) {
                    throw new IOException("The snapshot data from the peer is corrupt.", e);
                }
            }
            return rows.poll();
        }

        @Override
        public Position position() throws IOException {
            Position received = position;
            if (received == null) {
                throw new IOException("The position is unknown until all rows have been read.");
            }
            return received;
        }

        @Override
        public void close() {
            receiver.close();
        }
    }

    private static final class Local extends ReplicaRowCursor {
        private static final int PAGE_ROWS = 1_000;

        private final StoreSnapshot snapshot;
        private final Queue<RowChange> rows = new ArrayDeque<>();
        private byte[] from = new byte[0];
        private boolean exhausted;

        private Local(StoreSnapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public @Nullable RowChange next() {
            if (rows.isEmpty() && !exhausted) {
                snapshot.scan(new byte[0], from, (key, value) -> {
                    rows.add(new RowChange(key.clone(), value.clone()));
                    from = Arrays.copyOf(key, key.length + 1); // The smallest key after this one.
                    return rows.size() < PAGE_ROWS;
                });
                exhausted = rows.size() < PAGE_ROWS;
            }
            return rows.poll();
        }

        @Override
        public Position position() {
            return snapshot.position();
        }

        @Override
        public void close() {
            snapshot.close();
        }
    }
}
