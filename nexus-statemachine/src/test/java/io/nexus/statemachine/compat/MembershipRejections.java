package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.CatalogueWorkload.node;

import io.nexus.crdt.Position;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.JoinToken;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.ReplicaMove;
import java.util.List;

/** Makes a newly bootstrapped meta group store each rejection of a change to the membership or the topology. */
final class MembershipRejections {
    private final CommandScript script;

    MembershipRejections(CommandScript script) {
        this.script = script;
    }

    void run() {
        topology();
        addresses();
        moves();
        admission();
        states();
    }

    private void topology() {
        ClusterPlan plan = script.plan();
        script.reject(new Command.FoundCluster(
                new ClusterPlan(1, "c2", plan.nodes(), 2, 42, 2, 150, plan.votersBySegment())));
        script.reject(new Command.RaiseFeatureLevel(FeatureLevel.LEVEL_1, List.of("n1")));
        script.reject(new Command.ReplaceNode("n8", node("n9")));
        script.reject(new Command.ReplaceNode("n1", node("n2")));
        script.reject(recover(9, 2, List.of("n1")));
        script.reject(recover(1, 1, List.of("n1")));
        script.reject(recover(1, 2, List.of("n1", "n9")));
    }

    private static Command recover(int segment, int number, List<String> members) {
        return new Command.RecoverSegment(
                new Incarnation(segment, number, 77, Position.start(segment, 0, 9), members, true));
    }

    private void addresses() {
        script.reject(new Command.ChangeNodeAddresses(version(), node("n9")));
        script.reject(new Command.ChangeNodeAddresses(version() + 1, entry("n1", "n1", "elsewhere")));
        script.reject(new Command.ChangeNodeAddresses(version(), entry("n1", "n1", "n2")));
        script.reject(new Command.ChangeNodeAddresses(version(), entry("n1", "n2", "elsewhere")));
        script.reject(new Command.ChangeNodeAddresses(version(), entry("n1", "n1", "127.0.0.1")));
        // From here on, a text shows whether it names this node by its id or by its name.
        script.accept(new Command.ChangeNodeAddresses(version(), entry("n3", "third", "n3")));
        script.reject(new Command.ChangeNodeAddresses(version(), entry("n1", "n1", "n3")));
        script.reject(new Command.RaiseFeatureLevel(FeatureLevel.LEVEL_1, List.of("n1", "n2")));
    }

    private void moves() {
        script.reject(new Command.PreferOwner(version() + 1, 1, "n1"));
        script.reject(new Command.AddSegment(version() + 1, List.of("n1")));
        script.reject(new Command.BeginMove(version() + 1, 2, "n3", "n2"));
        script.reject(new Command.BeginMove(version(), 9, "n3", "n2"));
        script.reject(new Command.BeginMove(version(), 2, "n2", ""));
        script.reject(new Command.BeginMove(version(), 2, "", ""));
        script.reject(new Command.BeginMove(version(), 2, "n3", "n1"));
        script.accept(new Command.BeginMove(version(), 1, "n2", ""));
        script.reject(new Command.BeginMove(version(), 1, "n3", ""));
        script.reject(new Command.AdvanceMove(1, ReplicaMove.Phase.SWITCH, true));
        script.accept(new Command.BeginMove(version(), 2, "n3", "n2"));
        script.reject(new Command.BeginMove(version(), 0, "n3", ""));
    }

    private void admission() {
        script.reject(new Command.IssueToken("late", script.nowMillis()));
        script.acceptMany(JoinToken.TOKENS_MAX, i -> new Command.IssueToken("t" + i, script.nowMillis() + 1_000));
        script.reject(new Command.IssueToken("surplus", script.nowMillis() + 1_000));
        script.reject(new Command.AdmitNode(node("n4"), "unknown"));
        script.reject(new Command.AdmitNode(entry("n3", "n4", "n4"), "t0"));
        script.reject(new Command.AdmitNode(entry("n4", "n4", "n3"), "t0"));
        script.reject(new Command.AdmitNode(entry("n4", "third", "n4"), "t0"));
        script.acceptMany(ClusterPlan.NODES_MAX - 3, i -> new Command.AdmitNode(node("n" + (4 + i)), "t" + i));
        script.reject(new Command.AdmitNode(node("n10"), "t0"));
        script.reject(new Command.AdmitNode(node("n10"), "t10"));
        script.advanceClock(1_000);
        script.reject(new Command.AdmitNode(node("n10"), "t10"));
    }

    /** The texts contain the name of every {@link MembershipState}. */
    private void states() {
        script.reject(new Command.MarkNode("n10", null, MembershipState.ACTIVE));
        for (MembershipState expected : MembershipState.values()) {
            if (expected != MembershipState.ACTIVE) {
                script.reject(new Command.MarkNode("n3", expected, MembershipState.LEAVING));
            }
        }
        script.reject(new Command.MarkNode("n3", null, MembershipState.JOINING));
        script.reject(new Command.MarkNode("n4", null, MembershipState.DRAINING));
        script.reject(new Command.MarkNode("n3", null, null));
        script.accept(new Command.MarkNode("n1", null, MembershipState.LEAVING));
        script.accept(new Command.MarkNode("n2", null, MembershipState.REMOVED));
        script.reject(new Command.MarkNode("n3", null, MembershipState.LEAVING));
    }

    private long version() {
        return script.plan().version();
    }

    private static NodeEntry entry(String id, String name, String host) {
        return new NodeEntry(id, name, host + ":9002", host + ":9003", host + ":9000", host + ":9001");
    }
}
