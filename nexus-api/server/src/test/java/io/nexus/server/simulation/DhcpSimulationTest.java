package io.nexus.server.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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
                seed -> withDhcp(Setup.of(seed, population)),
                RadiusSimulation::run);

        System.out.println(tally.summary());
        tally.requirePass();
    }

    private static Setup withDhcp(Setup setup) {
        return new Setup(
                setup.seed(),
                setup.population(),
                setup.poolSize(),
                setup.model().andThen(model -> model.with(Hazard.DHCP_SERVERS, Hazard.REAUTHENTICATION)),
                setup.faults());
    }
}
