package io.nexus.cli.system.nemesis;

import io.nexus.cli.system.lab.Ability;
import io.nexus.cli.system.nemesis.Fault.Layer;
import io.nexus.cli.system.nemesis.Fault.Reach;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** A wall clock that is wrong all of a sudden, and right again as suddenly. */
final class ClockFaults {
    private static final Duration RESUME = Duration.ofSeconds(5);

    private ClockFaults() {}

    static List<Fault> all() {
        return List.of(jump("clock + 1 hour", Duration.ofHours(1)), jump("clock - 1 hour", Duration.ofHours(-1)));
    }

    private static Fault jump(String name, Duration offset) {
        return new Fault(
                name,
                Layer.CLOCK,
                Reach.ONE,
                Set.of(Ability.CLOCKS),
                3, // of two clocks nobody can tell which is wrong
                4000,
                RESUME,
                (scene, victim) -> victim.jumpClock(offset),
                (scene, victim) -> victim.jumpClock(Duration.ZERO));
    }
}
