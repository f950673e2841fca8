package io.nexus.cluster.membership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.membership.ring.RingPlanner;
import io.nexus.crdt.BaseSeed;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Nodes come, leave, die, are drained and given up in any order, everybody acts at random moments and on old news, and
 * whoever proposes is a new leader each time: in the end the replicas are where they should be. Repeat with {@code
 * -Dseed=}.
 */
final class PlacementProperties {
    private static final int WORLDS = Integer.getInteger("nexus.seeds", 60);
    private static final int STEPS_MAX = 6_000;

    private final long seed = Long.getLong("seed", BaseSeed.get());
    private final Random random = new Random(seed);

    @Test
    void anything_inAnyOrder_settlesBalanced() {
        for (int world = 0; world < WORLDS; world++) {
            MoveWorld cluster = new MoveWorld(random, 1 + random.nextInt(4), 1 + random.nextInt(12));
            for (int event = 0; event < 10; event++) {
                happens(cluster);
                for (int step = random.nextInt(40); step > 0; step--) {
                    cluster.step();
                }
            }
            List.copyOf(cluster.dead()).forEach(cluster::comeBack);
            cluster.changes().standings().forEach((node, standing) -> {
                if (standing == MembershipState.DRAINING) {
                    cluster.drain(node, true);
                }
            });
            settle(cluster);
            assertBalanced(cluster);
        }
    }

    /** 1, 2, 3, 5, 3: the way that clusters go. */
    @Test
    void growingAndShrinking_endsWhereTheRingSays() {
        MoveWorld cluster = new MoveWorld(random, 1, 12);
        for (int nodes : new int[] {2, 3, 4, 5}) {
            cluster.join();
            settle(cluster);
            assertThat(cluster.plan().nodes()).as(note()).hasSize(nodes);
            assertBalanced(cluster);
        }
        for (int nodes : new int[] {4, 3}) {
            cluster.leave(cluster.plan().nodes().get(0).nodeId());
            settle(cluster);
            assertThat(cluster.plan().nodes()).as(note()).hasSize(nodes);
            assertBalanced(cluster);
        }
    }

    @Test
    void deadNode_withASpare_isReplaced_withoutOneIsWaitedFor() {
        MoveWorld cluster = new MoveWorld(random, 3, 6);
        String dead = cluster.plan().nodes().get(1).nodeId();
        cluster.die(dead);
        settle(cluster);
        assertThat(cluster.plan().votersBySegment()).as(note()).allMatch(replicaSets -> replicaSets.contains(dead));
        cluster.join();
        settle(cluster);
        assertThat(cluster.plan().votersBySegment()).as(note()).noneMatch(replicaSets -> replicaSets.contains(dead));
        assertThat(cluster.plan().names(dead)).as("it may come back").isTrue();
        cluster.comeBack(dead);
        settle(cluster);
        assertBalanced(cluster);
    }

    /** Its moves take up all that may be under way, until they are given up. */
    @Test
    void nodeWhoseRaftPortIsClosed_holdsNoRepairUp() {
        MoveWorld cluster = new MoveWorld(random, 4, 6);
        cluster.join();
        String closed = cluster.plan().nodes().get(4).nodeId();
        cluster.closePort(closed);
        for (int step = 0; step < 500; step++) {
            cluster.step();
        }
        assertThat(cluster.changes().moves()).as(note()).hasSize(ClusterChanges.MOVES_MAX);
        String dead = cluster.plan().nodes().get(1).nodeId();
        cluster.die(dead);
        cluster.shutOut(closed);
        settle(cluster);
        List<List<String>> replicaSets = cluster.plan().votersBySegment();
        assertThat(replicaSets).as(note()).noneMatch(group -> group.contains(closed));
        assertThat(replicaSets.subList(1, replicaSets.size())).as(note()).noneMatch(group -> group.contains(dead));
    }

