package io.nexus.cluster.replication.sink;

import io.nexus.crdt.Cursor;
import io.nexus.crdt.Position;
import io.nexus.crdt.Upstream;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Ranks the possible upstreams of a stream: the leader, then another voting replica, then a read replica that is ahead
 * of this node. Nodes that no longer have the needed change sets come last, because following them requires a snapshot
 * transfer. Stateless.
 */
final class UpstreamPolicy {
    private UpstreamPolicy() {}

    /**
     * A possible upstream, as of its last heartbeat.
     *
     * @param voter the node is assigned a voting replica of the segment
     * @param seq the seq of its replica, or -1 if it has not reported one
     */
    record Candidate(String nodeId, boolean leader, boolean voter, boolean live, int incarnation, long seq) {
        boolean behind(Position localPosition) {
            return incarnation < localPosition.incarnation()
                    || (incarnation == localPosition.incarnation() && seq < localPosition.seq());
        }

        boolean ahead(Position localPosition) {
            return incarnation > localPosition.incarnation()
                    || (incarnation == localPosition.incarnation() && seq > localPosition.seq());
        }

        /**
         * Returns the reported head of a read replica, or null if it is unknown. It is also null for a voting replica,
         * whose last report may be older than the change sets that it has sent.
         */
        @Nullable
        Cursor head(Position localPosition) {
            boolean known = !voter && seq >= 0 && incarnation == localPosition.incarnation();
            return known ? Cursor.at(localPosition).atSeq(seq) : null;
        }
    }

    /**
     * Further knowledge about the candidates.
     *
     * @param reachable true for a node that is up, not in backoff and not at its fan-out limit
     * @param tooOld true for a node that no longer has the change sets after this node's position
     * @param suggested the read replicas that a full node suggested, best first. They are assumed to be nearly caught up
     *     with it.
     */
    record Constraints(Predicate<String> reachable, Predicate<String> tooOld, List<String> suggested) {
        private int rank(Candidate candidate) {
            int index = suggested.indexOf(candidate.nodeId);
            return index < 0 ? suggested.size() : index;
        }
    }

    /**
     * Returns the best candidate, if any is suitable.
     *
     * @param replace the local replica must be replaced, so a node at the same position is suitable too
     */
    static Optional<Upstream> choose(
            List<Candidate> candidates, Constraints constraints, Position localPosition, boolean replace) {
        return candidates.stream()
                .filter(c -> constraints.reachable.test(c.nodeId))
                .filter(c ->
                        isUseful(c, localPosition, replace) || (!replace && constraints.suggested.contains(c.nodeId)))
                .min(Comparator.comparing((Candidate c) -> constraints.tooOld.test(c.nodeId))
                        .thenComparing(c -> !c.leader)
                        .thenComparing(c -> !c.voter)
                        .thenComparing(constraints::rank)
                        .thenComparing(Candidate::seq, Comparator.reverseOrder())
                        .thenComparing(Candidate::nodeId))
                .map(c -> new Upstream(
                        c.nodeId, constraints.suggested.contains(c.nodeId) ? null : c.head(localPosition), c.voter));
    }

    /**
     * The leader is always useful. A read replica must be known to be ahead, or at the same position for a replacement.
     * A replacement never comes from another node that is known to be behind.
     */
    private static boolean isUseful(Candidate candidate, Position localPosition, boolean replace) {
        if (candidate.leader) {
            return true;
        }
        if (candidate.voter) {
            return candidate.seq < 0 || !replace || !candidate.behind(localPosition);
        }
        return candidate.seq >= 0
                && candidate.live
                && (candidate.ahead(localPosition) || (replace && !candidate.behind(localPosition)));
    }
}
