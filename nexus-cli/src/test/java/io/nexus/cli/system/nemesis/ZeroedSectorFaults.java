package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.LookupRequest;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.nemesis.Fault.Layer;
import io.nexus.cli.system.nemesis.Fault.Reach;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;

/**
 * A sector of acknowledged and applied entries turns to zeros, which can look like a torn append. The victim must refuse to
 * start, or start and lose nothing.
 *
 * <p>Healthy replicas would hide a loss. So one node misses the last writes, and the victim first returns with only that
 * node. If the victim has dropped the entries, the two form a majority that lacks them.
 */
final class ZeroedSectorFaults {
    private static final int NODES = 3;
    private static final int SECTOR_BYTES = 512;
    /** A victim that neither exits nor becomes ready in this time is taken to wait for the intact replica. */
    private static final Duration VERDICT = Patience.ofSeconds(45);

    private ZeroedSectorFaults() {}

    static List<Fault> all() {
        return List.of(
                fault("zeroed sector in the last entry of a log", true),
                fault("zeroed sector in earlier entries of a log", false));
    }

    private static Fault fault(String name, boolean lastSector) {
        return new Fault(
                name,
                Layer.DISK,
                Reach.ALL,
                Set.of(),
                NODES,
                NODES,
                0,
                Scene.READY,
                (scene, victim) -> inject(scene, victim, lastSector),
                ZeroedSectorFaults::wipeIfRefused,
                Set.of());
    }

    private static void inject(Scene scene, LabNode victim, boolean lastSector) throws IOException {
        LabNode behind = scene.others(victim).get(0);
        LabNode intact = scene.others(victim).get(1);
        String subscriber = "last-write-" + scene.report().steps() + "-end";
        behind.process().kill();
        scene.letLoadRun(3000);
        scene.load().whileSuspended(() -> {
            allocate(scene, subscriber);
            assertThat(scene.lab().cluster().awaitConvergence(Scene.READY))
                    .as("%s applies the last write", victim.name())
                    .isTrue();
            victim.process().kill();
            intact.process().kill();
        });
        zeroASector(scene, victim, subscriber, lastSector);

        behind.process().start();
        victim.process().start();
        Scene.await(VERDICT, () -> !victim.process().running() || LogTail.ready(victim.process()));
        if (victim.process().running()) {
            checkNotDenied(scene, victim, subscriber);
        }
        intact.process().start();
        scene.lab().cluster().awaitReady(intact.process(), Scene.READY);
        assertThat(isHeld(scene, intact, subscriber))
                .as("the last acknowledged allocation exists")
                .isTrue();
    }

    private static void allocate(Scene scene, String subscriber) {
        try (NexusClient client = scene.client()) {
            client.allocate(AllocateRequest.newBuilder()
                            .setSubscriberId(subscriber)
                            .setPoolId(scene.pool())
                            .build())
                    .join();
        }
    }

    private static void zeroASector(Scene scene, LabNode victim, String subscriber, boolean lastSector)
            throws IOException {
        OpenLog log = OpenLog.below(victim.data()).stream()
                .filter(open -> open.contains(subscriber))
                .findFirst()
                .orElseThrow(() -> new AssertionError("No open log of " + victim.name() + " has the last write."));
        int last = (log.end() - 1) / SECTOR_BYTES;
        double position = scene.random().nextDouble();
        int sector = lastSector ? last : (int) (position * last);
        try (RandomAccessFile file = new RandomAccessFile(log.file().toFile(), "rw")) {
            file.seek((long) sector * SECTOR_BYTES);
            file.write(new byte[SECTOR_BYTES]);
        }
        scene.say("  sector " + sector + " zeroed in " + log.file().getFileName() + ", which has " + log.end()
                + " bytes");
    }

    private static void checkNotDenied(Scene scene, LabNode victim, String subscriber) {
        try {
            assertThat(isHeld(scene, victim, subscriber))
                    .as("%s started with a zeroed sector, and has the last acknowledged allocation", victim.name())
                    .isTrue();
        } catch (CompletionException e) {
            scene.say("  " + victim.name() + " serves no linearizable read without the intact replica");
        }
    }

    private static boolean isHeld(Scene scene, LabNode node, String subscriber) {
        try (NexusClient client = scene.load().client(List.of(node.grpcAddress()), Patience.ofSeconds(15))) {
            return client.lookupBySubscriber(LookupRequest.newBuilder()
                            .setSubscriberId(subscriber)
                            .setPoolId(scene.pool())
                            .setConsistency(Consistency.newBuilder().setOwner(true))
                            .build())
                    .join()
                    .getFound();
        }
    }

    private static void wipeIfRefused(Scene scene, LabNode victim) {
        Scene.await(Scene.READY, () -> !victim.process().running() || Scene.hasItsReplicas(victim));
        boolean refused = !victim.process().running();
        scene.report().tally("zeroed sectors with which the node " + (refused ? "refused to start" : "started"), 1);
        if (refused) {
            DiskFaults.assertStorageExit(victim);
            victim.wipeDisk();
        }
        scene.bringBack(victim);
    }
}
