package io.nexus.api.service.radius.simulation;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What may happen in a run. The basic model has packet and command faults, redials and reboots. The extended model adds
 * {@link Hazard}s and longer sessions, and expects the session logic of feature level 2.
 */
record Model(boolean isExtended, Set<Hazard> hazards) {
    static final Model BASIC = new Model(false, Set.of());

    static Model extended(Hazard... hazards) {
        return new Model(true, new TreeSet<>(List.of(hazards)));
    }

    /** Runs differ in their hazards, because one hazard can hide the effect of another. */
    static Model random(EventLoop loop) {
        double share = loop.oneOf(List.of(0.25, 0.5, 0.8));
        return extended(
                Stream.of(Hazard.values()).filter(hazard -> loop.chance(share)).toArray(Hazard[]::new));
    }

    boolean has(Hazard hazard) {
        return hazards.contains(hazard);
    }

    /** How long the lines dial. */
    int trafficMillis() {
        return isExtended ? 1_800_000 : 720_000;
    }

    /** A connection lasts up to one of these times. */
    List<Integer> connectionSeconds() {
        return isExtended ? List.of(1, 8, 100, 700, 2_500) : List.of(1, 8, 100, 100, 700);
    }
}
