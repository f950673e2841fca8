package io.nexus.cluster.membership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.membership.placement.PlacementSnapshot.NodeView;
import io.nexus.cluster.membership.ring.HashRing;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.membership.ring.RingPlanner;
import io.nexus.crdt.Position;
import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.ChangesCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.MapRows;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.ReplicaMove;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A cluster in which only placement matters: the real rules of the meta group and of this package over nodes that start
 * and remove groups, and leaders that change members, as {@code ReplicaReconciler} does it. Who proposes may look at a sight
 * that is old, and is another one every time.
 */
final class MoveWorld {
    static final int MEMBERS = 3;
    private static final Duration DELAY = Duration.ofMinutes(5);

    private final Random random;
    private final CatalogueEngine engine = new CatalogueEngine();
    private final MapRows rows = new MapRows();
    private final Map<String, Set<Integer>> hosted = new TreeMap<>();
    private final Map<Integer, Set<String>> members = new HashMap<>();
    private final Set<String> dead = new TreeSet<>();
    private final Set<String> unreached = new TreeSet<>();
    private final Set<String> shutOut = new TreeSet<>();
    private final Set<String> fixed = new TreeSet<>();
    private final Map<Integer, Integer> poolCounts = new TreeMap<>();
    private final TargetPlacement wanted =
            new TargetPlacement(new PlacementSettings(ReplicationFactor.fixed(MEMBERS), DELAY));
    private final List<PlacementSnapshot> sights = new ArrayList<>();
    private long seq;
    private int made;

    MoveWorld(Random random, int nodes, int segments) {
        this.random = random;
        engine.load(rows, null);
        List<NodeEntry> memberList =
                IntStream.range(0, nodes).mapToObj(i -> entry()).toList();
        HashRing ring =
                HashRing.of(7, 150, memberList.stream().map(NodeEntry::nodeId).toList());
        List<List<String>> replicaSets = RingPlanner.assign(ring, segments, MEMBERS);
        decide(new Command.FoundCluster(new ClusterPlan(1, "c", memberList, segments, 7, 1, 150, replicaSets)));
    }

    private NodeEntry entry() {
        String id = "n" + made++;
        hosted.put(id, new HashSet<>());
        return new NodeEntry(id, id, id + ":2", id + ":3", id + ":0", id + ":1");
    }

    Outcome decide(Command command) {
        Applied applied = engine.apply(new Batch(1, List.of(new Envelope(1, command))), 1, ++seq);
        rows.commit(applied.updates());
        plan().groups().filter(segment -> !members.containsKey(segment)).forEach(segment -> {
            members.put(segment, new TreeSet<>(plan().voters(segment)));
            plan().voters(segment).forEach(founder -> hosted.get(founder).add(segment));
        });
        ClusterChanges changes = changes();
        assertThat(changes.moves()).hasSizeLessThanOrEqualTo(ClusterChanges.MOVES_MAX);
        assertThat(changes.moves().stream().map(ReplicaMove::segment)).doesNotHaveDuplicates();
        return applied.outcomes().get(0);
    }

    ClusterPlan plan() {
        return PlanCodec.decode(ByteBuffer.wrap(rows.get(CatalogueKeys.plan())));
    }

    ClusterChanges changes() {
        byte[] row = rows.get(CatalogueKeys.changes());
        return row == null ? ClusterChanges.NONE : ChangesCodec.decode(ByteBuffer.wrap(row));
    }

    /* --------------- what happens --------------- */

    void join() {
        decide(new Command.IssueToken("t" + made, 9));
        NodeEntry entry = entry();
        decide(new Command.AdmitNode(entry, "t" + (made - 1)));
    }

    void leave(String node) {
        decide(new Command.MarkNode(node, null, MembershipState.LEAVING));
    }

    void drain(String node, boolean undo) {
        decide(new Command.MarkNode(node, null, undo ? MembershipState.ACTIVE : MembershipState.DRAINING));
    }

    void die(String node) {
        dead.add(node);
    }

    /** It answers heartbeats, but no other node gets to its Raft port. */
    void closePort(String node) {
        unreached.add(node);
    }

    /** After a while in which no group got to take it in. */
    void shutOut(String node) {
        shutOut.add(node);
    }

    void comeBack(String node) {
        dead.remove(node);
    }

    void remove(String node) {
        decide(new Command.MarkNode(node, null, MembershipState.REMOVED));
        if (changes().membershipState(node) == MembershipState.REMOVED) {
            plan().segments()
                    .filter(segment -> members.get(segment).equals(Set.of(node)))
                    .forEach(segment -> recover(segment, node));
        }
    }

    /** What an operator does about a segment that was on the dead node alone: it goes on from another one's copy. */
    private void recover(int segment, String lost) {
        String heir = plan().nodes().stream()
                .map(NodeEntry::nodeId)
                .filter(node -> !node.equals(lost) && !dead.contains(node))
                .findFirst()
                .orElseThrow();
        int number = 2 + (int) seq;
        decide(new Command.RecoverSegment(
                new Incarnation(segment, number, seq, Position.start(segment, number - 1, 9), List.of(heir), false)));
        hosted.get(lost).remove(segment);
        hosted.get(heir).add(segment);
        members.put(segment, new TreeSet<>(Set.of(heir)));
    }

    /** A pool with one replica; the first one on a node makes a segment there. */
    Outcome lonePool() {
        return decide(new Command.CreatePool(nextSpec().withReplicas(1), List.of()));
    }

    void finalizeUpgrade() {
        decide(new Command.RaiseFeatureLevel(FeatureLevel.HIGHEST, List.copyOf(hosted.keySet())));
    }

