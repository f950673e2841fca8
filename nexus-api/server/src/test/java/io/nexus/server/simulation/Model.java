package io.nexus.server.simulation;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What may happen in a run. Every model has packet and command faults, redials, reboots and some {@link Hazard}s. The impatient
 * model and the disaster model add more; see {@link ImpatientSchedule} and {@link DisasterSchedule}.
 *
 * @param queuesRestarts the segments queue every restart, as they do for a BNG with thousands of leases
 * @param hasFailovers leaders often fail just after a login, which the replicas then lack, and few BNGs send a Class attribute
 */
record Model(
        boolean isImpatient, boolean hasDisasters, Set<Hazard> hazards, boolean queuesRestarts, boolean hasFailovers) {
    private static final List<Hazard> DRAWN_HAZARDS = Stream.of(Hazard.values())
            .filter(hazard -> !hazard.isIndependentOfModel())
            .toList();

    static Model of(Hazard... hazards) {
        return new Model(false, false, new TreeSet<>(List.of(hazards)), false, false);
    }

    /** Runs differ in their hazards, because one hazard can hide the effect of another. */
    static Model random(RandomStream random) {
        double share = random.oneOf(List.of(0.25, 0.5, 0.8));
        return of(DRAWN_HAZARDS.stream().filter(hazard -> random.chance(share)).toArray(Hazard[]::new));
    }

    /** A session stays with one server, so this model has no second proxy and no detail file. */
    static Model impatient(RandomStream random) {
        Set<Hazard> hazards = new TreeSet<>(DRAWN_HAZARDS);
        hazards.removeIf(
                hazard -> hazard == Hazard.SECOND_PROXY || hazard == Hazard.DETAIL_FILES || random.chance(0.7));
        return new Model(true, false, hazards, false, false);
    }

    /** The disasters of this model bring their own outages. */
    static Model withDisasters(RandomStream random) {
        Set<Hazard> hazards = new TreeSet<>(DRAWN_HAZARDS);
        hazards.removeIf(hazard -> hazard == Hazard.OUTAGES || random.chance(0.8));
        return new Model(false, true, hazards, false, false);
    }

    /** Removes the hazards that contradict the population. */
    Model limitedTo(Population population) {
        Set<Hazard> possible = new TreeSet<>(hazards);
        if (population != Population.AMBIGUOUS) {
            possible.remove(Hazard.CLONES_ON_TWO_BNGS);
        }
        if (population == Population.IDENTIFIED) {
            possible.remove(Hazard.REUSED_SESSION_IDS);
        }
        return new Model(isImpatient, hasDisasters, possible, queuesRestarts, hasFailovers);
    }

    Model withIndependentHazards(RandomStream random) {
        return with(Stream.of(Hazard.values())
                .filter(hazard -> hazard.isIndependentOfModel() && !hazard.isNeverDrawn() && random.chance(0.3))
                .toArray(Hazard[]::new));
    }

    Model with(Hazard... added) {
        Set<Hazard> all = new TreeSet<>(hazards);
        all.addAll(List.of(added));
        return new Model(isImpatient, hasDisasters, all, queuesRestarts, hasFailovers);
    }

    Model withQueuedRestarts() {
        return new Model(isImpatient, hasDisasters, hazards, true, hasFailovers);
    }

    /** Only the {@link ImpatientSchedule} has failovers. */
    Model withFailovers() {
        return new Model(isImpatient, hasDisasters, hazards, queuesRestarts, true);
    }

    /** True if new subscribers replace old ones, and a rejected line waits up to two minutes. */
    boolean hasChurn() {
        return isImpatient || hasDisasters;
    }

    boolean has(Hazard hazard) {
        return hazards.contains(hazard);
    }

    /** How long the lines dial. */
    int trafficMillis() {
        return has(Hazard.TWINS_AT_QUIET_BNG) ? 180_000 : isImpatient ? 720_000 : 1_800_000;
    }

    /** A connection lasts up to one of these times. */
    List<Integer> connectionSeconds() {
        if (hasDisasters) {
            return List.of(30, 200, 700, 2_500);
        }
        if (isImpatient) {
            return List.of(8, 100, 700, 2_500, 2_500);
        }
        return List.of(1, 8, 100, 700, 2_500);
    }
}
