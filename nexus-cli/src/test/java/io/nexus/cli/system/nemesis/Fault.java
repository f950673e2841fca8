package io.nexus.cli.system.nemesis;

import io.nexus.cli.system.lab.Ability;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Machine;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * Something that goes wrong, and how it is put right.
 *
 * @param layer faults of different layers can be paired, except PROCESS and DISK
 * @param needs what the machine must be able to do
 * @param nodesMin of fewer nodes it is no fault of its own
 * @param nodesMax its checks do not hold for more nodes
 * @param holdMillis it lasts between so long and twice as long
 * @param resume allocation goes on within this time after the injection; for those that last, while they last
 */
record Fault(
        String name,
        Layer layer,
        Reach reach,
        Set<Ability> needs,
        int nodesMin,
        int nodesMax,
        int holdMillis,
        Duration resume,
        Act inject,
        Act heal,
        Set<Trait> traits) {
    /** A fault for clusters of any size from {@code nodesMin} on. */
    Fault(
            String name,
            Layer layer,
            Reach reach,
            Set<Ability> needs,
            int nodesMin,
            int holdMillis,
            Duration resume,
            Act inject,
            Act heal) {
        this(name, layer, reach, needs, nodesMin, Integer.MAX_VALUE, holdMillis, resume, inject, heal, Set.of());
    }

    Fault needingQuorum() {
        return with(Trait.NEEDS_QUORUM);
    }

    Fault with(Trait trait) {
        Set<Trait> more = EnumSet.of(trait);
        more.addAll(traits);
        return new Fault(name, layer, reach, needs, nodesMin, nodesMax, holdMillis, resume, inject, heal, more);
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    enum Trait {
        /** Its injection needs a victim that can write, so it precedes a network fault. */
        NEEDS_QUORUM,
        /** Its victim leads the segment of the measured pool. */
        HITS_LEADER,
        /** Its victim is a follower in that segment. */
        HITS_FOLLOWER,
        /** It disturbs every link, so that a quorum without a spare voter can lose its leader again and again. */
        DEGRADES_ALL_LINKS
    }

    enum Layer {
        /** Always the first of two: the other one comes while replicas move. */
        MEMBERSHIP,
        PROCESS,
        NETWORK,
        DISK,
        CLOCK
    }

    enum Reach {
        /** One node, or what one node hears: a majority is left. */
        ONE,
        /** No majority is left, or all are disturbed. */
        ALL
    }

    /** May block; fails if the product does not do what it must. */
    @FunctionalInterface
    interface Act {
        void on(Scene scene, LabNode victim) throws Exception;

        Act NOTHING = (scene, victim) -> {};
    }

    boolean possibleOn(Machine machine, int nodes) {
        return needs.stream().allMatch(machine::can) && nodes >= nodesMin && nodes <= nodesMax;
    }
}
