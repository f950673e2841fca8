package io.nexus.cluster.membership.heartbeat;

import io.nexus.cluster.peer.v1.LeadClaim;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One round of leadership confirmation. For each Raft group that this node leads, it counts the voting replicas that
 * report the leader's term. Confined to the cluster thread.
 */
final class QuorumRound {
    private final long number;
    private final long sentNanos;
    private final Map<Integer, Claim> claims = new TreeMap<>();

    /**
     * @param sentNanos a time before the round's first request is sent
     */
    QuorumRound(long number, long sentNanos) {
        this.number = number;
        this.sentNanos = sentNanos;
    }

    /** This node's claim to lead one Raft group in one term, with the replicas that have acknowledged it. */
    static final class Claim {
        private final int segment;
        private final long term;
        private final Set<String> members;
        private final Set<String> acks = new HashSet<>();

        Claim(GroupState state) {
            segment = state.segment();
            term = state.term();
            members = Set.copyOf(state.members());
        }

        int segment() {
            return segment;
        }

        /** Counts a node that has reported the claimed term, if it is a voter. */
        Claim ack(String nodeId) {
            if (members.contains(nodeId)) {
                acks.add(nodeId);
            }
            return this;
        }

        boolean hasMajority() {
            return acks.size() * 2 > members.size();
        }

        /**
         * Returns whether this node still leads the group, with the same term and configuration as when the round
         * began.
         */
        boolean stillHolds(GroupState state) {
            return state.leaderReady()
                    && state.term() == term
                    && Set.copyOf(state.members()).equals(members);
        }

        long term() {
            return term;
        }
    }

    long number() {
        return number;
    }

    long sentNanos() {
        return sentNanos;
    }

    Claim claim(GroupState state, String selfId) {
        Claim claim = new Claim(state);
        claims.put(claim.segment, claim);
        return claim.ack(selfId);
    }

    /** Counts a peer's acknowledgements, and returns the claims that reached a majority through them. */
    List<Claim> recordAcks(String nodeId, Collection<Integer> segments) {
        return segments.stream()
                .map(claims::get)
                .filter(claim -> claim != null && !claim.hasMajority())
                .filter(claim -> claim.ack(nodeId).hasMajority())
                .toList();
    }

    boolean isComplete() {
        return claims.values().stream().allMatch(Claim::hasMajority);
    }

    /** Returns the other nodes that have a voting replica in any group of this round. */
    Set<String> voters(String selfId) {
        Set<String> voters = new TreeSet<>();
        claims.values().forEach(claim -> voters.addAll(claim.members));
        voters.remove(selfId);
        return voters;
    }

    List<LeadClaim> toMessages() {
        return claims.values().stream()
                .map(claim -> LeadClaim.newBuilder()
                        .setSegment(claim.segment)
                        .setTerm(claim.term)
                        .build())
                .toList();
    }
}
