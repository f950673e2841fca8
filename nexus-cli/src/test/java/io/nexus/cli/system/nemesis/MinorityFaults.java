package io.nexus.cli.system.nemesis;

import io.nexus.cli.system.lab.Ability;
import io.nexus.cli.system.nemesis.Fault.Layer;
import io.nexus.cli.system.nemesis.Fault.Reach;
import io.nexus.cli.system.nemesis.MinorityRestart.Crash;
import java.util.List;
import java.util.Set;

/** All nodes crash and only one returns. The others then follow with their disks, or are replaced after a recovery. */
final class MinorityFaults {
    private static final int NODES = 3;

    private MinorityFaults() {}

    static List<Fault> all() {
        return List.of(
                minorityReturns("kill -9", Crash.KILL),
                minorityReturns("power cut", Crash.POWER_CUT),
                thenRecover("kill -9", Crash.KILL),
                thenRecover("power cut", Crash.POWER_CUT));
    }

    private static Fault minorityReturns(String how, Crash crash) {
        return fault(
                how + " of all, a minority returns",
                crash,
                Integer.MAX_VALUE,
                (scene, victim) -> new MinorityRestart(scene, victim, crash).withOthersReturning());
    }

    /** With more than three nodes, the survivor is no voter of some segments, and acknowledged writes may be lost. */
    private static Fault thenRecover(String how, Crash crash) {
        return fault(
                how + " of all, a minority returns, then recover",
                crash,
                NODES,
                (scene, victim) -> new MinorityRestart(scene, victim, crash).withRecovery());
    }

    private static Fault fault(String name, Crash crash, int nodesMax, Fault.Act inject) {
        boolean cutsDisks = crash == Crash.POWER_CUT;
        return new Fault(
                name,
                cutsDisks ? Layer.DISK : Layer.PROCESS,
                Reach.ALL,
                cutsDisks ? Set.of(Ability.DISKS) : Set.of(),
                NODES,
                nodesMax,
                0,
                Scene.READY,
                inject,
                ProcessFaults::awaitAll,
                Set.of());
    }
}
