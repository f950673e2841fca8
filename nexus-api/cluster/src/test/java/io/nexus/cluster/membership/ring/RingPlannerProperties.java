package io.nexus.cluster.membership.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What placement promises, over random member lists. Repeat a failure with {@code -Dseed=<n>}. */
final class RingPlannerProperties {
    private static final int[] SEGMENTS = {1, 2, 5, 12, 24, 64};
    private static final int ROUNDS = 12;

    private final long seed = Long.getLong("seed", BaseSeed.get());
    private final Random random = new Random(seed);

    @Test
    void replicas_newCluster_areDistinctAndWithinTheShares() {
        for (int nodes = 1; nodes <= 12; nodes++) {
            for (int segments : SEGMENTS) {
                List<String> memberList = memberList(nodes);
                int members = 1 + random.nextInt(5);
                assertSound(RingPlanner.assign(ring(memberList), segments, members), memberList, segments, members);
            }
        }
    }

    @Test
    void replicas_memberListInAnyOrder_areTheSame() {
        for (int round = 0; round < ROUNDS; round++) {
            List<String> memberList = memberList(7);
            List<List<String>> replicaSets = RingPlanner.assign(ring(memberList), 24, 3);
            Collections.shuffle(memberList, random);
            assertThat(RingPlanner.assign(ring(memberList), 24, 3)).as(note()).isEqualTo(replicaSets);
        }
    }

    @Test
    void replicas_sharesNotReached_followTheRing() {
        List<String> memberList = memberList(5);
        HashRing ring = ring(memberList);
        List<List<String>> replicaSets = RingPlanner.assign(ring, 1, 3);
        assertThat(replicaSets.get(1))
                .as(note())
                .isEqualTo(ring.clockwiseFrom(0).subList(0, 3));
        assertThat(replicaSets.get(0)).as(note()).isEqualTo(ring.clockwiseFrom(0));
    }

    @Test
    void replicas_unchangedMemberList_stay() {
        for (int nodes = 1; nodes <= 9; nodes++) {
            HashRing ring = ring(memberList(nodes));
            List<List<String>> replicaSets = RingPlanner.assign(ring, 12, 3);
            assertThat(RingPlanner.assign(ring, 12, 3, replicaSets)).as(note()).isEqualTo(replicaSets);
        }
    }

    @Test
    void replicas_joinsAndLeaves_moveAtMostOneMoreThanNeeded() {
        for (int round = 0; round < ROUNDS; round++) {
            int segments = SEGMENTS[random.nextInt(SEGMENTS.length)];
            List<String> memberList = memberList(3 + random.nextInt(5));
            List<List<String>> replicaSets = RingPlanner.assign(ring(memberList), segments, 3);
            for (int change = 0; change < 8; change++) {
                if (memberList.size() > 3 && random.nextBoolean()) {
                    memberList.remove(random.nextInt(memberList.size()));
                } else {
                    memberList.add(new UUID(random.nextLong(), random.nextLong()).toString());
                }
                List<List<String>> next = RingPlanner.assign(ring(memberList), segments, 3, replicaSets);
                assertSound(next, memberList, segments, 3);
                assertThat(moved(replicaSets, next))
                        .as(note())
                        .isLessThanOrEqualTo(needed(replicaSets, memberList, segments) + 1);
                replicaSets = next;
            }
        }
    }

    /** Replicas of nodes that left and beyond the share now, or those that some lack of it: whatever is more. */
    private static int needed(List<List<String>> replicaSets, List<String> memberList, int segments) {
        int surplus = 0;
        Map<String, Integer> loads = loads(replicaSets);
        for (Map.Entry<String, Integer> load : loads.entrySet()) {
            int share = memberList.contains(load.getKey())
                    ? RingPlanner.maxReplicasPerNode(segments, 3, memberList.size())
                    : 0;
            surplus += Math.max(0, load.getValue() - share);
        }
        int least = segments * 3 / memberList.size();
        int lack = memberList.stream()
                .mapToInt(node -> Math.max(0, least - loads.getOrDefault(node, 0)))
                .sum();
        return Math.max(surplus, lack);
    }

    private static int moved(List<List<String>> before, List<List<String>> after) {
        int moved = 0;
        for (int segment = 1; segment < after.size(); segment++) {
            List<String> newcomers = new ArrayList<>(after.get(segment));
            newcomers.removeAll(before.get(segment));
            moved += newcomers.size();
        }
        return moved;
    }

    private void assertSound(List<List<String>> replicaSets, List<String> memberList, int segments, int wanted) {
        int nodes = memberList.size();
        assertThat(replicaSets).as(note()).hasSize(segments + 1);
        assertThat(replicaSets.get(0))
                .as(note())
                .hasSize(RingPlanner.metaVoters(nodes))
                .doesNotHaveDuplicates();
        Map<String, Integer> owned = new HashMap<>();
        for (List<String> members : replicaSets.subList(1, replicaSets.size())) {
            assertThat(members).as(note()).hasSize(Math.min(wanted, nodes)).doesNotHaveDuplicates();
            assertThat(memberList).as(note()).containsAll(members);
            owned.merge(members.get(0), 1, Integer::sum);
        }
        assertThat(loads(replicaSets).values())
                .as(note())
                .allSatisfy(load ->
                        assertThat(load).isLessThanOrEqualTo(RingPlanner.maxReplicasPerNode(segments, wanted, nodes)));
        memberList.forEach(node -> assertThat(loads(replicaSets).getOrDefault(node, 0))
                .as(note())
                .isGreaterThanOrEqualTo(segments * Math.min(wanted, nodes) / nodes));
        assertThat(owned.values())
                .as(note())
                .allSatisfy(
                        load -> assertThat(load).isLessThanOrEqualTo(RingPlanner.maxLeadersPerNode(segments, nodes)));
    }

    private static Map<String, Integer> loads(List<List<String>> replicaSets) {
        Map<String, Integer> loads = new HashMap<>();
        replicaSets
                .subList(1, replicaSets.size())
                .forEach(members -> members.forEach(node -> loads.merge(node, 1, Integer::sum)));
        return loads;
    }

    private List<String> memberList(int nodes) {
        List<String> memberList = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            memberList.add(new UUID(random.nextLong(), random.nextLong()).toString());
        }
        assertThat(new HashSet<>(memberList)).hasSize(nodes);
        return memberList;
    }

    private static HashRing ring(List<String> memberList) {
        return HashRing.of(7, HashRing.VIRTUAL_NODES, memberList);
    }

    private String note() {
        return "seed " + seed;
    }
}
