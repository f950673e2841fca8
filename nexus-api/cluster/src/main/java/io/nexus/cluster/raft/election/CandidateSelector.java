package io.nexus.cluster.raft.election;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the replica that starts an election after the leader's process has died. The choice is a pure function of the
 * replicas' claims, so all of them choose the same candidate and the vote is not split. It affects only how soon a
 * leader is elected; Raft still decides whether the candidate wins.
 */
final class CandidateSelector {
    private static final Comparator<Claim> BEST_FIRST = Comparator.comparingLong(Claim::lastTerm)
            .thenComparingLong(Claim::lastIndex)
            .thenComparing(Claim::willing)
            .reversed();

    private CandidateSelector() {}

    /**
     * The log position and availability that a replica reports. By sending a claim, the replica also confirms that it
     * considers the leader dead.
     *
     * @param lastTerm the term of the last entry in its log
     * @param willing false if the node is drained, is loading or lacks the segment's rows; it is then chosen only if no other
     *     replica could win
     */
    record Claim(long lastTerm, long lastIndex, boolean willing) {}

    /**
     * Returns the candidate: the replica with the most up-to-date log, since Raft would elect no other. Ties go to a
     * willing replica, then to the preferred one. The result is empty until every survivor has sent a claim, so one
     * replica that still reaches the leader prevents the election.
     *
     * @param survivors the voting replicas other than the former leader
     * @param preference node ids, with the preferred leader first
     */
    static Optional<String> select(Collection<String> survivors, Map<String, Claim> claims, List<String> preference) {
        if (survivors.size() < 2 || !claims.keySet().containsAll(survivors)) {
            return Optional.empty(); // a single survivor is not a quorum
        }
        Comparator<Map.Entry<String, Claim>> order = Map.Entry.comparingByValue(BEST_FIRST);
        return claims.entrySet().stream()
                .filter(claim -> survivors.contains(claim.getKey()))
                .min(order.thenComparing(claim -> rank(claim.getKey(), preference))
                        .thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey);
    }

    private static int rank(String member, List<String> preference) {
        int rank = preference.indexOf(member);
        return rank < 0 ? preference.size() : rank;
    }
}
