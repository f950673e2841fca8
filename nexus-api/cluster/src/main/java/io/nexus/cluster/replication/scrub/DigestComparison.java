package io.nexus.cluster.replication.scrub;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.replication.PeerProgress;
import io.nexus.cluster.replication.source.FeedHub;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares the local replicas with those that peers report in their heartbeats. Two replicas of one incarnation have diverged if
 * their digests differ at the same seq. They have also diverged if one has a lower seq although it has applied at least as many
 * log entries: it has skipped a change, or the other has made one too many. In an idle segment, such replicas never reach a seq at
 * which their digests differ. Thread-safe and non-blocking.
 */
final class DigestComparison {
    private final FeedHub hub;
    private final PeerProgress progress;
    private final ClusterView cluster;
    private final RaftGroupView groups;

    DigestComparison(FeedHub hub, PeerProgress progress, ClusterView cluster, RaftGroupView groups) {
        this.hub = hub;
        this.progress = progress;
        this.cluster = cluster;
        this.groups = groups;
    }

    /** Returns a peer whose replica of the segment has diverged from the local one, if one is known. */
    Optional<PeerProgress.Progress> findDivergentPeer(int segment) {
        return progress.of(segment).stream()
                .filter(peer -> peer.live() && compare(segment, peer) == Result.DIFFERENT)
                .findFirst();
    }

    /**
     * Decides whether the local replica is the wrong one when two replicas differ although each matches its own
     * position. The voting replicas that can be compared vote, and the minority is wrong, together with the read
     * replicas that agree with it. In a tie, the side without the leader is wrong, unless it has more changes from the
     * same log. Those may have been acknowledged, so only a majority can discard them.
     */
    boolean isOutvoted(int segment) {
        List<String> voters = voters(segment);
        List<PeerProgress.Progress> others = progress.of(segment).stream()
                .filter(peer -> voters.contains(peer.nodeId()))
                .toList();
        List<String> disagreeing = new ArrayList<>();
        int agreeing = 1;
        boolean hasMoreChanges = false;
        Position local = hub.position(segment);
        for (PeerProgress.Progress peer : others) {
            Result result = compare(segment, peer);
            if (result == Result.EQUAL) {
                agreeing++;
            } else if (result == Result.DIFFERENT) {
                disagreeing.add(peer.nodeId());
                hasMoreChanges |= local != null && contradictsLog(local, peer) && local.seq() > peer.seq();
            }
        }
        agreeing -= voters.contains(cluster.selfId()) ? 0 : 1;
        @Nullable String leader = groups.leader(segment);
        return disagreeing.size() > agreeing
                || (disagreeing.size() == agreeing
                        && !hasMoreChanges
                        && leader != null
                        && disagreeing.contains(leader));
    }

    private enum Result {
        EQUAL,
        DIFFERENT,
        UNKNOWN
    }

    private Result compare(int segment, PeerProgress.Progress peer) {
        if (contradictsLog(hub.position(segment), peer)) {
            return Result.DIFFERENT;
        }
        Digest localDigest = hub.digestAt(segment, peer.incarnation(), peer.seq());
        if (localDigest == null || peer.digest() == null) {
            return Result.UNKNOWN;
        }
        return localDigest.equals(peer.digest()) ? Result.EQUAL : Result.DIFFERENT;
    }

    private static boolean contradictsLog(@Nullable Position local, PeerProgress.Progress peer) {
        return local != null
                && local.incarnation() == peer.incarnation()
                && peer.live()
                && peer.logIndex() > 0
                && ((local.seq() < peer.seq() && local.index() >= peer.logIndex())
                        || (local.seq() > peer.seq() && local.index() <= peer.logIndex()));
    }

    private List<String> voters(int segment) {
        List<List<String>> assignments = cluster.plan().votersBySegment();
        return segment < assignments.size() ? assignments.get(segment) : List.of();
    }
}
