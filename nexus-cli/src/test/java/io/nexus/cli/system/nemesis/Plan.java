package io.nexus.cli.system.nemesis;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * In which order faults come: first each alone, then two at a time, of different layers, at the same node; a change of
 * membership begins before the other one. With a companion no fault comes without it.
 */
final class Plan {
    private final List<Fault> faults;
    private final @Nullable Fault companion;
    private final Random random;
    private final Deque<List<Fault>> once = new ArrayDeque<>();
    private final List<Fault> leftOut;

    /** @param companion null: none. Faults that cannot be had together with it are left out; one must be left */
    Plan(List<Fault> faults, @Nullable Fault companion, Random random) {
        this.faults = faults.stream()
                .filter(fault -> companion == null || together(companion, fault))
                .toList();
        this.leftOut = faults.stream()
                .filter(fault -> companion != null
                        && !together(companion, fault)
                        && !fault.name().equals(companion.name()))
                .toList();
        if (this.faults.isEmpty()) {
            throw new IllegalArgumentException(
                    "there is no fault to do" + (companion == null ? "" : " together with: " + companion.name()));
        }
        this.companion = companion;
        this.random = random;
        List<Fault> order = new ArrayList<>(this.faults);
        Collections.shuffle(order, random);
        order.forEach(fault -> once.add(companion == null ? List.of(fault) : ordered(companion, fault)));
    }

    /** Cannot be had together with the companion. */
    List<Fault> leftOut() {
        return leftOut;
    }

    /** True while there are faults that did not come yet. */
    boolean unfinished() {
        return !once.isEmpty();
    }

    /** What did not come yet, and will before anything comes again. */
    List<List<Fault>> toCome() {
        return List.copyOf(once);
    }

    void skipFirstRound() {
        once.clear();
    }

    /**
     * Schedules one random pair for each two layers whose faults can be paired, such as "pause" with "clock + 1 hour"
     * for PROCESS and CLOCK. With a companion, the first round already has every pair.
     */
    void addPairsOfLayers() {
        if (companion != null) {
            return;
        }
        List<List<Fault>> pairs = new ArrayList<>();
        for (Fault first : faults) {
            for (Fault second : faults) {
                if (together(first, second)) {
                    pairs.add(ordered(first, second));
                }
            }
        }
        Collections.shuffle(pairs, random);
        Set<Set<Fault.Layer>> covered = new HashSet<>();
        for (List<Fault> pair : pairs) {
            if (covered.add(Set.of(pair.get(0).layer(), pair.get(1).layer()))) {
                once.add(pair);
            }
        }
    }

    /** Never empty. */
    List<Fault> next() {
        if (!once.isEmpty()) {
            return once.remove();
        }
        Fault first = any();
        if (companion != null) {
            return ordered(companion, first);
        }
        Fault second = any();
        return !together(first, second) || random.nextInt(4) == 0 ? List.of(first) : ordered(first, second);
    }

    private static List<Fault> ordered(Fault first, Fault second) {
        boolean swaps = second.layer() == Fault.Layer.MEMBERSHIP
                || (second.has(Fault.Trait.NEEDS_QUORUM) && first.layer() == Fault.Layer.NETWORK);
        return swaps ? List.of(second, first) : List.of(first, second);
    }

    private static boolean together(Fault first, Fault second) {
        return first.layer() != second.layer()
                && one(first)
                && one(second)
                && !(controlsProcess(first) && controlsProcess(second));
    }

    /** A disk fault also stops and starts its victim, and checks the exit code. */
    private static boolean controlsProcess(Fault fault) {
        return fault.layer() == Fault.Layer.PROCESS || fault.layer() == Fault.Layer.DISK;
    }

    private static boolean one(Fault fault) {
        return fault.reach() == Fault.Reach.ONE;
    }

    private Fault any() {
        return faults.get(random.nextInt(faults.size()));
    }
}
