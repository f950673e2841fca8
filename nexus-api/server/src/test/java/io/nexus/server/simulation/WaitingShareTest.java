package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.FeatureLevel;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures which share of a pool waits for session tables. Three BNGs send them every five minutes, 100 s apart. The pool is 95 % full,
 * and every session that ends is followed by one of another subscriber, so that no waiting address returns to its former holder.
 */
class WaitingShareTest {
    private static final int CAPACITY = 509;
    private static final int SESSIONS = CAPACITY * 95 / 100;
    private static final int BNGS = 3;
    private static final int PERIOD_SECONDS = 300;
    private static final int REPORT_SECONDS = 900;
    private static final int WARM_UP_SECONDS = 1_800;
    private static final int MEASURED_SECONDS = 4 * 3_600;

    private final ScriptedCluster cluster = new ScriptedCluster(new ScriptStep(""), FeatureLevel.HIGHEST);
    private final ScriptedBngs bngs = new ScriptedBngs(cluster, "http");
    private final String[] users = new String[SESSIONS];
    private final String[] addresses = new String[SESSIONS];
    private int logins;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** An address waits for two minutes, then up to a period for the last BNG's next table, and then for another period. */
    @Tag("release")
    @ParameterizedTest
    @ValueSource(ints = {24, 6})
    void addressWaitsForNineToTwelveMinutes(int sessionHours) {
        cluster.play("pool", new ScriptStep("v4 10.0.0.0/23 ttl=" + 3 * REPORT_SECONDS));
        cluster.play("isp", new ScriptStep("v4"));
        IntStream.range(0, SESSIONS).forEach(this::logIn);
        RandomStream random = RandomStream.of(1, "ends");
        int secondsBetweenEnds = sessionHours * 3_600 / SESSIONS;
        LongSummaryStatistics waiting = new LongSummaryStatistics();

        long startMillis = cluster.now();
        for (int second = 0; second < WARM_UP_SECONDS + MEASURED_SECONDS; second++) {
            cluster.simulated.run(Math.max(0, startMillis + 1_000L * second - cluster.now()));
            if (second % REPORT_SECONDS < SESSIONS) {
                bngs.report("Interim-Update", new ScriptStep(users[second % REPORT_SECONDS]));
            }
            if (second % (PERIOD_SECONDS / BNGS) == 0) {
                sendTable(second / (PERIOD_SECONDS / BNGS) % BNGS);
            }
            if (second % secondsBetweenEnds == 0) {
                int line = random.between(0, SESSIONS - 1);
                bngs.report("Stop", new ScriptStep(users[line]));
                logIn(line);
            }
            if (second >= WARM_UP_SECONDS) {
                waiting.accept(cluster.simulated.counters(cluster.pool("v4")).waiting());
            }
        }

        double waitSeconds = waiting.getAverage() * secondsBetweenEnds; // Little's law
        System.out.printf(
                Locale.ROOT,
                "Sessions of %d h: %.2f %% of the pool waits on average, and %.2f %% at most. An address waits for %.0f s.%n",
                sessionHours,
                100 * waiting.getAverage() / CAPACITY,
                100.0 * waiting.getMax() / CAPACITY,
                waitSeconds);
        assertThat(waitSeconds).isBetween(540.0, 720.0);
    }

    private void logIn(int line) {
        users[line] = "user" + ++logins;
        bngs.define(users[line], new ScriptStep("bng=bng" + line % BNGS + " circuit=" + line + " class=own"));
        addresses[line] = bngs.login(new ScriptStep(users[line]));
        assertThat(addresses[line]).startsWith("10.0.");
        bngs.report("Start", new ScriptStep(users[line]));
    }

    private void sendTable(int bng) {
        String rows = IntStream.iterate(bng, line -> line < SESSIONS, line -> line + BNGS)
                .mapToObj(line -> addresses[line] + "=" + users[line])
                .collect(Collectors.joining(" "));
        cluster.play("table", new ScriptStep("bng" + bng + " " + rows));
    }
}
