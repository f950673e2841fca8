package io.nexus.cli.system.nemesis;

import io.nexus.api.client.NexusClient;
import io.nexus.cli.system.lab.Ability;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.nemesis.Fault.Layer;
import io.nexus.cli.system.nemesis.Fault.Reach;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Disks whose syncs are slow but return. The nodes must not mistake them for stalled ones. */
final class SlowDiskFaults {
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);
    private static final Duration SLOW = Duration.ofSeconds(25);
    /** Leaves room for the leader balancer and a membership change, which each raise the term by one. */
    private static final long MAX_TERM_RISE = 2;

    private static final long POLL_MILLIS = 500;

    private SlowDiskFaults() {}

    static List<Fault> all() {
        return List.of(
                fault("slow disk", Reach.ONE, (scene, victim) -> List.of(victim))
                        .with(Fault.Trait.HITS_LEADER),
                fault(
                        "slow disks of all",
                        Reach.ALL,
                        (scene, victim) -> scene.lab().nodes()));
    }

    private static Fault fault(String name, Reach reach, BiFunction<Scene, LabNode, List<LabNode>> slowNodes) {
        return new Fault(
                        name,
                        Layer.DISK,
                        reach,
                        Set.of(Ability.DISKS),
                        1,
                        500,
                        MAX_PAUSE,
                        (scene, victim) -> slowDown(scene, slowNodes.apply(scene, victim)),
                        (scene, victim) -> slowNodes
                                .apply(scene, victim)
                                .forEach(node -> node.drive().heal()))
                .needingQuorum();
    }

    private static void slowDown(Scene scene, List<LabNode> slow) {
        HealthProbe health = new HealthProbe(scene.lab());
        try (SegmentProbe segments = new SegmentProbe(scene, scene.lab().nodes(), Patience.of(MAX_PAUSE))) {
            Map<Integer, Long> before = terms(scene, slow.get(0));
            slow.forEach(node -> node.drive().slowDown(scene.random()));
            long end = System.nanoTime() + SLOW.toNanos();
            while (System.nanoTime() - end < 0 && allReady(scene, health, slow)) {
                scene.letLoadRun(POLL_MILLIS);
            }
            Map<Integer, Long> pauses = segments.longestPauses();
            Map<Integer, Long> rises = terms(scene, slow.get(0));
            rises.replaceAll((group, term) -> term - before.getOrDefault(group, term));
            scene.say("  longest pause by segment, in ms: " + pauses + "; rise of the terms: " + rises);
            if (pauses.values().stream()
                    .anyMatch(millis -> millis > Patience.of(MAX_PAUSE).toMillis())) {
                scene.report().violation("a slow disk interrupted allocation; pause by segment, in ms: " + pauses);
            }
            if (rises.values().stream().anyMatch(rise -> rise > MAX_TERM_RISE)) {
                scene.report().violation("leaders flap on a slow disk; rise of the terms by group: " + rises);
            }
        }
    }

    private static boolean allReady(Scene scene, HealthProbe health, List<LabNode> nodes) {
        for (LabNode node : nodes) {
            HttpResponse<String> ready = health.ready(node);
            if (ready.statusCode() != 200) {
                scene.report().violation(node.name() + " is not ready on a slow disk: " + ready.body());
                return false;
            }
        }
        return true;
    }

    private static Map<Integer, Long> terms(Scene scene, LabNode node) {
        try (NexusClient client = scene.lab().adminClient(List.of(node.grpcAddress()), Patience.ofSeconds(20))) {
            Map<Integer, Long> terms = new TreeMap<>();
            client.status().join().getSegmentsList().forEach(group -> terms.put(group.getSegment(), group.getTerm()));
            return terms;
        }
    }
}
