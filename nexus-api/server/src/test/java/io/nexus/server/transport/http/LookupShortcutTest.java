package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.transport.http.route.Exchange;
import io.nexus.server.transport.http.route.LookupShortcut;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whoever asks for a subscriber cannot tell which way the answer took. */
class LookupShortcutTest {
    private final HttpFixture http = new HttpFixture();

    @BeforeEach
    void pool() {
        http.pool("v4", "10.0.0.0/24", "\"dns\":[\"9.9.9.9\"]");
        http.pool("v6", "2001:db8::/48", "\"prefix\":56");
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void answer_isThatOfTheRoute() {
        http.allocate("aa:bb:cc:dd:ee:01", "v6");
        http.allocate("aa:bb:cc:dd:ee:01", "v4", "\"ttl\":600", "\"gateway_id\":\"bng-1\"");

        Answer quick = http.get("/api/v1/allocations/aa:bb:cc:dd:ee:01");
        Answer routed = http.get("/api/v1/allocations/aa:bb:cc:dd:ee:01?all=false");

        assertThat(withoutAge(quick)).isEqualTo(withoutAge(routed));
        assertThat(quick.response().headers().map().keySet())
                .isEqualTo(routed.response().headers().map().keySet());
        assertThat(quick.header(Exchange.POSITION_HEADER)).isEqualTo(routed.header(Exchange.POSITION_HEADER));
        assertThat(counted("200")).isEqualTo(2);
    }

    private static ObjectNode withoutAge(Answer answer) {
        assertThat(answer.status()).isEqualTo(200);
        ObjectNode json = (ObjectNode) answer.json();
        assertThat(json.path("as_of").path("staleness_ms").isNumber()).isTrue();
        json.withObject("/as_of").remove("staleness_ms");
        return json;
    }

    @ParameterizedTest
    @CsvSource({"a/b, a%2Fb", "a:b, a%3Ab", "expiring, expiring", "by-ip, by-ip"})
    void subscriber_isFound_howeverHisNameIsWritten(String subscriber, String written) {
        assertThat(http.allocate(subscriber, "v4").status()).isEqualTo(201);
        assertThat(http.get("/api/v1/allocations/" + written, "Accept", "application/json")
                        .text("subscriber_id"))
                .isEqualTo(subscriber);
    }

    @Test
    void nobody_isAnsweredByTheRoute_once() {
        Answer nothing = http.get("/api/v1/allocations/nobody", "Accept", "application/json");
        assertThat(nothing.status()).isEqualTo(404);
        assertThat(nothing.text("reason")).isEqualTo("NO_SUCH_ALLOCATION");
        assertThat(counted("404")).isOne();
    }

    /** curl says that it takes anything; gateways say nothing, and a body would cost them their connection. */
    @Test
    void nobody_isExplained_toWhoTakesAnything() {
        assertThat(http.get("/api/v1/allocations/nobody", "Accept", "*/*").text("reason"))
                .isEqualTo("NO_SUCH_ALLOCATION");
        assertThat(http.get("/api/v1/allocations/nobody").body()).isEmpty();
    }

    @Test
    void badName_isRefused_withTheField() {
        Answer refused = http.get("/api/v1/allocations/" + "x".repeat(300), "Accept", "application/json");
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text("field")).isEqualTo("subscriber_id");
    }

    private long counted(String status) {
        return http.cluster
                .meters
                .counter(MetricNames.HTTP_REQUESTS, "route", LookupShortcut.ROUTE, "status", status)
                .getCount();
    }
}
