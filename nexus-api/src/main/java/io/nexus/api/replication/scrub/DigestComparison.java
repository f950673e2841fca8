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
public final class DigestComparison {
    private final FeedHub hub;
    private final PeerProgress progress;
    private final ClusterView cluster;
    private final RaftGroupView groups;

    public DigestComparison(FeedHub hub, PeerProgress progress, ClusterView cluster, RaftGroupView groups) {
        this.hub = hub;
        this.progress = progress;
        this.cluster = cluster;
        this.groups = groups;
    }

    /** Returns a peer whose digest of the segment differs from the local one at the same position, if one is known. */
    public Optional<PeerProgress.Progress> difference(int segment) {
        return progress.of(segment).stream()
                .filter(peer -> differs(segment, peer))
                .findFirst();
    }

    /**
     * Decides whether the local replica is the wrong one when two replicas differ although each matches its own
     * position. The voting replicas with a comparable digest vote, and the minority is wrong, together with the read
     * replicas that agree with it. In a tie, the side without the leader is wrong.
     */
    public boolean weAreWrong(int segment) {
        List<String> members = members(segment);
        List<PeerProgress.Progress> others = progress.of(segment).stream()
                .filter(peer -> members.contains(peer.nodeId()))
                .toList();
        List<String> against = new ArrayList<>();
        int forUs = 1;
        for (PeerProgress.Progress peer : others) {
            Digest own = hub.digestAt(segment, peer.incarnation(), peer.seq());
            if (own != null && peer.digest() != null) {
                if (own.equals(peer.digest())) {
                    forUs++;
                } else {
                    against.add(peer.nodeId());
                }
            }
        }
        forUs -= members.contains(cluster.selfId()) ? 0 : 1;
        @Nullable String owner = groups.leader(segment);
        return against.size() > forUs || (against.size() == forUs && owner != null && against.contains(owner));
    }

    private boolean differs(int segment, PeerProgress.Progress peer) {
        Digest own = hub.digestAt(segment, peer.incarnation(), peer.seq());
        return peer.live() && own != null && peer.digest() != null && !own.equals(peer.digest());
    }

    private List<String> members(int segment) {
        List<List<String>> seats = cluster.plan().seats();
        return segment < seats.size() ? seats.get(segment) : List.of();
    }
}
