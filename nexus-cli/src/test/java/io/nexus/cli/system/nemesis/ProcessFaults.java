package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.nemesis.Fault.Act;
import io.nexus.cli.system.nemesis.Fault.Layer;
import io.nexus.cli.system.nemesis.Fault.Reach;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Processes that end, stand still, and come back. */
final class ProcessFaults {
    private static final Duration RESUME = Duration.ofSeconds(5);
    private static final Duration CALL = Duration.ofSeconds(8);

    private ProcessFaults() {}

    static List<Fault> all() {
        Pause pause = new Pause();
        return List.of(
                one("kill -9", 1000, (scene, victim) -> victim.process().kill(), Scene::bringBack),
                one("pause", 6000, pause::inject, pause::heal).needingQuorum(),
                one("orderly stop", 500, ProcessFaults::stop, Scene::bringBack),
                new Fault(
                        "kill -9 of all",
                        Layer.PROCESS,
                        Reach.ALL,
                        Set.of(),
                        1,
                        500,
                        Scene.READY,
                        ProcessFaults::killAll,
                        ProcessFaults::awaitAll),
                new Fault(
                        "restart of all in turn",
                        Layer.PROCESS,
                        Reach.ALL,
                        Set.of(),
                        2,
                        0,
                        RESUME,
                        ProcessFaults::restartInTurn,
                        ProcessFaults::awaitAll));
    }

    private static Fault one(String name, int holdMillis, Act inject, Act heal) {
        return new Fault(name, Layer.PROCESS, Reach.ONE, Set.of(), 1, holdMillis, RESUME, inject, heal);
    }

    private static void stop(Scene scene, LabNode victim) {
        assertThat(victim.process().stop())
                .as("%s stops in time on SIGTERM", victim.name())
                .isTrue();
    }

    private static void killAll(Scene scene, LabNode victim) {
        scene.lab().nodes().stream().map(LabNode::process).forEach(NodeProcess::kill);
        for (LabNode node : scene.shuffled()) {
            node.process().start();
            scene.letLoadRun(scene.random().nextInt(1500));
        }
    }

    static void awaitAll(Scene scene, LabNode victim) {
        scene.lab().nodes().forEach(scene::bringBack);
    }

    private static void restartInTurn(Scene scene, LabNode victim) {
        for (LabNode node : scene.shuffled()) {
            stop(scene, node);
            scene.bringBack(node);
        }
    }

    /**
     * A node that stands still and then goes on: it must neither do what nobody waits for any more nor answer as owner
     * from its old state.
     */
    private static final class Pause {
        private @Nullable LateRelease late;
        private int number;

        void inject(Scene scene, LabNode victim) {
            LateRelease release = new LateRelease(scene.load(), victim.grpcAddress(), scene.pool(), ++number);
            release.allocate();
            victim.process().pause();
            // The kernel stops the threads only once it has scheduled the one that receives the signal.
            // Until then, the node would serve the release while its caller is still waiting.
            assertThat(Scene.await(CALL, victim::isStopped))
                    .as("%s stops on SIGSTOP", victim.name())
                    .isTrue();
            release.releaseIntoThePause();
            late = release;
        }

        void heal(Scene scene, LabNode victim) throws Exception {
            String subscriber = "after-the-pause-" + number;
            String given = allocateElsewhere(scene, victim, subscriber);
            victim.process().resume();
            readAtOnce(scene, victim, subscriber, given);
            scene.awaitReplicas(victim);
            try (LateRelease release = late) {
                if (release != null) {
                    assertThat(release.stillHeld(scene.client()))
                            .as(
                                    "a release that nobody waited for any more took no effect; its caller got %s",
                                    release.result())
                            .isTrue();
                }
            }
        }

        private static String allocateElsewhere(Scene scene, LabNode sleeper, String subscriber) {
            List<String> others = scene.lab().nodes().stream()
                    .filter(node -> node != sleeper)
                    .map(LabNode::grpcAddress)
                    .toList();
            try (NexusClient client = scene.load().client(others, CALL)) {
                return Workload.address(client.allocate(AllocateRequest.newBuilder()
                                .setSubscriberId(subscriber)
                                .setPoolId(scene.pool())
                                .build())
                        .join()
                        .getAllocation());
            }
        }

        private static void readAtOnce(Scene scene, LabNode sleeper, String subscriber, String given) {
            try (NexusClient old = scene.load().client(List.of(sleeper.grpcAddress()), CALL)) {
                LookupResponse read = old.lookupBySubscriber(LookupRequest.newBuilder()
                                .setSubscriberId(subscriber)
                                .setPoolId(scene.pool())
                                .build())
                        .join();
                assertThat(read.getAllocationsList())
                        .as("what the node that stood still says of %s", subscriber)
                        .extracting(Workload::address)
                        .containsExactly(given);
            }
        }
    }
}
