package io.nexus.api.replication.scrub;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.replication.PeerProgress;
import io.nexus.api.replication.source.FeedHub;
import io.nexus.crdt.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares the digests of local replicas with those that peers report in their heartbeats. Two digests are comparable
 * only at the same seq of the same incarnation. Thread-safe and non-blocking.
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

    /** Returns a peer whose digest of the segment differs from the local one at the same position, if one is known. */
    Optional<PeerProgress.Progress> findDivergentPeer(int segment) {
        return progress.of(segment).stream()
                .filter(peer -> differs(segment, peer))
                .findFirst();
    }

    /**
     * Decides whether the local replica is the wrong one when two replicas differ although each matches its own
     * position. The voting replicas with a comparable digest vote, and the minority is wrong, together with the read
     * replicas that agree with it. In a tie, the side without the leader is wrong.
     */
    boolean isOutvoted(int segment) {
        List<String> voters = voters(segment);
        List<PeerProgress.Progress> others = progress.of(segment).stream()
                .filter(peer -> voters.contains(peer.nodeId()))
                .toList();
        List<String> disagreeing = new ArrayList<>();
        int agreeing = 1;
        for (PeerProgress.Progress peer : others) {
            Digest localDigest = hub.digestAt(segment, peer.incarnation(), peer.seq());
            if (localDigest != null && peer.digest() != null) {
                if (localDigest.equals(peer.digest())) {
                    agreeing++;
                } else {
                    disagreeing.add(peer.nodeId());
                }
            }
        }
        agreeing -= voters.contains(cluster.selfId()) ? 0 : 1;
        @Nullable String leader = groups.leader(segment);
        return disagreeing.size() > agreeing
                || (disagreeing.size() == agreeing && leader != null && disagreeing.contains(leader));
    }

    private boolean differs(int segment, PeerProgress.Progress peer) {
        Digest localDigest = hub.digestAt(segment, peer.incarnation(), peer.seq());
        return peer.live() && localDigest != null && peer.digest() != null && !localDigest.equals(peer.digest());
    }

    private List<String> voters(int segment) {
        List<List<String>> assignments = cluster.plan().votersBySegment();
        return segment < assignments.size() ? assignments.get(segment) : List.of();
    }
}
