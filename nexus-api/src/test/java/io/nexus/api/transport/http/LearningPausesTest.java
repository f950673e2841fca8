package io.nexus.api.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.LearningRow.Phase;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a pool that has lost writes resumes, at feature levels 3 and 4. Times are seconds since the loss. */
class LearningPausesTest {
    private static final int INTERVAL = 60;
    private static final int NEVER = -1;

    private final HttpFixture http = new HttpFixture();
    private long commandId = 1;

    @AfterEach
    void close() {
        http.close();
    }

    /** Level 3 resumes before the last session has reported, so that a newcomer can get its address. */
    @ParameterizedTest
    @CsvSource({
        // level, first reports, the pause, the end of the wait, unheard sessions
        "3, 1 7 13 19 25 31 37 43 49, 2, 71, 91, 4",
        "4, 1 7 13 19 25 31 37 43 49, 2, 71, 193, 0",
        "3, 1 36 51, 37, 60, 96, 1",
        "4, 1 36 51, 37, 60, 171, 0",
        "3, 1 21 41 51, 42, 120, 121, 1",
        "4, 1 21 41 51, 42, 120, 241, 0"
    })
    void pause_isNoProgress(int level, String firstReports, int from, int to, int end, int unheard) {
        loseWrites(level, 180, true);
        int[] offsets = Stream.of(firstReports.split(" ", -1))
                .mapToInt(Integer::parseInt)
                .toArray();

        assertThat(reportUntilResumed(second -> second >= from && second <= to, offsets))
                .isEqualTo(end);
        assertThat(IntStream.range(0, offsets.length)
                        .filter(i -> RadiusLine.holder(http, address(i)).isEmpty()))
                .hasSize(unheard);
    }

    @ParameterizedTest
    @CsvSource({"3, 122", "4, " + NEVER})
    void silenceAfterOneInterval_isNoProgress(int level, int end) {
        loseWrites(level, 180, true);

        assertThat(reportUntilResumed(second -> second != 1 && second != 61, 1, 30))
                .isEqualTo(end);
    }

    @ParameterizedTest
    @CsvSource({"3, 91", "4, 121"})
    void steadyReports_endTheWaitWithinTwoIntervals(int level, int end) {
        loseWrites(level, 180, true);

        assertThat(reportUntilResumed(second -> false, 1, 16, 31, 46, 60)).isEqualTo(end);
    }

    @ParameterizedTest
    @CsvSource({"3, auto, 72000", "4, auto, 3000", "4, 3600, 9000"})
    void poolWithoutTtlOrSessions_assumesTheIntervalThatLoginsAskFor(int level, String interval, long seconds) {
        loseWrites(level, 0, false);

        user(0).query("pool_id=p&interim_interval=" + interval).access();

        assertThat(row().untilMillis() - row().loss().endedMillis()).isEqualTo(seconds * 1_000);
    }

    /** The restored session has ended in the lost period, so the pool never measures most of its sessions. */
    @ParameterizedTest
    @CsvSource({"3, 1200, LEARNING", "4, 1200, AVOIDING", "4, 3600, AVOIDING"})
    void poolWithoutTtl_waitsByTheRealInterval(int level, int interval, Phase afterThreeIntervals) {
        loseWrites(level, 0, true);

        for (int second = 60; second <= 3 * interval + 60; second += 60) {
            assertThat(second > 2 * interval || row().phase() == Phase.LEARNING).isTrue();
            http.cluster.passSeconds(60);
            submit(new Command.Tick());
            if (second % interval == 60) {
                report(1);
            }
        }

        assertThat(row().phase()).isEqualTo(afterThreeIntervals);
    }

    private void loseWrites(int level, int ttlSeconds, boolean knowsFirstSession) {
        http.cluster.router.featureLevel(level);
        http.cluster.router.expiryLimits(new ExpiryLimits(TimeUnit.DAYS.toMillis(1), 0).at(level, false));
        http.pool("p", "10.1.0.0/28", "\"ttl\":" + ttlSeconds);
        if (knowsFirstSession) {
            assertThat(user(0).up().ip()).isEqualTo(address(0));
        }
        http.cluster.passSeconds(10);
        submit(new LearningCommand.Begin(pool().instance(), 1, 0, 0));
    }

    /** Lets one session report from each offset on, and returns the second in which the pool resumes. */
    private int reportUntilResumed(IntPredicate isBlocked, int... offsets) {
        for (int second = 1; second <= 5 * INTERVAL; second++) {
            http.cluster.passSeconds(1);
            submit(new Command.Tick());
            for (int i = 0; i < offsets.length; i++) {
                if ((second - offsets[i]) % INTERVAL == 0 && !isBlocked.test(second)) {
                    report(i);
                }
            }
            if (row().phase() != Phase.LEARNING) {
                return second;
            }
        }
        return NEVER;
    }

    private void report(int number) {
        user(number).report("Interim-Update", "Framed-IP-Address", address(number));
    }

    private RadiusLine user(int number) {
        return new RadiusLine(http, "user" + number, number + 1).query("pool_id=p");
    }

    private static String address(int number) {
        return "10.1.0." + (number + 2);
    }

    private PoolEntry pool() {
        return http.cluster.directory.byId("p");
    }

    private LearningRow row() {
        return http.cluster.directory.learning(pool().instance());
    }

    private void submit(Command command) {
        http.cluster
                .router
                .submit(pool().segment(), commandId++, command, Long.MAX_VALUE)
                .join();
    }
}
