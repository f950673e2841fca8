package io.nexus.server.rules.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.LearningRow.Phase;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a pool that has lost writes resumes. Times are seconds since the loss. */
class LearningPausesTest {
    private static final int INTERVAL = 60;
    private static final int NEVER = -1;

    private final HttpFixture http = new HttpFixture();
    private long commandId = 1;

    @AfterEach
    void close() {
        http.close();
    }

    /** A pool that resumed before the last session has reported could give the address of that session to a newcomer. */
    @ParameterizedTest
    @CsvSource({
        // first reports, the pause, the end of the wait
        "1 7 13 19 25 31 37 43 49, 2, 71, 193",
        "1 36 51, 37, 60, 171",
        "1 21 41 51, 42, 120, 241"
    })
    void pause_isNoProgress(String firstReports, int from, int to, int end) {
        loseWrites(180, true);
        int[] offsets = Stream.of(firstReports.split(" ", -1))
                .mapToInt(Integer::parseInt)
                .toArray();

        assertThat(reportUntilResumed(second -> second >= from && second <= to, offsets))
                .isEqualTo(end);
        assertThat(IntStream.range(0, offsets.length)
                        .filter(i -> RadiusLine.holder(http, address(i)).isEmpty()))
                .isEmpty();
    }

    @Test
    void silenceAfterOneInterval_isNoProgress() {
        loseWrites(180, true);

        assertThat(reportUntilResumed(second -> second != 1 && second != 61, 1, 30))
                .isEqualTo(NEVER);
    }

    @Test
    void steadyReports_endTheWaitWithinTwoIntervals() {
        loseWrites(180, true);

        assertThat(reportUntilResumed(second -> false, 1, 16, 31, 46, 60)).isEqualTo(121);
    }

    @ParameterizedTest
    @CsvSource({"auto, 3000", "3600, 9000"})
    void poolWithoutTtlOrSessions_assumesTheIntervalThatLoginsAskFor(String interval, long seconds) {
        loseWrites(0, false);

        user(0).query("pool_id=p&interim_interval=" + interval).access();

        assertThat(row().untilMillis() - row().loss().endedMillis()).isEqualTo(seconds * 1_000);
    }

    /** The restored session has ended in the lost period, so the pool never measures most of its sessions. */
    @ParameterizedTest
    @ValueSource(ints = {1200, 3600})
    void poolWithoutTtl_waitsByTheRealInterval(int interval) {
        loseWrites(0, true);

        for (int second = 60; second <= 3 * interval + 60; second += 60) {
            assertThat(second > 2 * interval || row().phase() == Phase.LEARNING).isTrue();
            http.cluster.passSeconds(60);
            submit(new Command.Tick());
            if (second % interval == 60) {
                report(1);
            }
        }

        assertThat(row().phase()).isEqualTo(Phase.AVOIDING);
    }

    private void loseWrites(int ttlSeconds, boolean knowsFirstSession) {

        http.cluster.router.expiryLimits(
                new ExpiryLimits(TimeUnit.DAYS.toMillis(1), 0).at(FeatureLevel.HIGHEST, false));
        http.pool("p", "10.1.0.0/28", "\"ttl\":" + ttlSeconds);
        if (knowsFirstSession) {
            assertThat(user(0).up().ip()).isEqualTo(address(0));
        }
        http.cluster.passSeconds(10);
        submit(new LearningCommand.Begin(pool().instance(), 1, 0, 0, 0));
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
