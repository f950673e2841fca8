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
 * Compares the digests of this node's copies with those that the others told by heartbeat, where both were at the same
 * seq of the same incarnation. Thread-safe, does not block.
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

    /** A segment in which another node has or had other rows at an equal position; empty if none is known. */
    public Optional<PeerProgress.Progress> difference(int segment) {
        return progress.of(segment).stream()
                .filter(peer -> differs(segment, peer))
                .findFirst();
    }

    /**
     * Which side is wrong if every copy is what its own position says: the smaller one of the members that were heard at one
     * position, and whoever follows them; of two equal sides the one without the owner.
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
