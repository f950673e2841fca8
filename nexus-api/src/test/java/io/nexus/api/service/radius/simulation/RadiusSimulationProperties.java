package io.nexus.api.service.radius.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.nexus.api.service.radius.simulation.Violation.Kind;
import io.nexus.crdt.BaseSeed;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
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
 * <em>fixed seeds</em>, whose results are known. See docs/development/radius-simulation.md for the system properties.
 */
class RadiusSimulationProperties {
    private static final int FIXED_SEEDS = 3 * Setup.COMBINATIONS;

    /** The quality violations per 1,000 logins on the fixed seeds at the newest release's level. Other kinds must have almost none. */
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
        assertThat(RadiusSimulation.run(Setup.of(seed, FeatureLevel.HIGHEST, Population.IDENTIFIED))
                        .failures())
                .isEmpty();
    }

    /** Lost writes gave a suspect address to the next subscriber on its circuit, whose reports have no user name. */
    @Test
    void historyDoesNotNameThePredecessorAfterARestore() {
        assertThat(RadiusSimulation.run(Setup.of(121_462_822, FeatureLevel.HIGHEST, Population.IDENTIFIED))
                        .failures())
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("populations")
    void population_isSafeAndRecovers(Population population) {
        boolean isRepeat = !System.getProperty("seed", "").isEmpty();
        long first = property("seed", BaseSeed.get(), 0, Long.MAX_VALUE);
        long runs = property("nexus.seeds", isRepeat ? 1 : FIXED_SEEDS, 1, 1_000_000);
        int level = (int) property("nexus.level", FeatureLevel.HIGHEST, 0, FeatureLevel.HIGHEST);
        boolean isFixed = first == 1 && runs == FIXED_SEEDS;
        LongStream seeds = LongStream.range(first, first + runs);

        Tally tally = Tally.of(
                runs > FIXED_SEEDS ? seeds.parallel() : seeds,
                seed -> Setup.of(seed, level, population),
                RadiusSimulation::run);

        System.out.println(population + " at level " + level + " from seed " + first + ": " + tally.summary());
        tally.requireNoCrash();
        // Fresh seeds keep finding packets that two ambiguous lines could have sent, so these do not block a release.
        if (population != Population.AMBIGUOUS || isFixed || isRepeat || tally.rate(Kind.UNEXPECTED_ANSWER) > 0) {
            tally.requireNoFailure();
        }
        if (isFixed) {
            assertRatesOfTheRelease(population, tally);
        }
        if (isFixed && population == Population.AMBIGUOUS) {
            assertThat(tally.scenarios()).contains(Scenario.values());
        }
    }

    static long property(String name, long fallback, long min, long max) {
        String text = System.getProperty(name, "");
        if (text.isEmpty()) { // the POM passes an unset property as empty
            return fallback;
        }
        if (!text.matches("\\d{1,18}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
            throw new IllegalArgumentException(
                    "-D" + name + "=" + text + " must be a number from " + min + " to " + max);
        }
        return Long.parseLong(text);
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
