package io.nexus.cli.system.nemesis;

import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Port;
import io.nexus.cli.system.lab.Shape;
import io.nexus.cli.system.lab.Shape.Link;
import io.nexus.cli.system.nemesis.Fault.Layer;
import io.nexus.cli.system.nemesis.Fault.Reach;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Nodes that do not hear each other, or badly. Clients reach all of them all the time. */
final class NetworkFaults {
    private static final int HOLD = 5000;
    private static final Duration RESUME = Duration.ofSeconds(5);
    /** Who is heard and hears nothing goes on asking for votes, or goes on leading until a majority is silent. */
    private static final Duration RESUME_ONE_WAY = Duration.ofSeconds(10);
    /** A call takes some round trips of 400 ms, and every fifth packet is sent twice. */
    private static final Duration RESUME_LOSSY = Duration.ofSeconds(30);

    private NetworkFaults() {}

    /** From the number of nodes and of the victim. */
    @FunctionalInterface
    private interface Cut {
        Shape of(int nodes, int victim);
    }

    static List<Fault> all() {
        return List.of(
                fault("partition: one alone", 2, RESUME, (nodes, victim) -> Shape.halves(nodes, Set.of(victim))),
                fault("partition: half", 4, RESUME, NetworkFaults::half),
                fault("partition: bridge", 3, RESUME_ONE_WAY, NetworkFaults::bridge),
                fault("partition: majority ring", 5, RESUME_ONE_WAY, (nodes, victim) -> Shape.ring(nodes)),
                new Fault(
                        "partition: one port in one direction",
                        Layer.NETWORK,
                        Reach.ONE,
                        Set.of(),
                        3,
                        HOLD,
                        RESUME_ONE_WAY,
                        NetworkFaults::blockPort,
                        (scene, victim) -> scene.lab().healNetwork()),
                fault("one-way: hears nobody", 2, RESUME_ONE_WAY, Shape::deaf),
                fault("one-way: heard by nobody", 2, RESUME_ONE_WAY, Shape::mute),
                fault("20 % loss, 200 ms delay", 2, RESUME_LOSSY, (nodes, victim) -> lossy(nodes))
                        .with(Fault.Trait.DEGRADES_ALL_LINKS));
    }

    /** The others elect a new leader, but can still send reads to the old one, which does not learn of the new term. */
    static Fault raftPortOfLeader() {
        return new Fault(
                        "partition: the Raft port of a leader",
                        Layer.NETWORK,
                        Reach.ONE,
                        Set.of(),
                        3,
                        HOLD,
                        RESUME_ONE_WAY,
                        (scene, victim) -> scene.others(victim).forEach(other -> {
                            scene.lab().dropPackets(victim, other, Port.RAFT);
                            scene.lab().dropPackets(other, victim, Port.RAFT);
                        }),
                        (scene, victim) -> scene.lab().healNetwork())
                .with(Fault.Trait.HITS_LEADER);
    }

    static Shape lossy(int nodes) {
        return Shape.all(nodes, new Link(20, 200, 20));
    }

    /** The victim is beside the bridge, so that a quorum remains if a second fault stops the victim. */
    private static Shape bridge(int nodes, int victim) {
        return Shape.bridge(nodes, (victim + 1) % nodes);
    }

    /** Breaks what a leader on the victim needs: a node cannot forward to it, or it cannot replicate to that node. */
    private static void blockPort(Scene scene, LabNode victim) {
        LabNode other =
                scene.others(victim).get(scene.random().nextInt(scene.lab().size() - 1));
        if (scene.random().nextBoolean()) {
            scene.lab().dropPackets(other, victim, Port.PEER);
        } else {
            scene.lab().dropPackets(victim, other, Port.RAFT);
        }
    }

    private static Shape half(int nodes, int victim) {
        Set<Integer> side = new HashSet<>();
        for (int i = 0; i < (nodes - 1) / 2; i++) {
            side.add((victim + i) % nodes);
        }
        return Shape.halves(nodes, side);
    }

    /** Moves the spared voters two and three places after the victim, where every shape of five nodes connects them. */
    private static List<Integer> places(Scene scene, LabNode victim) {
        List<LabNode> nodes = scene.lab().nodes();
        List<LabNode> order = new ArrayList<>(nodes);
        int place = nodes.indexOf(victim) + 2;
        for (LabNode voter :
                scene.sparedVoters().stream().filter(nodes::contains).toList()) {
            Collections.swap(order, order.indexOf(voter), place++ % order.size());
        }
        return order.stream().map(nodes::indexOf).toList();
    }

    private static Fault fault(String name, int nodesMin, Duration resume, Cut cut) {
        return new Fault(
                name,
                Layer.NETWORK,
                Reach.ONE,
                Set.of(),
                nodesMin,
                HOLD,
                resume,
                (scene, victim) -> scene.lab()
                        .shape(cut.of(scene.lab().size(), scene.lab().nodes().indexOf(victim))
                                .among(scene.lab().size(), places(scene, victim))),
                (scene, victim) -> scene.lab().healNetwork());
    }
}
