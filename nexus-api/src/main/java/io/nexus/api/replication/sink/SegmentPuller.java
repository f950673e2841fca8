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
 * Brings a whole segment to a member whose log does not lead to it any more, from the first node that has enough of it:
 * the owner, the other members, then any follower. Blocks its caller; one call for a segment at a time.
 */
public final class SegmentPuller implements SegmentSource {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentPuller.class);

    /** Steps that another copy may be behind: it is level soon once this one waits. */
    private static final long LAG_MAX = 1_000;

    private final PeerProgress progress;
    private final Peers peers;
    private final ClusterView cluster;
    private final Upstreams upstreams;
    private final FeedListener listener;
    private final FeedMetrics metrics;

    /** @param listener hears of the install, on the caller's thread */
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
        IOException refused = new IOException("no node to pull segment " + segment + " from");
        for (String peer : upstreams.sources(segment)) {
            try {
                pullFrom(peer, request, store);
                return;
            } catch (IOException e) {
                LOG.atDebug()
                        .addKeyValue("segment", segment)
                        .addKeyValue("peer", peer)
                        .setCause(e)
                        .log("segment not pulled");
                refused.addSuppressed(e);
            }
        }
        throw refused;
    }

    private void pullFrom(String peer, CatchUpRequest request, SegmentStore store)
            throws IOException, InterruptedException {
        Channel channel = peers.bulk(peer);
        if (channel == null) {
            throw new IOException(peer + " left the roster");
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
            throw new IOException("what " + peer + " sent is of no use", e);
        }
    }

    /**
     * Takes over how far the log is if the rows are there already; false if they are not. Nobody hears of it: a copy that is
     * known to be wrong is not right by that.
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
                    throw new InterruptedException("perhaps not all of it was kept");
                }
            }
        }
    }
}
