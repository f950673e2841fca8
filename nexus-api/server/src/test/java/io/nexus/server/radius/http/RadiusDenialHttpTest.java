package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Role;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** FreeRADIUS must not get a 4xx status for a report that the node has not processed. */
class RadiusDenialHttpTest extends RadiusHttpTestBase {
    private static final String ACCOUNTING = "/api/v1/radius/accounting";
    private static final String SECTION = "X-FreeRADIUS-Section";

    @Test
    void deniedReport_gets503FromFreeRadius_andTheUsualStatusOtherwise() {
        String reader = http.cluster.access.key("portal", Role.READER, Limits.NONE);
        String unknown = ApiKeys.generate();

        assertThat(report(unknown))
                .extracting(Answer::status, answer -> answer.text("reason"))
                .containsExactly(503, "UNAUTHENTICATED");
        assertThat(report(reader))
                .extracting(Answer::status, answer -> answer.text("reason"))
                .containsExactly(503, "PERMISSION_DENIED");
        assertThat(http.post(ACCOUNTING, "{}", "X-API-Key", unknown).status()).isEqualTo(401);
        assertThat(http.post(ACCOUNTING, "{}", "X-API-Key", reader).status()).isEqualTo(403);
        assertThat(http.post("/api/v1/radius/access", "{}", "X-API-Key", unknown, SECTION, "post-auth")
                        .status())
                .isEqualTo(401);
        assertRefusals("accounting", "UNAUTHENTICATED", 2);
        assertRefusals("accounting", "PERMISSION_DENIED", 2);
        assertRefusals("access", "UNAUTHENTICATED", 1);
        assertRefusals("access", "PERMISSION_DENIED", 0);
    }

    @Test
    void rateLimitedReport_gets503WithRetryAfter_whileAnInvalidOneGets400() {
        String key = ApiKeys.generate();
        http.cluster.access.put(new Credential(
                "radius", Credential.Kind.API_KEY, List.of(ApiKeys.hash(key)), Role.BNG, Limits.NONE, 1, 1, 0, 0));

        assertThat(report(key).status()).isEqualTo(400);
        Answer limited = Stream.generate(() -> report(key))
                .limit(100)
                .filter(answer -> answer.status() != 400)
                .findFirst()
                .orElseThrow();

        assertThat(limited.status()).isEqualTo(503);
        assertThat(limited.text("reason")).isEqualTo("RATE_LIMITED");
        assertThat(limited.header("Retry-After")).isEqualTo("1");
        assertRefusals("accounting", "RATE_LIMITED", 1);
    }

    private void assertRefusals(String request, String reason, int count) {
        await().untilAsserted(() -> assertThat(
                        PrometheusText.write(http.cluster.meters).lines())
                .contains("nexus_radius_refusals_total{request=\"%s\",reason=\"%s\"} %d"
                        .formatted(request, reason, count)));
    }

    private Answer report(String key) {
        return http.post(ACCOUNTING, "not JSON", "X-API-Key", key, SECTION, "accounting");
    }
}
