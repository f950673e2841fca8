package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.server.simulation.Violation.Kind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which failures of a simulation fail its test, and how the others are reported. */
class TallyTest {
    private static final SeedRange FIXED = new SeedRange(1, 4, 4, false);
    private static final SeedRange FRESH = new SeedRange(100, 4, 4, false);

    @ParameterizedTest
    @EnumSource(names = {"ADDRESS_ON_TWO_LINES", "LOCKED_OUT", "SLOW_LEARNING"})
    void fixedOrRepeatedSeed_failsOnEveryCategory(Kind kind) {
        for (SeedRange range : List.of(FIXED, new SeedRange(1, 10, 4, false), SeedRange.pinned(100))) {
            Tally tally = tally(range, Population.IDENTIFIED, Map.of(range.first(), List.of(kind)));

            assertThatThrownBy(tally::requirePass).hasMessageStartingWith("Failing seeds: [" + range.first() + "]");
        }
    }

    @Test
    void freshFailuresOfRecoveryOrQuality_areRates() {
        Tally tally = tally(
                FRESH,
                Population.IDENTIFIED,
                Map.of(101L, List.of(Kind.LOCKED_OUT), 103L, List.of(Kind.SLOW_LEARNING, Kind.LOCKED_OUT)));

        tally.requirePass();
        assertThat(tally.summary().lines())
                .filteredOn(line -> line.startsWith("Rate: "))
                .containsExactly(
                        "Rate: example, LOCKED_OUT, 2 of 4 runs, -Dseed=101 -Dseed=103",
                        "Rate: example, SLOW_LEARNING, 1 of 4 runs, -Dseed=103");
    }

    @Test
    void freshSeedsWithoutAFailure_reportARateOfZero() {
        assertThat(tally(FRESH, Population.IDENTIFIED, Map.of()).rateLines())
                .containsExactly("Rate: example, recovery or quality, 0 of 4 runs");
    }

    @ParameterizedTest
    @EnumSource
    void freshSafetyFailure_failsTheTest_evenAfterAFailureOfRecovery(Population population) {
        Tally tally = tally(FRESH, population, Map.of(102L, List.of(Kind.LOCKED_OUT, Kind.HISTORY_WRONG)));

        assertThatThrownBy(tally::requirePass)
                .hasMessageStartingWith("Failing seeds: [102]")
                .hasMessageContaining("HISTORY_WRONG");
        assertThat(tally.rateLines()).containsExactly("Rate: example, LOCKED_OUT, 1 of 4 runs, -Dseed=102");
    }

    @Test
    void crashOnAFreshSeed_failsTheTest() {
        Tally tally = tally(FRESH, Population.AMBIGUOUS, setup -> {
            throw new IllegalStateException("The queue does not drain.");
        });

        assertThatThrownBy(tally::requirePass).hasMessageContaining("-Dseed=100 has crashed");
    }

    @Test
    void ceilings_applyToTheSumOfTheFixedSeedsOnly() {
        ExemptionCeilings ceilings =
                new ExemptionCeilings(List.of("exemption kind example", "LATE_RELEASE ADDRESS_ON_TWO_LINES 3"));
        Function<Setup, RadiusSimulation.Result> excusesOneDuplicate = setup -> {
            Run run = new Run(setup);
            run.finding(Kind.ADDRESS_ON_TWO_LINES, null, null)
                    .unless(Exemption.LATE_RELEASE)
                    .report("two lines");
            return result(run.verdict());
        };
        Tally fixed = tally(FIXED, Population.IDENTIFIED, excusesOneDuplicate);

        assertThatThrownBy(() -> fixed.requireWithin(ceilings))
                .hasMessageEndingWith("has excused 4 ADDRESS_ON_TWO_LINES, and its ceiling is 3");
        for (SeedRange other : List.of(FRESH, new SeedRange(1, 10, 4, false))) {
            tally(other, Population.IDENTIFIED, excusesOneDuplicate).requireWithin(ceilings);
        }
    }

    private static RadiusSimulation.Result result(Verdict verdict) {
        return new RadiusSimulation.Result(
                "", verdict.failures, verdict.counts, verdict.excused, verdict.logins, Set.of(), 1, 0);
    }

    /** Each run finds the violations that are listed for its seed, in that order. */
    private static Tally tally(SeedRange range, Population population, Map<Long, List<Kind>> violations) {
        return tally(range, population, setup -> {
            Run run = new Run(setup);
            violations
                    .getOrDefault(setup.seed(), List.of())
                    .forEach(kind -> run.finding(kind, null, null).report("a wrong result"));
            return result(run.verdict());
        });
    }

    private static Tally tally(
            SeedRange range, Population population, Function<Setup, RadiusSimulation.Result> simulation) {
        return Tally.of("example", range, seed -> Setup.of(seed, population), simulation, line -> {});
    }
}