    @Test
    void drainedNode_keepsItsReplicasAndGetsNone() {
        MoveWorld cluster = new MoveWorld(random, 3, 6);
        String drained = cluster.plan().nodes().get(1).nodeId();
        cluster.drain(drained, false);
        List<List<String>> before = cluster.plan().votersBySegment();
        settle(cluster);
        assertThat(cluster.plan().votersBySegment()).as(note()).isEqualTo(before);
    }

    /** Whoever has a lone segment keeps it, whoever else comes or goes; drained or leaving, it hands it over. */
    @Test
    void loneSegment_leavesItsNodeOnlyWithIt() {
        MoveWorld cluster = new MoveWorld(random, 3, 6);
        int lone = 7;
        cluster.lonePool();
        String first = cluster.plan().votersBySegment().get(lone).get(0);
        cluster.join();
        settle(cluster);
        assertThat(cluster.plan().votersBySegment().get(lone)).as(note()).containsExactly(first);
        cluster.drain(first, false);
        settle(cluster);
        String second = cluster.plan().votersBySegment().get(lone).get(0);
        assertThat(second).as(note()).isNotEqualTo(first);
        cluster.drain(first, true);
        cluster.leave(second);
        settle(cluster);
        assertThat(cluster.plan().names(second)).as(note()).isFalse();
        assertThat(cluster.plan().votersBySegment().get(lone))
                .as(note())
                .hasSize(1)
                .doesNotContain(second);
    }

    /** Nobody can take its log over, so its replica is not given away; everything else moves all the same. */
    @Test
    void loneSegment_ofADeadNode_waitsForIt_andHoldsNothingUp() {
        MoveWorld cluster = new MoveWorld(random, 4, 6);
        cluster.lonePool();
        String dead = cluster.plan().votersBySegment().get(7).get(0);
        cluster.die(dead);
        settle(cluster);
        assertThat(cluster.plan().votersBySegment().subList(0, 7))
                .as(note())
                .noneMatch(replicaSets -> replicaSets.contains(dead));
        assertThat(cluster.plan().votersBySegment().get(7)).as(note()).containsExactly(dead);
        assertThat(Degradation.of(
                        cluster.sight(),
                        new TargetPlacement(new PlacementSettings(ReplicationFactor.fixed(3), java.time.Duration.ZERO)),
                        segment -> false,
                        node -> false))
                .as("none is one member short, and the pools that are away are told")
                .satisfies(degraded -> {
                    assertThat(degraded.segments()).isEmpty();
                    assertThat(degraded.warnings()).singleElement().asString().contains("only it serves segments [7]");
                });
    }

    @Test
    void clusterThatGrowsToFiveNodes_leadsFifteenPoolsThreeEach() {
        MoveWorld cluster = new MoveWorld(random, 1, 3);
        cluster.finalizeUpgrade();
        IntStream.range(0, 6).forEach(each -> cluster.pool());
        cluster.lonePool();

        grow(cluster, 4);
        IntStream.range(0, 9).forEach(each -> cluster.pool());
        settle(cluster);

        assertThat(cluster.plan().ringSegments()).containsExactly(1, 2, 3, 5, 6);
        assertThat(cluster.ledPools()).as(note()).containsExactly(3, 3, 3, 3, 3);
        assertBalanced(cluster);
    }

    @Test
    void ring_growsOnlyAfterTheUpgrade_andWhileEveryNodeIsUp() {
        MoveWorld cluster = new MoveWorld(random, 3, 3);
        grow(cluster, 2);
        assertThat(cluster.plan().ringSegments()).hasSize(3);

        cluster.die("n1");
        cluster.finalizeUpgrade();
        settle(cluster);
        assertThat(cluster.plan().ringSegments()).hasSize(3);

        cluster.comeBack("n1");
        settle(cluster);
        assertThat(cluster.plan().ringSegments()).hasSize(5);
        cluster.leave("n1");
        settle(cluster);
        assertThat(cluster.plan().ringSegments()).hasSize(5);
    }

