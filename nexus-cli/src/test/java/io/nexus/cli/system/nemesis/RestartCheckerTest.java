package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The checker must find each kind of regression, and must accept the loss that a power cut may cause. */
class RestartCheckerTest {
    private static final Duration KILL = Duration.ZERO;
    private static final Duration POWER_CUT = Duration.ofSeconds(1);
    private static final long CRASH_MILLIS = 10_000;
    private static final List<Observation> BEFORE =
            List.of(seen("pool", 5, 8_000), seen("record", 3, 8_500), seen("pool", 6, 9_000), seen("pool", 7, 9_001));

    @Test
    void sameOrNewerAnswers_areAccepted() {
        assertThat(check(KILL, after("pool", 7), after("record", 4))).isEmpty();
    }

    @Test
    void afterAKill_theLastAnswerMustSurvive() {
        assertThat(check(KILL, after("pool", 6), after("record", 3)))
                .singleElement()
                .asString()
                .contains("pool went back in time", "version 7", "6 after it");
    }

    @Test
    void afterAKill_anAnswerThatArrivedLateCountsToo() {
        List<Observation> late = List.of(seen("pool", 8, CRASH_MILLIS + 5));
        assertThat(RestartChecker.check(late, nanos(CRASH_MILLIS), KILL, List.of(after("pool", 7))))
                .singleElement()
                .asString()
                .contains("version 8");
    }

    @Test
    void afterAPowerCut_onlyTheLastSecondMayBeLost() {
        assertThat(check(POWER_CUT, after("pool", 6), after("record", 3))).isEmpty();
        assertThat(check(POWER_CUT, after("pool", 5), after("record", 3)))
                .singleElement()
                .asString()
                .contains("version 6 was served 1000 ms before the crash");
    }

    @Test
    void forgottenSubject_isAViolation() {
        assertThat(check(POWER_CUT, after("pool", 7)))
                .singleElement()
                .asString()
                .contains("record", "none");
    }

    @Test
    void oneOldAnswerAmongNewOnes_isAViolation() {
        assertThat(check(KILL, after("pool", 2), after("pool", 7), after("record", 3)))
                .hasSize(1);
    }

    @Test
    void historyWithNothingToCompare_isAViolation() {
        assertThat(check(Duration.ofSeconds(5), after("pool", 7)))
                .singleElement()
                .asString()
                .contains("no answer");
    }

    private static List<String> check(Duration tolerance, Observation... after) {
        return RestartChecker.check(BEFORE, nanos(CRASH_MILLIS), tolerance, List.of(after));
    }

    private static Observation after(String subject, long version) {
        return seen(subject, version, 2 * CRASH_MILLIS);
    }

    private static Observation seen(String subject, long version, long millis) {
        return new Observation(subject, version, nanos(millis));
    }

    private static long nanos(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }
}
