package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.system.lab.Ability;
import io.nexus.cli.system.lab.Drive;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.nemesis.Fault.Act;
import io.nexus.cli.system.nemesis.Fault.Layer;
import io.nexus.cli.system.nemesis.Fault.Reach;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Disks that are full, fail, forget or lie. A node that cannot write must end, with the exit code of its disk. */
final class DiskFaults {
    private static final Duration RESUME = Duration.ofSeconds(5);
    /** A node without its disk that goes on is a mute member: nobody replaces it. */
    private static final Duration END = Duration.ofSeconds(20);

    private DiskFaults() {}

    static List<Fault> all() {
        return List.of(
                one(
                        "disk full",
                        6000,
                        Set.of(Ability.DISKS),
                        (scene, victim) -> victim.fillDisk(),
                        DiskFaults::freeDisk),
                ioError("EIO from writes and syncs", Drive::fail),
                ioError("EIO from one sync", Drive::failOnce),
                one("power cut", 1000, Set.of(Ability.DISKS), DiskFaults::cutPower, DiskFaults::mountAgain),
                new Fault(
                        "power cut of all",
                        Layer.DISK,
                        Reach.ALL,
                        Set.of(Ability.DISKS),
                        1,
                        500,
                        Scene.READY,
                        DiskFaults::cutPowerOfAll,
                        ProcessFaults::awaitAll),
                one("flipped bit in the tail of a log", 500, Set.of(), DiskFaults::flipTail, DiskFaults::quarantine),
                one("cut tail of a log", 500, Set.of(), DiskFaults::cutTail, DiskFaults::quarantineIfRefused),
                one("old image put back", 1000, Set.of(), DiskFaults::copy, DiskFaults::putCopyBack),
                one("lost disk, node replaced", 500, Set.of(), DiskFaults::wipe, Scene::bringBack));
    }

    private static Fault one(String name, int holdMillis, Set<Ability> needs, Act inject, Act heal) {
        return new Fault(name, Layer.DISK, Reach.ONE, needs, 2, holdMillis, RESUME, inject, heal);
    }

    private static void freeDisk(Scene scene, LabNode victim) {
        boolean running = victim.process().running();
        if (!running) {
            endedByItsDisk(scene, victim);
        }
        victim.freeDisk();
        try {
            scene.bringBack(victim);
        } catch (CommandException e) {
            if (!running || victim.process().running()) {
                throw e;
            }
            endedByItsDisk(scene, victim); // a write that failed before was only reported now
            scene.bringBack(victim);
        }
    }

    private static void endedByItsDisk(Scene scene, LabNode victim) {
        assertStorageExit(victim);
        scene.say(
                "  " + victim.name() + " ended with exit code " + ExitCode.STORAGE.code() + " while its disk was full");
    }

    /** An I/O error can abort the file system's journal, so the disk is mounted again before the restart. */
    private static Fault ioError(String name, Consumer<Drive> error) {
        Act heal = (scene, victim) -> {
            victim.drive().heal();
            mountAgain(scene, victim);
        };
        return one(name, 1000, Set.of(Ability.DISKS), (scene, victim) -> failWrites(victim, error), heal)
                .needingQuorum();
    }

    private static void failWrites(LabNode victim, Consumer<Drive> error) {
        error.accept(victim.drive());
        assertThat(victim.process().awaitExit(END.toSeconds()))
                .as("%s ends when its disk fails", victim.name())
                .isTrue();
        assertStorageExit(victim);
    }

    static void assertStorageExit(LabNode node) {
        assertThat(node.process().exitCode())
                .as(
                        "exit code of %s, whose disk failed; see %s",
                        node.name(), node.process().log())
                .hasValue(ExitCode.STORAGE.code());
    }

    private static void mountAgain(Scene scene, LabNode victim) {
        victim.mountDiskAgain();
        scene.bringBack(victim);
    }

    private static void cutPower(Scene scene, LabNode victim) {
        victim.cutDisk();
        victim.process().kill();
    }

    private static void cutPowerOfAll(Scene scene, LabNode victim) {
        List<LabNode> nodes = scene.shuffled();
        nodes.forEach(LabNode::cutDisk);
        nodes.forEach(node -> node.process().kill());
        for (LabNode node : nodes) {
            node.mountDiskAgain();
            node.process().start();
        }
    }

    /** Made while the node is down: a copy of a disk that is written to is none. */
    private static void copy(Scene scene, LabNode victim) {
        victim.process().kill();
        victim.copyData();
        victim.process().start();
    }

    /** What the node confirmed since is not on the old disk: it must say so, and is taken in anew when emptied. */
    private static void putCopyBack(Scene scene, LabNode victim) {
        scene.bringBack(victim);
        scene.letLoadRun(2_000);
        victim.process().kill();
        victim.putCopyBack();
        assertThat(refuses(victim))
                .as(
                        "%s refuses an old copy of its disk; see %s",
                        victim.name(), victim.process().log())
                .isTrue();
        victim.wipeDisk();
        scene.bringBack(victim);
    }

    private static void wipe(Scene scene, LabNode victim) {
        victim.process().kill();
        victim.wipeDisk();
    }

    private static void flipTail(Scene scene, LabNode victim) throws Exception {
        victim.process().kill();
        scene.say("  " + LogTail.of(victim.data()).flipABit(scene.random()));
    }

    private static void cutTail(Scene scene, LabNode victim) throws Exception {
        victim.process().kill();
        scene.say("  " + LogTail.of(victim.data()).cutOff(1 + scene.random().nextInt(8)));
    }

    /** The node must say no to such a log; with its disk emptied it is taken in anew. */
    private static void quarantine(Scene scene, LabNode victim) {
        assertThat(refuses(victim))
                .as(
                        "%s refuses to start with a damaged log; see %s",
                        victim.name(), victim.process().log())
                .isTrue();
        victim.wipeDisk();
        scene.bringBack(victim);
    }

    /** A torn last entry may also be left out: nobody was told of it. */
    private static void quarantineIfRefused(Scene scene, LabNode victim) {
        if (refuses(victim)) {
            scene.say("  " + victim.name() + " refuses the log");
            victim.wipeDisk();
        }
        scene.bringBack(victim);
    }

    /** Starts it and waits until it ended or is ready. */
    private static boolean refuses(LabNode victim) {
        victim.process().start();
        Scene.await(Scene.READY, () -> !victim.process().running() || LogTail.ready(victim.process()));
        if (victim.process().running()) {
            return false;
        }
        assertStorageExit(victim);
        return true;
    }
}
