package io.nexus.cluster.membership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.membership.placement.PlacementSnapshot.NodeView;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.statemachine.command.Command.AdvanceMove;
import io.nexus.statemachine.command.Command.BeginMove;
import io.nexus.statemachine.command.Command.MarkNode;
import io.nexus.statemachine.command.Command.MembershipCommand;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.ReplicaMove.Phase;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One segment and the meta group; a, b and c have all replicas, d is new. */
final class NextMoveTest {
    private static final Duration DELAY = Duration.ofMinutes(5);

    private final TargetPlacement wanted =
            new TargetPlacement(new PlacementSettings(ReplicationFactor.fixed(3), DELAY));
    private final Map<String, NodeView> nodes = new TreeMap<>();
    private ClusterPlan plan = plan("a", "b", "c", "d");
    private ClusterChanges changes = ClusterChanges.NONE;
    private final Map<Integer, Set<String>> members = new HashMap<>();
    private final Set<String> shutOut = new HashSet<>();

    @BeforeEach
    void everybodyIsThere() {
        Set.of("a", "b", "c").forEach(node -> up(node, 0, 1));
        up("d");
        members.put(0, Set.of("a", "b", "c"));
        members.put(1, Set.of("a", "b", "c"));
    }

    @Test
    void leavingNode_isReplaced() {
        changes = changes.with("a", MembershipState.LEAVING);
        assertThat(next()).contains(new BeginMove(1, 0, "a", "d"));
    }

    @Test
    void leavingNode_waits_whileAnotherMemberIsMissing() {
        changes = changes.with("a", MembershipState.LEAVING);
        silent("c", 1_000);
        assertThat(next()).isEmpty();
    }

    @Test
    void silentNode_isReplacedAfterTheDelay_andThatWaitsForNothing() {
        silent("c", DELAY.toMillis());
        assertThat(next()).isEmpty();
        silent("c", DELAY.toMillis() + 1);
        assertThat(next()).contains(new BeginMove(1, 0, "c", "d"));
        assertThat(degraded().warnings()).singleElement().asString().contains("node c does not answer", "[0, 1]");
    }

    @Test
    void silentNode_withoutASpare_keepsItsReplicas() {
        plan = plan("a", "b", "c");
        nodes.remove("d");
        silent("c", DELAY.toMillis() * 9);
        assertThat(next()).isEmpty();
        assertThat(degraded().warnings()).singleElement().asString().contains("no spare node");
    }

    @Test
    void lostMajority_isToldAsWhatItIs_andHowToGoOn() {
        silent("b", 1_000);
        silent("c", 1_000);
        members.clear();
        assertThat(degraded().segments()).containsExactly(0, 1);
        assertThat(degraded().warnings())
                .singleElement()
                .asString()
                .contains("as seen from this node", "[0, 1]", "no majority", "cut off", "b, c", "segment recover");
    }

    @Test
    void lostMajority_doesNotCallARunningNodeDown() {
        silent("b", 1_000);
        silent("c", 1_000);
        nodes.put("a", new NodeView(State.UP, 0, Set.of(0, 1), Map.of(), false));
        members.clear();
        assertThat(degraded().warnings())
                .singleElement()
                .asString()
                .contains("these nodes are down: b, c.", "without a usable replica of some of them: a.");
    }

    @Test
    void lostMajority_isTold_alsoWhereAReplicaIsOnItsWay() {
        silent("b", 1_000);
        silent("c", 1_000);
        members.clear();
        changes = changes.begin(1, "c", "d", Phase.SWITCH, 0);
        assertThat(degraded().warnings()).singleElement().asString().contains("[0, 1]", "no majority");
    }

    @Test
    void segmentWithALeader_hasItsMajority_whateverItsCopiesAreLike() {
        silent("b", 1_000);
        nodes.put("c", new NodeView(State.UP, 0, Set.of(0, 1), Map.of(0, 5_000L), false));
        assertThat(degraded().segments()).containsExactly(0, 1);
        assertThat(degraded().warnings())
                .extracting(Warning::message)
                .hasSize(2)
                .anySatisfy(text -> assertThat(text).contains("node c is up but not ready", "[1]"))
                .noneMatch(text -> text.contains("no majority"));
    }

    @Test
    void segmentThatWentOnWithOneMember_isShort_untilSomebodyIsThereForTheOthers() {
        plan = plan("a", "b", "c").withVoters(1, replicaSets -> List.of("a"));
        silent("b", 1_000);
        silent("c", 1_000);
        nodes.remove("d");
        assertThat(degraded().segments()).containsExactly(0, 1);
        assertThat(degraded().warnings())
                .extracting(Warning::message)
                .anySatisfy(text -> assertThat(text)
                        .contains("segments [1]", "fewer voting replicas", "b, c", "nexus remove --dead"));
        up("b", 0);
        assertThat(degraded().warnings())
                .extracting(Warning::message)
                .as("its turn comes")
                .noneMatch(text -> text.contains("fewer voting replicas"));
    }

    @Test
    void removedNode_isReplacedAtOnce() {
        silent("c", 1);
        changes = changes.with("c", MembershipState.REMOVED);
        assertThat(next()).contains(new BeginMove(1, 0, "c", "d"));
    }

    @Test
    void newcomer_withLeftovers_orNotActive_orDrained_getsNothing() {
        changes = changes.with("a", MembershipState.LEAVING);
        up("d", 0, 1);
        assertThat(next().stream().toList())
                .as("its old groups are not gone yet")
                .filteredOn(BeginMove.class::isInstance)
                .isEmpty();
        up("d");
        changes = changes.with("d", MembershipState.JOINING);
        assertThat(next().stream().toList())
                .as("nor is its replica given up meanwhile")
                .filteredOn(BeginMove.class::isInstance)
                .isEmpty();
        changes = changes.with("d", MembershipState.DRAINING);
        assertThat(next().stream().toList())
                .filteredOn(BeginMove.class::isInstance)
                .isEmpty();
    }

