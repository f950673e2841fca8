package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Runs the {@link ListingSimulation} for each {@link Population}. See docs/development/simulations.md for the system properties. */
class ListingSimulationProperties {
    private static final int FIXED_SEEDS = 3;

    private final Logger nodeLog = (Logger) LoggerFactory.getLogger("io.nexus");
    private final Level usualLevel = nodeLog.getLevel();

    /** The nodes' warnings about refused logins would bury the results. */
    @BeforeEach
    void silenceNodes() {
        nodeLog.setLevel(Level.OFF);
    }

    @AfterEach
    void restoreLog() {
        nodeLog.setLevel(usualLevel);
    }

    @ParameterizedTest
    @MethodSource("io.nexus.server.simulation.RadiusSimulationProperties#populations")
    void optedInBngs_neverGiveTwoUserNamesOneAddress(Population population) {
        SeedRange range = SeedRange.fromProperties(FIXED_SEEDS);

        Tally tally = Tally.of(
                "opted-in " + population.name().toLowerCase(Locale.ROOT),
                range,
                seed -> ListingSimulation.setup(seed, population),
                ListingSimulation::run);

        System.out.println(tally.summary());
        tally.requirePass();
        if (range.isFixed()) {
            assertThat(tally.scenarios()).contains(ListingScenario.values()).contains(Scenario.RESTORE);
        }
    }
}
