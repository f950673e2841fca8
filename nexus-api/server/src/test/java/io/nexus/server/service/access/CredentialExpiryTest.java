package io.nexus.server.service.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Role;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CredentialExpiryTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final List<Credential> credentials = new ArrayList<>();
    private final CredentialExpiry expiry = new CredentialExpiry(() -> credentials, InstantSource.fixed(NOW));

    @ParameterizedTest
    @CsvSource(textBlock = """
            # created, expires (days from now), expected text
            -300, 31,
            -300, 29, expires at 2030-01-30T00:00:00Z
            -29, 11,
            -31, 9, expires at 2030-01-10T00:00:00Z
            0, 0, expired at 2030-01-01T00:00:00Z
            -90, -6, expired at 2029-12-26T00:00:00Z
            -90, -8,
            """)
    void warning_lastsFromTheNoticeUntilAWeekAfterTheExpiry(int created, int expires, String expected) {
        add("radius", day(created), day(expires), 0);

        if (expected == null) {
            assertThat(expiry.warnings()).isEmpty();
        } else {
            assertThat(expiry.warnings())
                    .singleElement()
                    .asString()
                    .startsWith("The bng credential 'radius' " + expected);
        }
    }

    @Test
    void revokedAndPermanentCredentials_areNotReported() {
        add("revoked", day(-90), day(1), day(-1));
        add("permanent", day(-90), 0, 0);

        assertThat(expiry.warnings()).isEmpty();
        assertThat(series()).isEmpty();
    }

    @Test
    void beyondTheLimits_theEarliestExpiriesAreReported() {
        for (int i = 1_001; i > 0; i--) {
            add("k" + i, day(-300), day(1) + i * 1_000L, 0);
        }

        List<String> messages = expiry.warnings().stream().map(Warning::message).toList();
        assertThat(messages).hasSize(6);
        assertThat(messages.get(0)).contains("'k1'");
        assertThat(messages.get(5)).startsWith("1001 credentials");
        assertThat(series())
                .hasSize(1_000)
                .contains("nexus_credential_expiry_timestamp_seconds{credential=\"k1\",role=\"bng\"} 1893542401")
                .noneMatch(line -> line.contains("k1001"));
    }

    private List<String> series() {
        Meters meters = new Meters();
        expiry.registerGauge(meters);
        return PrometheusText.write(meters)
                .lines()
                .filter(line -> line.startsWith("nexus_credential"))
                .toList();
    }

    private void add(String name, long created, long expires, long revoked) {
        credentials.add(new Credential(
                name, Credential.Kind.API_KEY, List.of(name), Role.BNG, Limits.NONE, 0, created, expires, revoked));
    }

    private static long day(int days) {
        return NOW.plus(Duration.ofDays(days)).toEpochMilli();
    }
}
