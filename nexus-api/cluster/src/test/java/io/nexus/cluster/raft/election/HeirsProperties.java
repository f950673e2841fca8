package io.nexus.cluster.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.election.CandidateSelector.Claim;
import io.nexus.crdt.BaseSeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Whatever the members claim: they mean the same heir, and Raft lets everybody vote for it. */
class HeirsProperties {
    private static final int RUNS = 20_000;

    @Test
    void members_neverStandTogether_andTheHeirWins() {
        long seed = Long.getLong("seed", BaseSeed.get());
        Random random = new Random(seed);
        for (int run = 0; run < RUNS; run++) {
            check(random, "-Dseed=" + seed + ", run " + run);
        }
    }

    private static void check(Random random, String run) {
        List<String> left = new ArrayList<>(List.of("a", "b", "c", "d").subList(0, 2 + random.nextInt(3)));
        Map<String, Claim> claims = new HashMap<>();
        left.forEach(
                member -> claims.put(member, new Claim(random.nextInt(2), random.nextInt(3), random.nextInt(4) > 0)));
        List<String> replicaSets = new ArrayList<>(left.subList(0, random.nextInt(left.size() + 1)));
        Collections.shuffle(replicaSets, random);

        Set<String> heirs = new TreeSet<>();
        for (int member = 0; member < left.size(); member++) {
            Collections.shuffle(left, random); // each has heard of them in another order
            heirs.add(CandidateSelector.select(left, claims, replicaSets).orElseThrow());
        }

        assertThat(heirs).as("%s: all mean the same", run).hasSize(1);
        Claim heir = claims.get(heirs.iterator().next());
        assertThat(claims.values()).as("%s: votes", run).allMatch(voter -> votes(voter, heir));
    }

    /** Section 5.4.1 of the Raft paper. */
    private static boolean votes(Claim voter, Claim candidate) {
        return candidate.lastTerm() > voter.lastTerm()
                || (candidate.lastTerm() == voter.lastTerm() && candidate.lastIndex() >= voter.lastIndex());
    }
}
