package io.nexus.server.radius.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClientEntries;
import io.nexus.server.config.SharedSecret;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs senders against one simulated segment, which writes a log entry whenever a waiting request is due. */
final class ReportDeferralTest {
    private static final int START = 1;
    private static final int STOP = 2;
    private static final int UPDATE = 3;
    private static final int ACCOUNTING_ON = 7;
    private static final int SECONDS = 60;
    private static final int COMMIT_MILLIS = 5;
    private static final RadiusClient CLIENT = RadiusClientEntries.of(
            "bngs",
            List.of(),
            new SharedSecret("a secret".getBytes(UTF_8)),
            RadiusClient.Mode.SHADOW,
            List.of(),
            List.of(),
            "",
            "",
            "",
            false,
            false,
            0);

    private final FakeNetwork network = new FakeNetwork();
    private final ReportDeferral deferral = new ReportDeferral(network, network.clock(), () -> {});
    private final List<Runnable> batch = new ArrayList<>();
    private long batchDueNanos = Long.MAX_VALUE;
    private long longestNanos;
    private int entries;
    private int responses;

    @Test
    void evenFlow_takesFiveEntriesASecond() {
        sendEvenly();
        run(SECONDS);

        assertThat(responses).isEqualTo(300 * (SECONDS - 1));
        assertThat(entries).as("the first cycle defers nothing").isLessThanOrEqualTo(5 * SECONDS + 60);
        assertThat(Duration.ofNanos(longestNanos)).isLessThanOrEqualTo(Duration.ofMillis(240));
    }

    @ParameterizedTest
    @CsvSource({"1, 40", "4, 40", "12, 20", "50, 20", "250, 40"})
    void randomFlow_sharesEntries(int bngs, int reportsPerEntry) {
        Random random = new Random(1);
        for (int i = 0; i < 300 * SECONDS; i++) {
            after(random.nextInt(SECONDS * 1_000), () -> send(report(random.nextInt(bngs), UPDATE, 0), () -> {}));
        }
        run(SECONDS);

        assertThat(responses / entries).isGreaterThanOrEqualTo(reportsPerEntry);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, false",
        "1, 40, false",
        "8, 10, false",
        "64, 50, false",
        "512, 100, false",
        "1, 5, true",
        "64, 50, true",
        "512, 100, true"
    })
    void senderWithAWindow_keepsItsRate(int window, int roundTripMillis, boolean logsIn) {
        ClientPacket start = report(1, START, 0);
        ClientPacket first = logsIn ? packet(1, RadiusMessage.ACCESS_REQUEST) : start;
        for (int i = 0; i < window; i++) {
            alternate(first, start, roundTripMillis);
        }
        run(SECONDS);

        double unhindered = window * SECONDS * 1_000.0 / (roundTripMillis + COMMIT_MILLIS);

        assertThat(responses / unhindered).isGreaterThan(0.95);
    }

    @Test
    void senderWithAWindow_keepsItsRate_whileLoginsEndSomeWaits() {
        Random random = new Random(1);
        int logins = 5 * SECONDS;
        for (int i = 0; i < logins; i++) {
            after(random.nextInt(SECONDS * 1_000), () -> send(packet(2, RadiusMessage.ACCESS_REQUEST), () -> {}));
        }
        ClientPacket update = report(1, UPDATE, 0);
        alternate(update, update, 10 - COMMIT_MILLIS);
        run(SECONDS);

        assertThat((responses - logins) / SECONDS).isBetween(90, 100);
    }

    @Test
    void onlyTimelyStartsAndUpdates_wait() {
        sendEvenly();
        run(1);

        assertThat(deferral.admit(report(1, START, 0))).isPositive();
        assertThat(List.of(
                        report(1, UPDATE, 1),
                        report(1, STOP, 0),
                        report(1, ACCOUNTING_ON, 0),
                        packet(1, RadiusMessage.ACCESS_REQUEST)))
                .allMatch(packet -> deferral.admit(packet) == 0);
    }

    @Test
    void quietNode_defersNothing() {
        ClientPacket update = report(1, UPDATE, 0);
        alternate(update, update, 150);
        run(5);

        assertThat(longestNanos).isZero();
    }

    private void sendEvenly() {
        ClientPacket update = report(1, UPDATE, 0);
        for (int i = 0; i < 300 * (SECONDS - 1); i++) {
            after(i * 10 / 3, () -> send(update, () -> {}));
        }
    }

    private void alternate(ClientPacket first, ClientPacket second, int pauseMillis) {
        send(first, () -> after(pauseMillis, () -> alternate(second, first, pauseMillis)));
    }

    private void send(ClientPacket packet, Runnable onResponse) {
        long nanos = deferral.admit(packet);
        longestNanos = Math.max(longestNanos, nanos);
        batchDueNanos = Math.min(batchDueNanos, network.nanos() + nanos);
        batch.add(() -> {
            responses++;
            deferral.responded(packet);
            onResponse.run();
        });
    }

    private void run(int seconds) {
        for (int millis = 0; millis < seconds * 1_000; millis++) {
            network.take();
            if (batchDueNanos <= network.nanos()) {
                entries++;
                batch.forEach(response -> after(COMMIT_MILLIS, response));
                batch.clear();
                batchDueNanos = Long.MAX_VALUE;
            }
            network.advance(Duration.ofMillis(1));
        }
    }

    private void after(int millis, Runnable task) {
        network.schedule(TimeUnit.MILLISECONDS.toNanos(millis), task);
    }

    private static ClientPacket report(int bng, int status, int delaySeconds) {
        return packet(
                bng,
                RadiusMessage.ACCOUNTING_REQUEST,
                Attribute.integer(Attribute.ACCT_STATUS_TYPE, status),
                Attribute.integer(Attribute.ACCT_DELAY_TIME, delaySeconds));
    }

    private static ClientPacket packet(int bng, int code, Attribute... attributes) {
        return new ClientPacket(
                CLIENT,
                new InetSocketAddress("192.0.2." + bng, 5_000),
                new RadiusMessage(code, 0, List.of(attributes)),
                0);
    }
}