    /** The node's configuration sets cluster.segments. */
    void fixSegments(String node) {
        fixed.add(node);
    }

    /** Creates a replicated pool, and returns its segment. */
    int pool() {
        int segment = ((Outcome.Accepted) decide(new Command.CreatePool(nextSpec(), List.of())))
                .pool()
                .segment();
        poolCounts.merge(segment, 1, Integer::sum);
        return segment;
    }

    /** Returns the number of replicated pools of which each node is the preferred leader. */
    List<Integer> ledPools() {
        ClusterPlan plan = plan();
        return plan.nodes().stream()
                .map(node -> plan.ringSegments().stream()
                        .filter(segment -> plan.voters(segment).get(0).equals(node.nodeId()))
                        .mapToInt(segment -> poolCounts.getOrDefault(segment, 0))
                        .sum())
                .toList();
    }

    private PoolSpec nextSpec() {
        int number = made++;
        Prefix cidr = Prefix.masked(Family.IPV4, 0, (long) number << 8, 24);
        return new PoolSpecBuilder("p" + number, "s", cidr, 32, null, List.of(), List.of(), 0, Map.of()).build();
    }

    Set<String> dead() {
        return dead;
    }

    /** One thing at random: somebody does his part, or somebody proposes, perhaps late. */
    void step() {
        PlacementSnapshot now = sight();
        sights.add(now);
        if (sights.size() > 4) {
            sights.remove(0);
        }
        switch (random.nextInt(3)) {
            case 0 -> propose(random.nextInt(4) == 0 ? sights.get(0) : now);
            case 1 -> nodesAct();
            default -> leadersAct();
        }
    }

    private void propose(PlacementSnapshot sight) {
        Optional<? extends Command> command = new ProgressEvaluator(wanted).next(sight);
        command = command.isPresent() ? command : new RingGrowth(wanted).next(sight);
        command = command.isPresent() ? command : new MoveSelector(wanted).choose(sight);
        command.ifPresent(this::decide);
    }

    /** Each living node creates and removes groups, as the plan and the leader say. */
    private void nodesAct() {
        ClusterPlan plan = plan();
        hosted.forEach((node, groups) -> {
            if (dead.contains(node) || !plan.names(node)) {
                return;
            }
            for (int segment = 0; segment < plan.groupCount(); segment++) {
                ReplicaMove move = changes().moveOf(segment);
                boolean configured = plan.votersBySegment().get(segment).contains(node)
                        || (move != null && move.to().equals(node));
                if (configured && random.nextBoolean()) {
                    groups.add(segment);
                } else if (!configured && !members.get(segment).contains(node)) {
                    groups.remove(segment);
                }
            }
        });
    }

    /** One change of one group, if a majority lives. */
    private void leadersAct() {
        ClusterPlan plan = plan();
        int segment = random.nextInt(plan.groupCount());
        Set<String> now = members.get(segment);
        if (now.stream().filter(dead::contains).count() * 2 >= now.size()) {
            return;
        }
        List<String> replicaSets = plan.votersBySegment().get(segment);
        Optional<String> newcomer = replicaSets.stream()
                .filter(node -> !now.contains(node) && hosted.get(node).contains(segment))
                .filter(node -> !dead.contains(node) && !unreached.contains(node))
                .findFirst();
        Optional<String> old =
                now.stream().filter(node -> !replicaSets.contains(node)).findFirst();
        newcomer.ifPresent(now::add);
        if (old.isPresent() && (newcomer.isPresent() || now.containsAll(replicaSets))) {
            now.remove(old.get());
        }
        assertThat(now).isNotEmpty();
    }

    /* --------------- what is seen --------------- */

    PlacementSnapshot sight() {
        ClusterPlan plan = plan();
        Map<String, NodeView> nodes = new TreeMap<>();
        for (NodeEntry entry : plan.nodes()) {
            String node = entry.nodeId();
            Map<Integer, Long> copies = new HashMap<>();
            plan.groups().forEach(segment -> copies.put(segment, 1L));
            boolean lives = !dead.contains(node);
            nodes.put(
                    node,
                    new NodeView(
                            lives ? State.UP : State.DOWN,
                            lives ? 0 : DELAY.toMillis() + 1,
                            Set.copyOf(hosted.get(node)),
                            copies,
                            fixed.contains(node)));
        }
        Map<Integer, Set<String>> said = new HashMap<>();
        members.forEach((segment, group) -> said.put(segment, Set.copyOf(group)));
        return new PlacementSnapshot(plan, changes(), nodes, said, Set.copyOf(shutOut), Map.copyOf(poolCounts));
    }

    /** Nothing is left to do, and the plan, the groups and the ring agree. */
    boolean settled() {
        PlacementSnapshot sight = sight();
        return sight.changes().moves().isEmpty()
                && new ProgressEvaluator(wanted).next(sight).isEmpty()
                && new RingGrowth(wanted).next(sight).isEmpty()
                && new MoveSelector(wanted).choose(sight).isEmpty()
                && sight.segments()
                        .allMatch(segment ->
                                Set.copyOf(sight.assignedNodes(segment)).equals(members.get(segment)))
                && sight.plan().nodes().stream().allMatch(entry -> isTidy(entry.nodeId()));
    }

    /** A living node runs the groups that it is a member of, and no others. */
    private boolean isTidy(String node) {
        return dead.contains(node)
                || members.entrySet().stream()
                        .allMatch(group -> group.getValue().contains(node)
                                == hosted.get(node).contains(group.getKey()));
    }
}
