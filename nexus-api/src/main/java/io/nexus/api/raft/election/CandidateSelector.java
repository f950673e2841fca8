package io.nexus.api.raft.election;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which member of a group stands for election when its owner's process is gone. A pure function: from the same claims
 * every member comes to the same heir, so that they do not split the vote. It decides how soon there is a new owner,
 * never whether one is legitimate: that is Raft's.
 */
final class CandidateSelector {
    private static final Comparator<Claim> BEST_FIRST = Comparator.comparingLong(Claim::lastTerm)
            .thenComparingLong(Claim::lastIndex)
            .thenComparing(Claim::willing)
            .reversed();

    private CandidateSelector() {}

    /**
     * What a member says of itself; saying it means that the owner is gone for this member too.
     *
     * @param lastTerm of the last entry in its log
     * @param willing false if it is drained or has not got the segment's rows: it leads only if nobody else can
     */
    record Claim(long lastTerm, long lastIndex, boolean willing) {}

    /**
     * The one who stands; nobody until all that are left have said that the owner is gone: a member that still hears it
     * keeps it. Whose log is shorter than another's would not be elected.
     *
     * @param left the members without the former owner
     * @param preference node ids, preferred owner first
     */
    static Optional<String> heir(Collection<String> left, Map<String, Claim> claims, List<String> preference) {
        if (left.size() < 2 || !claims.keySet().containsAll(left)) {
            return Optional.empty(); // one of two has no majority
        }
        Comparator<Map.Entry<String, Claim>> order = Map.Entry.comparingByValue(BEST_FIRST);
        return claims.entrySet().stream()
                .filter(claim -> left.contains(claim.getKey()))
                .min(order.thenComparing(claim -> place(claim.getKey(), preference))
                        .thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey);
    }

    private static int place(String member, List<String> preference) {
        int place = preference.indexOf(member);
        return place < 0 ? preference.size() : place;
    }
}
