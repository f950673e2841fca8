package io.nexus.cluster.replication.sink;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.CatchUpChunk;
import io.nexus.cluster.peer.v1.CatchUpRequest;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.cluster.replication.FeedMapper;
import io.nexus.cluster.replication.FeedMetrics;
import io.nexus.cluster.replication.PeerProgress;
import io.nexus.crdt.Branches;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.ratis.SegmentSource;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.DigestMismatchException;
import io.nexus.statemachine.storage.SegmentStore;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
    private static final long MAX_SOURCE_LAG_CHANGE_SETS = 1_000;

    private final PeerProgress progress;
    private final Peers peers;
    private final ClusterView cluster;
    private final Upstreams upstreams;
    private final FeedListener listener;
    private final FeedMetrics metrics;

    /**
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
        Position localPosition = store.position();
        return localPosition != null
                && progress.of(segment).stream()
                        .anyMatch(replica -> replica.live()
                                && cluster.liveness(replica.nodeId()).state() == ClusterView.State.UP
                                && replica.incarnation() == localPosition.incarnation()
                                && replica.seq() > 0
                                && localPosition.seq() - replica.seq() <= MAX_SOURCE_LAG_CHANGE_SETS);
    }

    @Override
    public void pull(int segment, int minIncarnation, long minLogIndex, boolean ignoreLocalRows, SegmentStore store)
            throws Exception {
        Position localPosition = ignoreLocalRows ? null : store.position();
        ByteString known =
                localPosition == null ? ByteString.EMPTY : ByteString.copyFrom(PositionCodec.encode(localPosition));
        CatchUpRequest request = SnapshotReceiver.request(cluster.plan().clusterId(), peers.selfId(), segment)
                .setMinIncarnation(minIncarnation)
                .setMinLogIndex(minLogIndex)
                .setKnown(known)
                .build();
        IOException failure = new IOException("No node could provide a snapshot of segment " + segment + ".");
        for (String peer : upstreams.snapshotSources(segment)) {
            try {
                pullFrom(peer, request, store);
                return;
            } catch (IOException e) {
                LOG.atDebug()
                        .addKeyValue("segment", segment)
                        .addKeyValue("peer", peer)
                        .setCause(e)
                        .log("Could not pull the segment's snapshot from a peer");
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    private void pullFrom(String peer, CatchUpRequest request, SegmentStore store)
            throws IOException, InterruptedException {
        Channel channel = peers.bulk(peer);
        if (channel == null) {
            throw new IOException("Node " + peer + " has left the cluster.");
        }
        try (SnapshotReceiver receiver = new SnapshotReceiver(channel, request)) {
            CatchUpChunk first = receiver.next();
            if (!first.getLast() || !advanceIfRowsMatch(store, request, FeedMapper.position(first))) {
                try (SegmentStore.Install install = store.install()) {
                    install(install, first, receiver, store, request);
                }
                listener.onInstalled(request.getStream());
            }
        } catch (CorruptBytesException | DigestMismatchException | IllegalArgumentException e) {
            throw new IOException("The snapshot from node " + peer + " is invalid.", e);
        }
    }

    /**
     * If the store already has the peer's rows, adopts the peer's log position and returns true. The listener is not
     * notified, because that would mark a suspect replica as trusted.
     */
    private static boolean advanceIfRowsMatch(SegmentStore store, CatchUpRequest request, Position peerPosition) {
        boolean rowsMatch = FeedMapper.requesterHasRows(request, peerPosition);
        Position localPosition = store.position();
        if (rowsMatch && localPosition != null && localPosition.index() < peerPosition.index()) {
            if (peerPosition.term() < localPosition.term()
                    || peerPosition.clockMillis() < localPosition.clockMillis()) {
                throw new CorruptBytesException(
                        "The position " + peerPosition + " cannot follow " + localPosition + ".");
            }
            store.advance(peerPosition.term(), peerPosition.index(), peerPosition.clockMillis());
        }
        return rowsMatch;
    }

    private void install(
            SegmentStore.Install install,
            CatchUpChunk first,
            SnapshotReceiver receiver,
            SegmentStore store,
            CatchUpRequest request)
            throws IOException, InterruptedException {
        Branches branches = Branches.NONE;
        for (CatchUpChunk chunk = first; ; chunk = receiver.next()) {
            if (chunk.getLast()) {
                Position position = FeedMapper.position(chunk);
                requireNoChangeIsLost(store.position(), position, request);
                notifyIfBranchChanges(store, position, branches);
                install.finish(position);
                return;
            }
            metrics.snapshotBytesReceived(chunk.getRows().size());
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

    /** Only a replica that is known to be wrong may go back to a lower seq. For any other, it is the source that has diverged. */
    private static void requireNoChangeIsLost(@Nullable Position local, Position next, CatchUpRequest request) {
        boolean trustsLocalRows = !request.getKnown().isEmpty();
        if (trustsLocalRows && local != null && local.sameBranch(next) && next.seq() < local.seq()) {
            throw new CorruptBytesException("The position " + next + " lacks changes of " + local + ".");
        }
    }

    private void notifyIfBranchChanges(SegmentStore store, Position next, Branches branches)
            throws InterruptedException {
        try (SegmentStore.StoreSnapshot rows = store.snapshot()) {
            if (rows != null && !rows.position().sameBranch(next)) {
                listener.beforeBranchReplaced(rows, branches);
                if (Thread.interrupted()) {
                    throw new InterruptedException(
                            "Interrupted while saving the changes of the old branch; some may be unsaved.");
                }
            }
        }
    }
}
