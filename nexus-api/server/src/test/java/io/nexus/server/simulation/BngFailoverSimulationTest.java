package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.Locale;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link RadiusSimulation} with a {@link BngFailure} in pools that are 95 % full, and with {@link QuietBngTwins}. The test
 * reads the same seed properties as {@link RadiusSimulationProperties}.
 */
class BngFailoverSimulationTest {
    private static final int FIXED_SEEDS = 8;

    private final Logger nodeLog = (Logger) LoggerFactory.getLogger("io.nexus");
    private final Level usualLevel = nodeLog.getLevel();

    @BeforeEach
    void silenceNodes() {
        nodeLog.setLevel(Level.OFF);
    }

    @AfterEach
    void restoreLog() {
        nodeLog.setLevel(usualLevel);
    }

    /** The routers of the identified population have circuit ids, so they need no evidence of the failure. */
    @Test
    void routers_getTheirOwnAddressesWithinAMinute() {
        SeedRange range = SeedRange.fromProperties(FIXED_SEEDS);

        Tally tally = Tally.of(
                "ordinary with only a failed BNG",
                range,
                BngFailoverSimulationTest::withOnlyAFailedBng,
                RadiusSimulation::run);

        System.out.println(tally.summary());
        tally.requirePass();
        if (range.isFixed()) {
            assertThat(tally.scenarios()).contains(BngFailure.Reached.FAILOVER_CHECKED);
        }
    }

    @Test
    void level5_leavesRoutersWithoutTheirAddresses() {
        Stream<String> failures = LongStream.rangeClosed(1, FIXED_SEEDS)
                .mapToObj(seed -> RadiusSimulation.run(withOnlyAFailedBng(seed).atLevel(FeatureLevel.LEVEL_5)))
                .flatMap(result -> result.failures().stream())
                .map(Violation::headline);

        assertThat(failures.filter(headline -> headline.contains("a minute after its BNG failed"))
                        .findFirst())
                .isPresent();
    }

    private static Setup withOnlyAFailedBng(long seed) {
        return new Setup(
                seed,
                Population.ORDINARY,
                PoolSize.NEARLY_FULL,
                random -> Model.of(Hazard.BNG_FAILURE),
                random -> Faults.NONE);
    }

    @Test
    void twinsAtAQuietBng_neverGetTheAddressOfARunningSession() {
        Tally tally = Tally.of(
                "ordinary with twins at a quiet BNG",
                SeedRange.fromProperties(FIXED_SEEDS),
                seed -> new Setup(
                        seed,
                        Population.ORDINARY,
                        PoolSize.NEARLY_FULL,
                        random -> Model.of(Hazard.TWINS_AT_QUIET_BNG),
                        random -> Faults.NONE),
                RadiusSimulation::run);

        System.out.println(tally.summary());
        tally.requirePass();
    }

    @ParameterizedTest
    @EnumSource(Population.class)
    void failoverAmidOtherFaults_isSafeAndRecovers(Population population) {
        Tally tally = Tally.of(
                population.name().toLowerCase(Locale.ROOT) + " with a failed BNG",
                SeedRange.fromProperties(FIXED_SEEDS / 2),
                seed -> new Setup(
                        seed,
                        population,
                        PoolSize.NEARLY_FULL,
                        random -> Model.random(random).with(Hazard.BNG_FAILURE),
                        Faults::random),
                RadiusSimulation::run);

        System.out.println(tally.summary());
        tally.requirePass();
    }
}