    @Test
    void joiningNode_isActiveWhenItsCopiesAreLevel() {
        changes = changes.with("d", MembershipState.JOINING);
        nodes.put("d", new NodeView(State.UP, 0, Set.of(), Map.of(0, 5_000L), false));
        assertThat(progress()).isEmpty();
        up("d");
        assertThat(progress()).contains(new MarkNode("d", MembershipState.JOINING, MembershipState.ACTIVE));
    }

    @Test
    void move_goesOnWithWhatIsSeen() {
        changes = changes.begin(1, "a", "d", Phase.PREPARE, 0);
        assertThat(progress()).isEmpty();
        up("d", 1);
        assertThat(progress()).contains(new AdvanceMove(1, Phase.PREPARE, false));
        changes = changes.advanced(changes.moves().get(0).at(Phase.SWITCH));
        plan = plan.withVoters(1, replicaSets -> List.of("d", "b", "c"));
        assertThat(progress()).isEmpty();
        members.put(1, Set.of("a", "b", "c", "d"));
        assertThat(progress()).as("a change of members is under way").isEmpty();
        members.put(1, Set.of("b", "c", "d"));
        assertThat(progress()).contains(new AdvanceMove(1, Phase.SWITCH, false));
        changes = changes.advanced(changes.moves().get(0).at(Phase.RETIRE));
        assertThat(progress()).as("the old member runs").isEmpty();
        up("a", 0);
        assertThat(progress()).contains(new AdvanceMove(1, Phase.RETIRE, false));
    }

    @Test
    void move_toANodeThatFellSilent_isGivenUp_untilTheGroupHasTakenItIn() {
        changes = changes.begin(1, "a", "d", Phase.PREPARE, 0);
        silent("d", 15_001);
        assertThat(progress()).contains(new AdvanceMove(1, Phase.PREPARE, true));
        changes = changes.advanced(changes.moves().get(0).at(Phase.SWITCH));
        assertThat(progress()).isEmpty();
        silent("d", DELAY.toMillis() + 1);
        assertThat(progress()).contains(new AdvanceMove(1, Phase.SWITCH, true));
        members.put(1, Set.of("b", "c", "d"));
        assertThat(progress()).contains(new AdvanceMove(1, Phase.SWITCH, false));
    }

    @Test
    void move_toANodeThatNoGroupGetsToTakeIn_orThatIsToLeave_isGivenUp() {
        changes = changes.begin(1, "a", "d", Phase.SWITCH, 0);
        plan = plan.withVoters(1, replicaSets -> List.of("d", "b", "c"));
        up("d", 1);
        assertThat(progress()).isEmpty();
        changes = changes.with("d", MembershipState.LEAVING);
        assertThat(progress()).contains(new AdvanceMove(1, Phase.SWITCH, true));
        changes = changes.with("d", MembershipState.ACTIVE);
        shutOut.add("d");
        assertThat(progress()).contains(new AdvanceMove(1, Phase.SWITCH, true));
        assertThat(degraded().warnings()).singleElement().asString().contains("node d answers", "Raft port, d:3");
        members.put(1, Set.of("d", "b", "c"));
        assertThat(progress()).as("it is in").contains(new AdvanceMove(1, Phase.SWITCH, false));
    }

    @Test
    void segmentWithoutALeader_takesNoTurnOfThoseThatCanBeRepaired() {
        silent("c", DELAY.toMillis() + 1);
        members.remove(0);
        assertThat(next()).contains(new BeginMove(1, 1, "c", "d"));
    }

    @Test
    void departingNode_isNoMember_whenNothingIsLeft() {
        changes = changes.with("d", MembershipState.LEAVING);
        up("d", 1);
        assertThat(progress()).as("its group still runs").isEmpty();
        up("d");
        members.remove(1);
        assertThat(progress()).as("no leader says who the members are").isEmpty();
        members.put(1, Set.of("a", "b", "c"));
        assertThat(progress()).contains(new MarkNode("d", MembershipState.LEAVING, null));
    }

    private Optional<MembershipCommand> next() {
        return new MoveSelector(wanted).choose(sight());
    }

    private Optional<MembershipCommand> progress() {
        return new ProgressEvaluator(wanted).next(sight());
    }

    private Degradation degraded() {
        return Degradation.of(sight(), wanted, segment -> false, node -> false);
    }

    private PlacementSnapshot sight() {
        return new PlacementSnapshot(plan, changes, nodes, members, shutOut, Map.of());
    }

    private void up(String node, int... hosted) {
        Set<Integer> groups = new HashSet<>();
        for (int segment : hosted) {
            groups.add(segment);
        }
        nodes.put(node, new NodeView(State.UP, 0, groups, Map.of(0, 5_000L, 1, 5_000L), false));
    }

    private void silent(String node, long millis) {
        NodeView seen = nodes.get(node);
        nodes.put(node, new NodeView(State.DOWN, millis, seen.hosted(), seen.replicaSeqs(), false));
    }

    private static ClusterPlan plan(String... names) {
        List<NodeEntry> entries = Stream.of(names)
                .map(name -> new NodeEntry(name, name, name + ":2", name + ":3", name + ":0", name + ":1"))
                .toList();
        return new ClusterPlan(1, "x", entries, 1, 7, 1, 150, List.of(List.of("a", "b", "c"), List.of("a", "b", "c")));
    }
}
