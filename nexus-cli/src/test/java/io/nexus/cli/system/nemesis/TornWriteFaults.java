package io.nexus.cli.system.nemesis;

import io.nexus.cli.system.lab.Ability;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.nemesis.Fault.Layer;
import io.nexus.cli.system.nemesis.Fault.Reach;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Power cuts that leave only a part of an append on the disk. No node has acknowledged that append, so every node must
 * start without help.
 */
final class TornWriteFaults {
    private static final Duration RESUME = Duration.ofSeconds(5);

    private TornWriteFaults() {}

    static List<Fault> all() {
        return List.of(
                new Fault(
                        "torn power cut",
                        Layer.DISK,
                        Reach.ONE,
                        Set.of(Ability.DISKS),
                        2,
                        1000,
                        RESUME,
                        (scene, victim) -> cutPower(scene, List.of(victim)),
                        Scene::bringBack),
                new Fault(
                        "torn power cut of all",
                        Layer.DISK,
                        Reach.ALL,
                        Set.of(Ability.DISKS),
                        1,
                        500,
                        Scene.READY,
                        (scene, victim) -> cutPowerOfAll(scene),
                        ProcessFaults::awaitAll));
    }

    private static void cutPowerOfAll(Scene scene) throws IOException {
        List<LabNode> nodes = scene.shuffled();
        cutPower(scene, nodes);
        nodes.forEach(node -> node.process().start());
        // Reports a node that refuses its log at once, while the others would wait for a quorum.
        Scene.await(
                Scene.READY,
                () -> nodes.stream().anyMatch(node -> !node.process().running())
                        || nodes.stream().allMatch(node -> LogTail.ready(node.process())));
        for (LabNode node : nodes) {
            if (!node.process().running()) {
                throw new AssertionError(node.name() + " does not start after a torn power cut, exit code "
                        + node.process().exitCode().orElse(-1) + "; see "
                        + node.process().log());
            }
        }
    }

    private static void cutPower(Scene scene, List<LabNode> nodes) throws IOException {
        // Only a load that is being served produces appends. A paired fault can prevent that, so this is no
        // requirement.
        Scene.await(Patience.of(RESUME), () -> scene.load().pauses().firstMillis() > 0);
        scene.lab().cutPowerDuringAppends(nodes, scene.random());
        for (LabNode node : nodes) {
            int torn = (int)
                    OpenLog.below(node.data()).stream().filter(OpenLog::isTorn).count();
            scene.say("  torn Raft logs on " + node.name() + ": " + torn);
            scene.report().tally("torn power cuts, counted per node", 1);
            scene.report().tally("torn power cuts that tore a Raft log", Math.min(torn, 1));
        }
    }
}
