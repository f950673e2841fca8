package io.nexus.api.replication.sink;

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
     * @param member the node is assigned a voting replica of the segment
     * @param seq the seq of its replica, or -1 if it has not reported one
     */
    record Candidate(String nodeId, boolean owner, boolean member, boolean live, int incarnation, long seq) {
        boolean behind(Position here) {
            return incarnation < here.incarnation() || (incarnation == here.incarnation() && seq < here.seq());
        }

        boolean ahead(Position here) {
            return incarnation > here.incarnation() || (incarnation == here.incarnation() && seq > here.seq());
        }

        /**
         * Returns the reported head of a read replica, or null if it is unknown. It is also null for a voting replica,
         * whose last report may be older than the change sets that it has sent.
         */
        @Nullable
        Cursor head(Position here) {
            boolean known = !member && seq >= 0 && incarnation == here.incarnation();
            return known ? Cursor.at(here).atSeq(seq) : null;
        }
    }

    /**
     * Further knowledge about the candidates.
     *
     * @param reachable true for a node that is up, not in backoff and not at its fan-out limit
     * @param tooOld true for a node that no longer has the change sets after this node's position
     * @param named the read replicas that a full node suggested, best first. They are assumed to be nearly caught up
     *     with it.
     */
    record Terms(Predicate<String> reachable, Predicate<String> tooOld, List<String> named) {
        private int rank(Candidate candidate) {
            int at = named.indexOf(candidate.nodeId);
            return at < 0 ? named.size() : at;
        }
    }

    /**
     * Returns the best candidate, if any is suitable.
     *
     * @param replace the local replica must be replaced, so a node at the same position is suitable too
     */
    static Optional<Upstream> choose(List<Candidate> candidates, Terms terms, Position here, boolean replace) {
        return candidates.stream()
                .filter(c -> terms.reachable.test(c.nodeId))
                .filter(c -> useful(c, here, replace) || (!replace && terms.named.contains(c.nodeId)))
                .min(Comparator.comparing((Candidate c) -> terms.tooOld.test(c.nodeId))
                        .thenComparing(c -> !c.owner)
                        .thenComparing(c -> !c.member)
                        .thenComparing(terms::rank)
                        .thenComparing(Candidate::seq, Comparator.reverseOrder())
                        .thenComparing(Candidate::nodeId))
                .map(c -> new Upstream(c.nodeId, terms.named.contains(c.nodeId) ? null : c.head(here), c.member));
    }

    /**
     * The leader is always useful. A read replica must be known to be ahead, or at the same position for a replacement.
     * A replacement never comes from another node that is known to be behind.
     */
    private static boolean useful(Candidate candidate, Position here, boolean replace) {
        if (candidate.owner) {
            return true;
        }
        if (candidate.member) {
            return candidate.seq < 0 || !replace || !candidate.behind(here);
        }
        return candidate.seq >= 0 && candidate.live && (candidate.ahead(here) || (replace && !candidate.behind(here)));
    }
}