    @Test
    void ring_keepsItsSize_ifOneNodeConfiguresIt() {
        MoveWorld cluster = new MoveWorld(random, 3, 3);
        cluster.finalizeUpgrade();
        cluster.fixSegments("n2");

        grow(cluster, 2);

        assertThat(cluster.plan().ringSegments()).hasSize(3);
    }

    @Test
    void leaders_areBalancedByTheirPools_ifSegmentsOutnumberTheNodes() {
        MoveWorld cluster = new MoveWorld(random, 2, 3);
        cluster.finalizeUpgrade();
        IntStream.range(0, 12).forEach(each -> cluster.pool());
        grow(cluster, 4);
        List.of("n0", "n1", cluster.plan().nodes().get(5).nodeId()).forEach(cluster::leave);
        settle(cluster);

        assertThat(cluster.plan().ringSegments()).hasSize(6);
        assertThat(cluster.ledPools()).as(note()).containsExactly(4, 4, 4);
    }

    private void grow(MoveWorld cluster, int nodes) {
        for (int node = 0; node < nodes; node++) {
            cluster.join();
            settle(cluster);
        }
    }

    private void happens(MoveWorld cluster) {
        List<NodeEntry> nodes = cluster.plan().nodes();
        String node = nodes.get(random.nextInt(nodes.size())).nodeId();
        switch (random.nextInt(9)) {
            case 7 -> cluster.finalizeUpgrade();
            case 8 -> IntStream.range(0, random.nextInt(12)).forEach(each -> cluster.pool());
            case 6 -> cluster.lonePool();
            case 0, 1 -> cluster.join();
            case 2 -> cluster.leave(node);
            case 3 -> cluster.drain(node, cluster.changes().membershipState(node) == MembershipState.DRAINING);
            case 4 -> {
                if (cluster.dead().isEmpty()) {
                    cluster.die(node);
                }
            }
            default -> {
                if (cluster.dead().contains(node) && nodes.size() > 3) {
                    cluster.remove(node);
                } else {
                    cluster.comeBack(node);
                }
            }
        }
    }

    private void settle(MoveWorld cluster) {
        for (int step = 0; step < STEPS_MAX && !cluster.settled(); step++) {
            cluster.step();
        }
        assertThat(cluster.settled())
                .as("%s: %s %s", note(), cluster.plan(), cluster.changes())
                .isTrue();
    }

    private void assertBalanced(MoveWorld cluster) {
        Map<String, Integer> loads = new TreeMap<>();
        cluster.plan().nodes().stream()
                .filter(entry ->
                        cluster.changes().membershipState(entry.nodeId()).keepsReplicas())
                .forEach(entry -> loads.put(entry.nodeId(), 0));
        ClusterPlan plan = cluster.plan();
        List<List<String>> replicaSets = plan.votersBySegment();
        List<List<String>> ring = plan.ringSegments().stream().map(plan::voters).toList();
        ring.forEach(group -> group.forEach(node -> loads.merge(node, 1, Integer::sum)));
        assertThat(ring).as(note()).allMatch(group -> group.size() == Math.min(MoveWorld.MEMBERS, loads.size()));
        if (plan.featureLevel() >= FeatureLevel.LEVEL_6) {
            assertThat(ring).as(note()).hasSizeGreaterThanOrEqualTo(loads.size());
        }
        assertThat(plan.segments().filter(plan::isSingleReplica).mapToObj(plan::voters))
                .as(note())
                .allMatch(group -> group.size() == 1 && loads.containsKey(group.get(0)));
        assertThat(replicaSets.get(0)).as(note()).hasSize(RingPlanner.metaVoters(loads.size()));
        int most = loads.values().stream().mapToInt(Integer::intValue).max().orElseThrow();
        int least = loads.values().stream().mapToInt(Integer::intValue).min().orElseThrow();
        assertThat(most - least).as(note()).isLessThanOrEqualTo(1);
    }

    private String note() {
        return "seed " + seed;
    }
}
