package io.nexus.server.transport.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import java.net.URLEncoder;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Times and durations as people type them into a query. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TypedValuesHttpTest {
    private final HttpFixture nexus = new HttpFixture();
    private Instant duringFirstLease = Instant.EPOCH;

    @BeforeAll
    void allocateOneAddressTwice() {
        nexus.pool("p", "10.0.0.0/255.255.255.252");
        duringFirstLease = Instant.ofEpochMilli(nexus.cluster.clockMillis.get()).plusSeconds(50);
        nexus.allocate("first", "p");
        nexus.cluster.passSeconds(100);
        nexus.delete("/api/v1/allocations/first");
        nexus.allocate("second", "p");
    }

    @AfterAll
    void close() {
        nexus.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uuuu-MM-dd'T'HH:mm:ssxxx",
                "uuuu-MM-dd HH:mm:ss xx",
                "EEE, dd MMM uuuu HH:mm:ss xx",
                "dd/MMM/uuuu:HH:mm:ss xx",
                "EEE MMM d HH:mm:ss x uuuu",
                "uuuu-MM-dd HH:mm:ss O"
            })
    void historyReadsATimeWhetherOrNotItsPlusSignIsEncoded(String pattern) {
        String time = DateTimeFormatter.ofPattern(pattern, Locale.US)
                .format(duringFirstLease.atOffset(ZoneOffset.ofHours(2)));
        String encoded = URLEncoder.encode(time, UTF_8);
        for (String at : List.of(encoded, encoded.replace("%2B", "+"), "" + duringFirstLease.getEpochSecond())) {
            assertThat(nexus.get("/api/v1/history/10.0.0.2?space=&at=" + at)
                            .json()
                            .findValuesAsText("subscriber_id"))
                    .as(at)
                    .containsExactly("first");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            history/10.0.0.2?time=1772359200               | time | the known parameters are at, from, to
            history/10.0.0.2?at=                           | at   | must not be empty
            history/10.0.0.2?at=1772359200&at=1772359300   | at   | only once
            history/10.0.0.2?at=1772359200&from=1772359100 | at   | cannot be combined
            history/10.0.0.2?to=2026-03-01+10:00           | to   | has no time zone
            history/10.0.0.2?at=2026-03-01+10:00+IST       | at   | several zones
            history/10.0.0.2?at=1772359200&zone=IST        | zone | is not a time zone
            explain?ip=10.0.0.2&at=1772359200              | at   | the known parameters are
            allocations?within=500ms                       | within | must be a duration
            """)
    void queryThatCouldNameTheWrongHolderIsRefused(String query, String field, String message) {
        var answer = nexus.get("/api/v1/" + query, "Accept", "application/json");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.text("field")).isEqualTo(field);
        assertThat(answer.text("error")).contains(message);
    }

    @Test
    void historyReadsAnAbuseReport_andSaysHowItUnderstoodIt() {
        String local = duringFirstLease
                .atOffset(ZoneOffset.ofHours(2))
                .toLocalDateTime()
                .toString();
        for (String zone : List.of("%2B02:00", "+02:00", "UTC+2")) {
            var answer = nexus.get("/api/v1/history/10.0.0%5B.%5D2:51234?at=" + local + "&zone=" + zone);
            assertThat(answer.json().findValuesAsText("subscriber_id"))
                    .as(answer.body())
                    .containsExactly("first");
            assertThat(answer.text("ip")).isEqualTo("10.0.0.2");
            assertThat(answer.text("at")).isEqualTo(duringFirstLease.toString());
            assertThat(answer.text("zone")).isEqualTo("+02:00");
        }
        assertThat(nexus.get("/api/v1/history/10.0.0.2?at=2025-07-01+14:05+CET")
                        .json()
                        .at("/time_warnings/0")
                        .asText())
                .contains("off by an hour");
    }

    @Test
    void durationsHaveUnits() {
        assertThat(nexus.get("/api/v1/allocations?within=1h30m&max_staleness_ms=2s")
                        .status())
                .isEqualTo(200);
        assertThat(nexus.cluster.lookups.lastDemand().maxStalenessMillis()).isEqualTo(2000);
    }
}
