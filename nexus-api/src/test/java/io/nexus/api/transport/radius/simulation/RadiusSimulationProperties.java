package io.nexus.api.transport.radius.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.nexus.statemachine.model.FeatureLevel;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Runs the {@link RadiusSimulation}. {@code -Dseed=N} repeats one run; {@code -Dnexus.seeds=N} sets the number of runs.
 */
class RadiusSimulationProperties {
    private static final int SEEDS = 40;

    @Test
    void invariants_holdForEveryVendorAndFault() {
        Long given = Long.getLong("seed");
        long first = given == null ? 1 : given;
        int runs = given == null ? Integer.getInteger("nexus.seeds", SEEDS) : 1;
        Set<Scenario> missed = EnumSet.allOf(Scenario.class);
        for (long seed = first; seed < first + runs; seed++) {
            int level = FeatureLevel.LEVEL_1 + Math.floorMod(seed, FeatureLevel.HIGHEST); // every level above 0 in turn
            RadiusSimulation.Result result = RadiusSimulation.run(seed, level, Faults::random);
            if (!result.violations().isEmpty()) {
                fail(
                        "-Dseed=%d%n%s%n%s",
                        seed, result.setup(), result.violations().get(0).description());
            }
            missed.removeAll(result.scenarios());
        }
        if (runs >= SEEDS) {
            assertThat(missed).as("scenarios that no run reached").isEmpty();
        }
    }

    /** Feature level 0 keeps the released session logic. It fails without a lost packet or a lagging node. */
    @Test
    void releasedLogic_putsTwoLinesOnOneAddress() {
        Set<Violation.Kind> found = EnumSet.noneOf(Violation.Kind.class);
        for (long seed = 1; seed <= 4; seed++) {
            RadiusSimulation.run(seed, 0, loop -> Faults.NONE)
                    .violations()
                    .forEach(violation -> found.add(violation.kind()));
        }
        assertThat(found).contains(Violation.Kind.ADDRESS_ON_TWO_LINES, Violation.Kind.LEASE_ENDED_IN_USE);
    }
}
