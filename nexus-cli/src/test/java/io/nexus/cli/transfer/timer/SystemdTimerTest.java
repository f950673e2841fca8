package io.nexus.cli.transfer.timer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SystemdTimerTest {
    private static final String FIRST_RUN = "TimersMonotonic={ OnActiveUSec=1s ; next_elapse=0 }\n";

    private static String every(String time) {
        return "TimersMonotonic={ OnUnitActiveUSec=" + time + " ; next_elapse=2h 3min 4.5s }\n";
    }

    private static Optional<String> problem(long periodSeconds, String properties) {
        return SystemdTimer.problem("a.timer", Duration.ofSeconds(periodSeconds), properties);
    }

    @Test
    void equalPeriods_areNoProblem() {
        assertThat(problem(90, every("1min 30s") + FIRST_RUN)).isEmpty();
        assertThat(problem(86_400, every("1d"))).isEmpty();
    }

    @Test
    void dropInThatKeepsTheShippedInterval_isReported() {
        assertThat(problem(600, every("10min") + every("5min")).orElseThrow())
                .startsWith("The file has a period of 10 min, but a.timer runs every 5 min.");
    }

    @Test
    void timerWithoutAnInterval_isReported() {
        assertThat(problem(300, FIRST_RUN).orElseThrow()).contains("has no OnUnitActiveSec");
    }
}
