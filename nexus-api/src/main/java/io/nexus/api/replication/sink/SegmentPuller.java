package io.nexus.api.replication.sink;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.nexus.api.cluster.ClusterView;
import io.nexus.api.peer.Peers;
import io.nexus.api.peer.v1.CatchUpChunk;
import io.nexus.api.peer.v1.CatchUpRequest;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.replication.FeedListener;
import io.nexus.api.replication.FeedMapper;
import io.nexus.api.replication.FeedMetrics;
import io.nexus.api.replication.PeerProgress;
import io.nexus.crdt.Branches;
import io.nexus.crdt.CorruptBytes;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.ratis.SegmentSource;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.DigestMismatch;
import io.nexus.statemachine.storage.SegmentStore;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs a snapshot on a voting replica that cannot catch up from the Raft log. It uses the first node whose replica
 * is recent enough, trying the leader, then the other voting replicas, then the read replicas. Blocks the caller.
 * Callers must not pull the same segment concurrently.
 */
public final class SegmentPuller implements SegmentSource {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentPuller.class);

    /**
     * The number of change sets by which a peer may lag and still count as a source. It catches up quickly once this
     * replica stops advancing.
     */
    private static final long LAG_MAX = 1_000;

    private final PeerProgress progress;
    private final Peers peers;
    private final ClusterView cluster;
    private final Upstreams upstreams;
    private final FeedListener listener;
    private final FeedMetrics metrics;

    /**
     * Creates the puller.
     *
     * @param listener notified of each install, on the caller's thread
     */
    public SegmentPuller(
            Peers peers,
            RaftGroupView groups,
            ClusterView cluster,
            PeerProgress progress,
            FeedListener listener,
            FeedMetrics metrics) {
        this.progress = progress;
        this.peers = peers;
        this.cluster = cluster;
        this.upstreams = new Upstreams(peers, groups, cluster, segment -> List.of());
        this.listener = listener;
        this.metrics = metrics;
    }

    @Override
    public boolean isThere(int segment, SegmentStore store) {
        Position here = store.position();
        return here != null
                && progress.of(segment).stream()
                        .anyMatch(copy -> copy.live()
                                && cluster.liveness(copy.nodeId()).state() == ClusterView.State.UP
                                && copy.incarnation() == here.incarnation()
                                && copy.seq() > 0
                                && here.seq() - copy.seq() <= LAG_MAX);
    }

    @Override
    public void pull(int segment, int minIncarnation, long minLogIndex, boolean anew, SegmentStore store)
            throws Exception {
        Position here = anew ? null : store.position();
        ByteString known = here == null ? ByteString.EMPTY : ByteString.copyFrom(PositionCodec.encode(here));
        CatchUpRequest request = SnapshotReceiver.request(cluster.plan().clusterId(), peers.selfId(), segment)
                .setMinIncarnation(minIncarnation)
                .setMinLogIndex(minLogIndex)
                .setKnown(known)
                .build();
        IOException refused = new IOException("No node could provide a snapshot of segment " + segment + ".");
        for (String peer : upstreams.sources(segment)) {
            try {
                pullFrom(peer, request, store);
                return;
            } catch (IOException e) {
                LOG.atDebug()
                        .addKeyValue("segment", segment)
                        .addKeyValue("peer", peer)
                        .setCause(e)
                        .log("Could not pull the segment's snapshot from a peer");
                refused.addSuppressed(e);
            }
        }
        throw refused;
    }

    private void pullFrom(String peer, CatchUpRequest request, SegmentStore store)
            throws IOException, InterruptedException {
        Channel channel = peers.bulk(peer);
        if (channel == null) {
            throw new IOException("Node " + peer + " has left the cluster.");
        }
        try (SnapshotReceiver chunks = new SnapshotReceiver(channel, request)) {
            CatchUpChunk first = chunks.next();
            if (!first.getLast() || !goOn(store, request, FeedMapper.position(first))) {
                try (SegmentStore.Install install = store.install()) {
                    install(install, first, chunks, store);
                }
                listener.onInstalled(request.getStream());
            }
        } catch (CorruptBytes | DigestMismatch | IllegalArgumentException e) {
            throw new IOException("The snapshot from node " + peer + " is invalid.", e);
        }
    }

    /**
     * If the store already has the peer's rows, adopts the peer's log position and returns true. The listener is not
     * notified, because that would mark a suspect replica as trusted.
     */
    private static boolean goOn(SegmentStore store, CatchUpRequest request, Position there) {
        boolean isKnown = FeedMapper.isKnown(request, there);
        Position here = store.position();
        if (isKnown && here != null && here.index() < there.index()) {
            store.advance(there.term(), there.index(), there.clockMillis());
        }
        return isKnown;
    }

    private void install(SegmentStore.Install install, CatchUpChunk first, SnapshotReceiver chunks, SegmentStore store)
            throws IOException, InterruptedException {
        Branches branches = Branches.NONE;
        for (CatchUpChunk chunk = first; ; chunk = chunks.next()) {
            if (chunk.getLast()) {
                Position position = FeedMapper.position(chunk);
                leave(store, position, branches);
                install.finish(position);
                return;
            }
            metrics.caughtUp(chunk.getRows().size());
            List<RowChange> rows = FeedMapper.rows(chunk);
            SnapshotReceiver.putRows(install, rows);
            for (RowChange row : rows) {
                byte[] value = row.value();
                if (value != null && RowKeys.isBranches(row.key())) {
                    branches = BranchesRow.decode(value);
                }
            }
        }
    }

    private void leave(SegmentStore store, Position next, Branches branches) throws InterruptedException {
        try (SegmentStore.StoreSnapshot rows = store.snapshot()) {
            if (rows != null && !rows.position().sameBranch(next)) {
                listener.onLeaving(rows, branches);
                if (Thread.interrupted()) {
                    throw new InterruptedException(
                            "Interrupted while saving the changes of the old branch; some may be unsaved.");
                }
            }
        }
    }
}
