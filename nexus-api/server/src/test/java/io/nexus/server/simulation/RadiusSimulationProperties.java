package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.LossCause;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link RadiusSimulation} for each {@link Population}, and prints the rates and the exemptions. By default it runs the
 * <em>fixed seeds</em>, whose results are known. See docs/development/simulations.md for the system properties.
 */
class RadiusSimulationProperties {
    private static final int FIXED_SEEDS = 3 * Setup.COMBINATIONS;

    /** The quality violations per 1,000 logins on the fixed seeds in the newest release. Other kinds must have almost none. */
    private static final Map<Population, Map<Kind, Double>> RELEASED_RATES = Map.of(
            Population.IDENTIFIED, Map.of(),
            Population.ORDINARY, Map.of(Kind.ADDRESS_CHANGED, 2.9, Kind.LOGIN_REFUSED, 64.4, Kind.LEFTOVER_LEASE, 0.6),
            Population.AMBIGUOUS,
                    Map.of(
                            Kind.ADDRESS_CHANGED,
                            26.5,
                            Kind.LOGIN_REFUSED,
                            113.5,
                            Kind.SECOND_LINE_ADMITTED,
                            6.8,
                            Kind.LEFTOVER_LEASE,
                            0.8));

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

    static Stream<Population> populations() {
        String name = System.getProperty("nexus.population");
        List<Population> chosen = Stream.of(Population.values())
                .filter(each -> name == null || each.name().equalsIgnoreCase(name))
                .toList();
        assertThat(chosen)
                .withFailMessage("-Dnexus.population=%s must be identified, ordinary or ambiguous", name)
                .isNotEmpty();
        return chosen.stream();
    }

    /** A collided and a recovered lease share an identity; failing logins renew the quarantine of a softly held address. */
    @ParameterizedTest
    @ValueSource(longs = {3_706_551, 3_702_991})
    void lineIsNotLockedOutAfterARecovery(long seed) {
        assertThat(RadiusSimulation.run(Setup.of(seed, Population.IDENTIFIED)).failures())
                .isEmpty();
    }

    /** Lost writes gave a suspect address to the next subscriber on its circuit, whose reports have no user name. */
    @Test
    void historyDoesNotNameThePredecessorAfterARestore() {
        assertThat(RadiusSimulation.run(Setup.of(121_462_822, Population.IDENTIFIED))
                        .failures())
                .isEmpty();
    }

    /** A login that was waiting at a node is decided 130 ms after the disks are rolled back. */
    @Test
    void loginThatOutlastsARollback_isAKnownLimit() {
        assertThat(RadiusSimulation.run(Setup.of(3_994_597, Population.AMBIGUOUS))
                        .failures())
                .isEmpty();
    }

    /** A Stop has ended the lease of a running session, and a further login of its line is rolled back. */
    @Test
    void rollbackAfterAMissedStart_leavesTheAddressSuspect() {
        assertThat(RadiusSimulation.run(Setup.of(94_591_594, Population.ORDINARY))
                        .failures())
                .isEmpty();
    }

    @Test
    void startWithTheFormerRemoteId_withholdsTheAddress() {
        assertThat(RadiusSimulation.run(Setup.of(301_605_094, Population.ORDINARY))
                        .failures())
                .isEmpty();
    }

    @Test
    void lateStopUnderAReusedId_endsNoLeaseInUse() {
        assertThat(RadiusSimulation.run(Setup.of(346_691_031, Population.AMBIGUOUS))
                        .failures())
                .isEmpty();
    }

    @Test
    void updateWithoutTheAddress_keepsTheLeaseAfterAFalseRestart() {
        assertThat(RadiusSimulation.run(Setup.of(771_000_024, Population.ORDINARY))
                        .failures())
                .isEmpty();
    }

    /** Whether a run rolls back its disks depends on its traffic, so this takes the first such run among the disaster seeds. */
    @Test
    void classAttribute_provesThatDisksWereRolledBack() {
        assertThat(LongStream.rangeClosed(1, 2_000)
                        .mapToObj(seed -> new Run(Setup.of(seed, Population.IDENTIFIED)))
                        .filter(run -> run.model().hasDisasters())
                        .map(RadiusSimulation::run)
                        .filter(result -> result.scenarios().contains(LossCause.CLASS))
                        .findFirst())
                .hasValueSatisfying(result -> assertThat(result.failures())
                        .noneMatch(failure -> failure.kind().category == Violation.Category.SAFETY));
    }

    @ParameterizedTest
    @MethodSource("populations")
    void population_isSafeAndRecovers(Population population) {
        SeedRange range = SeedRange.fromProperties(FIXED_SEEDS);

        Tally tally = Tally.of(
                population.name().toLowerCase(Locale.ROOT),
                range,
                seed -> Setup.of(seed, population),
                RadiusSimulation::run);

        System.out.println(tally.summary());
        tally.requirePass();
        tally.requireWithin(ExemptionCeilings.read());
        if (range.isFixed()) {
            assertRatesOfTheRelease(population, tally);
        }
        if (range.isFixed() && population == Population.AMBIGUOUS) {
            assertThat(tally.scenarios()).contains(Scenario.values());
        }
    }

    /** A changed rule changes the traffic that follows, so a rate may exceed the release's by a quarter and by 3 per 1,000. */
    private static void assertRatesOfTheRelease(Population population, Tally tally) {
        for (Kind kind : Kind.values()) {
            assertThat(tally.rate(kind))
                    .as("%s per 1,000 logins", kind)
                    .isLessThanOrEqualTo(1.25 * RELEASED_RATES.get(population).getOrDefault(kind, 0.0) + 3);
        }
    }
}
