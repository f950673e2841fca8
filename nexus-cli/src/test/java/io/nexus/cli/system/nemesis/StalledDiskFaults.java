package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.system.lab.Ability;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.nemesis.Fault.Layer;
import io.nexus.cli.system.nemesis.Fault.Reach;
import io.nexus.cli.system.nemesis.Fault.Trait;
import io.nexus.cli.system.nemesis.HealthProbe.Signals;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A disk whose syncs hang, as on a detached volume. The node must give way, report the stall, and return with its disk. */
final class StalledDiskFaults {
    /** The limit for a new leader in the victim's segments, and for the victim's health signals. */
    private static final Duration REACTION = Duration.ofSeconds(15);
    /** The longest pause in a segment that the victim does not lead. */
    private static final Duration UNINTERRUPTED = Duration.ofSeconds(2);

    /** {@link Patience} extends the stall only for a cluster that has missed the strict {@link #REACTION}. */
    private static final Duration STALL = Duration.ofSeconds(22);

    private static final long POLL_MILLIS = 500;

    private StalledDiskFaults() {}

    static List<Fault> all() {
        return List.of(
                fault("stalled disk of a leader").with(Trait.HITS_LEADER),
                fault("stalled disk of a follower").with(Trait.HITS_FOLLOWER));
    }

    private static Fault fault(String name) {
        return new Fault(
                        name,
                        Layer.DISK,
                        Reach.ONE,
                        Set.of(Ability.DISKS),
                        3,
                        1000,
                        REACTION,
                        StalledDiskFaults::stall,
                        StalledDiskFaults::release)
                .needingQuorum();
    }

    private static void stall(Scene scene, LabNode victim) {
        List<LabNode> healthy = scene.others(victim);
        String victimId = victim.nodeId();
        HealthProbe health = new HealthProbe(scene.lab());
        LookupProbe lookups = new LookupProbe(scene.lab().adminSecurity(), scene.pool());
        List<String> servers = healthy.stream().map(LabNode::grpcAddress).toList();
        try (NexusClient admin = scene.lab().adminClient(servers, Patience.ofSeconds(20));
                SegmentProbe segments = new SegmentProbe(scene, healthy, Patience.of(UNINTERRUPTED))) {
            lookups.allocate(admin);
            Set<Integer> led = new TreeSet<>(segmentsLedBy(victimId, admin));
            victim.drive().stall();
            long start = System.nanoTime();
            boolean reported = false;
            boolean violated = false;
            for (Duration age = Duration.ZERO;
                    age.compareTo(Patience.of(STALL)) < 0;
                    age = Duration.ofNanos(System.nanoTime() - start)) {
                // A membership change or the leader balancer can still hand a segment to the victim.
                led.addAll(segmentsLedBy(victimId, admin));
                Signals signals = health.signals(victim);
                if (signals.showStall() && !reported) {
                    reported = true;
                    scene.say("  " + victim.name() + " reports the stall after " + age.toMillis() + " ms");
                } else if (!signals.showStall() && !violated && age.compareTo(Patience.of(REACTION)) >= 0) {
                    violated = true;
                    scene.report()
                            .violation(victim.name() + " does not report its stalled disk after " + age.toMillis()
                                    + " ms: " + signals);
                }
                if (age.compareTo(STALL) >= 0
                        && signals.showStall()
                        && Collections.max(segments.longestPauses().values()) <= REACTION.toMillis()) {
                    break;
                }
                scene.letLoadRun(POLL_MILLIS);
            }
            checkPauses(scene, victim, led, segments.longestPauses());
        }
        lookups.check(victim).ifPresent(scene.report()::violation);
    }

    private static List<Integer> segmentsLedBy(String nodeId, NexusClient admin) {
        return admin.status().join().getSegmentsList().stream()
                .filter(segment -> segment.getOwner().equals(nodeId))
                .map(SegmentStatus::getSegment)
                .toList();
    }

    private static void checkPauses(Scene scene, LabNode victim, Set<Integer> led, Map<Integer, Long> pauses) {
        scene.say("  " + victim.name() + " led the groups " + led + "; longest pause by segment, in ms: " + pauses);
        pauses.forEach((segment, millis) -> {
            long limit = Patience.of(led.contains(segment) ? REACTION : UNINTERRUPTED)
                    .toMillis();
            if (millis > limit) {
                scene.report()
                        .violation("segment " + segment + " allocated nothing for " + millis + " ms, more than " + limit
                                + " ms, while the disk of its " + (led.contains(segment) ? "leader " : "follower ")
                                + victim.name() + " was stalled");
            }
        });
    }

    private static void release(Scene scene, LabNode victim) {
        assertThat(victim.process().running())
                .as(
                        "%s survives a stalled disk; see %s",
                        victim.name(), victim.process().log())
                .isTrue();
        victim.drive().heal();
        scene.awaitReplicas(victim);
        HealthProbe health = new HealthProbe(scene.lab());
        if (!Scene.await(Patience.of(REACTION), () -> health.signals(victim).showHealth())) {
            scene.report()
                    .violation(victim.name() + " is not healthy after its disk returned: " + health.signals(victim));
        }
        scene.load()
                .whileSuspended(() -> assertThat(Scene.await(Scene.READY, () -> equalsAnotherNode(scene, victim)))
                        .as("the replicas of %s converge after the stall", victim.name())
                        .isTrue());
    }

    /** One other node suffices, because a node that joins or leaves meanwhile has only some of the replicas. */
    private static boolean equalsAnotherNode(Scene scene, LabNode victim) {
        return scene.others(victim).stream()
                .filter(other -> other.process().running())
                .anyMatch(other -> new LocalCluster(List.of(victim.process(), other.process()))
                        .awaitConvergence(Duration.ofMillis(1)));
    }
}
