package io.nexus.api.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.nexus.api.simulation.Violation.Kind;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.Locale;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link RadiusSimulation} with RouterOS' DHCP server, which renews its sessions by their addresses. The identified population
 * is missing, because its logins have session ids. The test reads the same seed properties as {@link RadiusSimulationProperties}.
 */
class DhcpSimulationTest {
    /** One seed for each model. */
    private static final int FIXED_SEEDS = 7;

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

    @ParameterizedTest
    @EnumSource(names = {"ORDINARY", "AMBIGUOUS"})
    void population_isSafeAndRecovers(Population population) {
        Tally tally = Tally.of(
                population.name().toLowerCase(Locale.ROOT) + " with DHCP",
                SeedRange.fromProperties(FIXED_SEEDS),
                seed -> withDhcp(Setup.of(seed, FeatureLevel.HIGHEST, population)),
                RadiusSimulation::run);

        System.out.println(tally.summary(FeatureLevel.HIGHEST));
        tally.requirePass();
    }

    @Test
    void levelFour_failsRenewalsWithoutAnyFault() {
        long failing = LongStream.rangeClosed(1, 20)
                .filter(seed ->
                        runWithoutFaults(seed, FeatureLevel.LEVEL_4).counts().containsKey(Kind.REAUTHENTICATION_FAILED))
                .findFirst()
                .orElseThrow(() -> new AssertionError("Level 4 passes every run"));

        assertThat(runWithoutFaults(failing, FeatureLevel.LEVEL_5).failures()).isEmpty();
    }

    private static RadiusSimulation.Result runWithoutFaults(long seed, int level) {
        return RadiusSimulation.run(withDhcp(new Setup(
                seed, level, Population.ORDINARY, PoolSize.SMALL, random -> Model.extended(), random -> Faults.NONE)));
    }

    private static Setup withDhcp(Setup setup) {
        return new Setup(
                setup.seed(),
                setup.featureLevel(),
                setup.population(),
                setup.poolSize(),
                setup.model().andThen(model -> model.with(Hazard.DHCP_SERVERS, Hazard.REAUTHENTICATION)),
                setup.faults());
    }
}
