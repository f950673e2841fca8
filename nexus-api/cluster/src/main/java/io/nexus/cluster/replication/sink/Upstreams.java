package io.nexus.cluster.replication.sink;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.replication.PeerProgress;
import io.nexus.crdt.Position;
import io.nexus.crdt.Upstream;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the upstream candidates of a stream from the topology, liveness and heartbeats. Thread-safe and non-blocking.
 */
final class Upstreams {
    private final Peers peers;
    private final RaftGroupView groups;
    private final ClusterView cluster;
    private final PeerProgress progress;

    Upstreams(Peers peers, RaftGroupView groups, ClusterView cluster, PeerProgress progress) {
        this.peers = peers;
        this.groups = groups;
        this.cluster = cluster;
        this.progress = progress;
    }

    /** Applies {@link UpstreamPolicy#choose} to the peers that answer heartbeats, or else to those not known to be down. */
    Optional<Upstream> choose(
            int stream, UpstreamPolicy.Constraints constraints, Position localPosition, boolean replace) {
        return Stream.<Predicate<String>>of(this::isUp, this::isNotDown)
                .map(alive -> new UpstreamPolicy.Constraints(
                        alive.and(constraints.reachable()), constraints.tooOld(), constraints.suggested()))
                .flatMap(narrowed ->
                        UpstreamPolicy.choose(candidates(stream), narrowed, localPosition, replace).stream())
                .findFirst();
    }

    /**
     * Returns true if the upstream is a read replica although a voting replica is available.
     *
     * @param tooOld true for a node that no longer has the needed change sets, and so is no better
     */
    boolean hasBetterUpstream(int stream, String upstream, Predicate<String> allowed, Predicate<String> tooOld) {
        List<String> voters = voters(stream);
        Predicate<String> better = allowed.and(this::isUp).and(tooOld.negate());
        return !voters.contains(upstream) && voters.stream().anyMatch(m -> !m.equals(peers.selfId()) && better.test(m));
    }

    /** Returns the highest seq of this incarnation that a peer which is not down has reported, or -1. */
    long highestKnownSeq(int stream, int incarnation) {
        return progress.of(stream).stream()
                .filter(p -> p.incarnation() == incarnation && isNotDown(p.nodeId()))
                .mapToLong(PeerProgress.Progress::seq)
                .max()
                .orElse(-1);
    }

    /** Returns the seq of this incarnation that the node has reported, or -1. */
    long reportedSeq(int stream, int incarnation, String nodeId) {
        return progress.of(stream).stream()
                .filter(p -> p.incarnation() == incarnation && p.nodeId().equals(nodeId))
                .mapToLong(PeerProgress.Progress::seq)
                .max()
                .orElse(-1);
    }

    /** Returns the peers that are not known to be down: first the leader, then the voting replicas, then the rest. */
    List<String> snapshotSources(int stream) {
        @Nullable String leader = groups.leader(stream);
        List<String> voters = voters(stream);
        return candidates(stream).stream()
                .map(UpstreamPolicy.Candidate::nodeId)
                .filter(this::isNotDown)
                .sorted(Comparator.comparing((String n) -> !n.equals(leader)).thenComparing(n -> !voters.contains(n)))
                .toList();
    }

    private boolean isUp(String node) {
        return cluster.liveness(node).state() == ClusterView.State.UP;
    }

    private boolean isNotDown(String node) {
        return cluster.liveness(node).state() != ClusterView.State.DOWN;
    }

    private List<String> voters(int stream) {
        List<List<String>> assignments = cluster.plan().votersBySegment();
        return stream < assignments.size() ? assignments.get(stream) : List.of();
    }

    private List<UpstreamPolicy.Candidate> candidates(int stream) {
        @Nullable String leader = groups.leader(stream);
        List<String> voters = voters(stream);
        List<PeerProgress.Progress> reports = progress.of(stream);
        List<UpstreamPolicy.Candidate> candidates = new ArrayList<>();
        for (NodeEntry node : peers.others()) {
            String id = node.nodeId();
            PeerProgress.Progress report = reports.stream()
                    .filter(p -> p.nodeId().equals(id))
                    .findFirst()
                    .orElse(new PeerProgress.Progress(id, 0, -1, false));
            candidates.add(new UpstreamPolicy.Candidate(
                    id, id.equals(leader), voters.contains(id), report.live(), report.incarnation(), report.seq()));
        }
        return candidates;
    }
}
