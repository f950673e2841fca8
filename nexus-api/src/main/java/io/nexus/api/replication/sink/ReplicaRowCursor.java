package io.nexus.api.replication.sink;

import io.grpc.Channel;
import io.nexus.api.peer.Peers;
import io.nexus.api.peer.v1.CatchUpChunk;
import io.nexus.api.replication.FeedMapper;
import io.nexus.crdt.CorruptBytes;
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
 * The rows of one node's copy of a segment, of one moment and in key order; this node's own or another one's. For one
 * thread, which may block. Close it soon: it holds a snapshot there.
 */
public abstract class ReplicaRowCursor implements AutoCloseable {
    private ReplicaRowCursor() {}

    /** The next row; null after the last one. */
    public abstract @Nullable RowChange next() throws IOException, InterruptedException;

    /** Where the rows are; known after the last one. */
    public abstract Position position() throws IOException;

    @Override
    public abstract void close();

    /**
     * Begins to read.
     *
     * @param node id of the node, which may be this one
     * @throws IOException if the node has no copy to give, or is not in the roster
     */
    public static ReplicaRowCursor open(String node, int segment, String clusterId, Peers peers, NodeStore store)
            throws IOException {
        if (node.equals(peers.selfId())) {
            StoreSnapshot snapshot = store.segment(segment).snapshot();
            if (snapshot == null) {
                throw new IOException("this node has no copy of segment " + segment);
            }
            return new Own(snapshot);
        }
        Channel channel = peers.bulk(node);
        if (channel == null) {
            throw new IOException(node + " left the roster");
        }
        return new Remote(new SnapshotReceiver(
                channel,
                SnapshotReceiver.request(clusterId, peers.selfId(), segment).build()));
    }

    private static final class Remote extends ReplicaRowCursor {
        private final SnapshotReceiver chunks;
        private final Queue<RowChange> rows = new ArrayDeque<>();
        private @Nullable Position position;

        private Remote(SnapshotReceiver chunks) {
            this.chunks = chunks;
        }

        @Override
        public @Nullable RowChange next() throws IOException, InterruptedException {
            while (rows.isEmpty() && position == null) {
                CatchUpChunk chunk = chunks.next();
                try {
                    if (chunk.getLast()) {
                        position = FeedMapper.position(chunk);
                    } else {
                        rows.addAll(FeedMapper.rows(chunk));
                    }
                } catch (CorruptBytes e) {
                    throw new IOException("what was sent cannot be read", e);
                }
            }
            return rows.poll();
        }

        @Override
        public Position position() throws IOException {
            Position told = position;
            if (told == null) {
                throw new IOException("not read to the end");
            }
            return told;
        }

        @Override
        public void close() {
            chunks.close();
        }
    }

    private static final class Own extends ReplicaRowCursor {
        private static final int PAGE_ROWS = 1_000;

        private final StoreSnapshot snapshot;
        private final Queue<RowChange> rows = new ArrayDeque<>();
        private byte[] from = new byte[0];
        private boolean ended;

        private Own(StoreSnapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public @Nullable RowChange next() {
            if (rows.isEmpty() && !ended) {
                snapshot.scan(new byte[0], from, (key, value) -> {
                    rows.add(new RowChange(key.clone(), value.clone()));
                    from = Arrays.copyOf(key, key.length + 1); // the smallest key after this one
                    return rows.size() < PAGE_ROWS;
                });
                ended = rows.size() < PAGE_ROWS;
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
