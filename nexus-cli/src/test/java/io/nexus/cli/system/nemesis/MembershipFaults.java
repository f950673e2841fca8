package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.nemesis.Fault.Act;
import io.nexus.cli.system.nemesis.Fault.Layer;
import io.nexus.cli.system.nemesis.Fault.Reach;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Nodes that come, go and are drained as docs/operations/membership.md tells it: no faults, until something happens meanwhile. */
final class MembershipFaults {
    /** The promise for each replica that moves, when nothing else is wrong. */
    private static final Duration MOVE = Duration.ofSeconds(2);
    /** A node dies while replicas move: an election. */
    private static final Duration ELECTION = Duration.ofSeconds(5);

    private static final int KILLS = 3;

    private MembershipFaults() {}

    static List<Fault> all() {
        Guest guest = new Guest();
        return List.of(
                fault("a node joins, one leaves", Reach.ONE, MOVE, guest::inject, guest::heal),
                fault(
                        "kill -9 while nodes join and leave",
                        Reach.ALL,
                        ELECTION,
                        MembershipFaults::killMeanwhile,
                        Act.NOTHING),
                fault("dead node removed, another joins", Reach.ALL, ELECTION, MembershipFaults::replace, Act.NOTHING),
                fault("drain and restart in turn", Reach.ALL, MOVE, MembershipFaults::drainInTurn, Act.NOTHING));
    }

    private static Fault fault(String name, Reach reach, Duration resume, Act inject, Act heal) {
        return new Fault(name, Layer.MEMBERSHIP, reach, Set.of(), 3, 500, resume, inject, heal);
    }

    /** Another fault comes either while a node joins or while one leaves. */
    private static final class Guest {
        private @Nullable LabNode leaving;

        void inject(Scene scene, LabNode victim) {
            MembershipOperator membership = MembershipOperator.of(scene);
            int nodes = scene.lab().size() + 1;
            membership.join();
            if (membership.scene().random().nextBoolean()) {
                membership.awaitSettled(nodes);
                leaving = membership.any(node -> node != victim);
                membership.leave(leaving);
            }
            membership.awaitMove(leaving == null ? nodes : nodes - 1, leaving);
            scene.say("  on their way: " + membership.moves());
        }

        void heal(Scene scene, LabNode victim) {
            MembershipOperator membership = MembershipOperator.of(scene);
            LabNode goes = leaving;
            if (goes == null) {
                membership.awaitSettled(scene.lab().size());
                goes = membership.any(node -> true);
                membership.leave(goes);
            }
            leaving = null;
            membership.seeOff(goes);
            membership.awaitSettled(scene.lab().size());
        }
    }

    private static void killMeanwhile(Scene scene, LabNode victim) {
        MembershipOperator membership = MembershipOperator.of(scene);
        int nodes = scene.lab().size();
        membership.join();
        killSome(membership, nodes + 1, null);
        membership.awaitSettled(nodes + 1);
        LabNode leaving = membership.any(node -> true);
        membership.leave(leaving);
        killSome(membership, nodes, leaving);
        membership.seeOff(leaving);
        membership.awaitSettled(nodes);
    }

    /** One after the other, so that never two are away. Who was killed on its way out may be gone when it is back. */
    private static void killSome(MembershipOperator membership, int nodes, @Nullable LabNode leaving) {
        Scene scene = membership.scene();
        for (int i = 0; i < KILLS && membership.awaitMove(nodes, leaving); i++) {
            LabNode victim = membership.any(node -> true);
            scene.say("  kill -9 of " + victim.name() + ", on their way: " + membership.moves());
            victim.process().kill();
            scene.letLoadRun(scene.random().nextInt(3000));
            victim.process().start();
            if (victim == leaving) {
                membership.awaitBackOrGone(victim);
            } else {
                scene.bringBack(victim);
            }
        }
    }

    private static void replace(Scene scene, LabNode victim) {
        MembershipOperator membership = MembershipOperator.of(scene);
        int nodes = scene.lab().size();
        victim.process().kill();
        boolean newcomerFirst = scene.random().nextBoolean();
        if (newcomerFirst) {
            membership.join();
        }
        membership.bury(victim);
        if (!newcomerFirst) {
            membership.join();
        }
        membership.awaitSettled(nodes);
    }

    /** The rolling restart as it is written down. Nobody may notice: what clients ask is answered in their time. */
    private static void drainInTurn(Scene scene, LabNode victim) {
        long before = scene.load().unansweredWrites();
        for (LabNode node : scene.shuffled()) {
            String server = node.grpcAddress();
            node.operator().succeed("drain", node.name(), "-s", server);
            assertThat(node.process().stop())
                    .as("%s stops in time", node.name())
                    .isTrue();
            node.process().start();
            node.operator().succeed("status", "--wait", "120", "-s", server);
            scene.awaitReplicas(node);
            node.operator().succeed("drain", node.name(), "--undo", "-s", server);
        }
        assertThat(scene.load().unansweredWrites() - before)
                .as("writes that were not answered during the restart of drained nodes")
                .isZero();
    }
}
