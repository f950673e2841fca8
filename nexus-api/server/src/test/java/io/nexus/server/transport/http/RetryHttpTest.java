package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Every write over HTTP takes a request id and a retry age. */
final class RetryHttpTest {
    private static final String AGE = "X-Nexus-Retry-Age-Ms";

    private final HttpFixture nexus = new HttpFixture();

    @AfterEach
    void close() {
        nexus.close();
    }

    /** @param route as the OpenAPI document has it, after the method */
    private record Write(String route, String body) {}

    @Test
    void everyDeduplicatedRoute_rejectsARetryBeyondTheWindow() {
        nexus.pool("p", "10.0.0.0/24");
        nexus.allocate("p", "p"); // every name in a path is "p"
        String holder = "'subscriber_id':'p','pool_id':'p'";
        List<Write> writes = new ArrayList<>(List.of(
                new Write("POST /api/v1/pools", "'id':'q','cidr':'10.1.0.0/24'"),
                new Write("PATCH /api/v1/pools/{id}", "'ttl':60"),
                new Write("DELETE /api/v1/pools/{id}", null),
                new Write("POST /api/v1/pools/{id}/reservations", "'ip':'10.0.0.9','subscriber_id':'t'"),
                new Write("DELETE /api/v1/pools/{id}/reservations/{ip}", null),
                new Write("POST /api/v1/pools/{id}/blocks", "'prefix':'10.0.0.0/28','gateway_id':'a'"),
                new Write("POST /api/v1/pools/{id}/blocks/release", "'all':true"),
                new Write("POST /api/v1/pools/{id}/repair", "'action':'learn'"),
                new Write("POST /api/v1/groups", "'id':'g','pools':['p']"),
                new Write("PUT /api/v1/groups/{id}", "'pools':['p']"),
                new Write("DELETE /api/v1/groups/{id}", null),
                new Write("PUT /api/v1/isps/{id}", "'name':'n'"),
                new Write("DELETE /api/v1/isps/{id}", null),
                new Write("DELETE /api/v1/allocations/{subscriber}", null),
                new Write("POST /api/v1/allocations/{subscriber}/renew", "'ttl':60"),
                new Write("POST /api/v1/allocations/{subscriber}/confirm", "'pool_id':'p'"),
                new Write("POST /api/v1/allocations/{subscriber}/decline", "'pool_id':'p'"),
                new Write("POST /api/v1/gateways/{gateway}/release", "'pool_id':'p'")));
        for (String path : List.of(
                "api/v1/allocations", "api/v1/offers", "allocate", "offer", "confirm", "decline", "release", "renew")) {
            writes.add(new Write("POST /" + path, holder));
        }

        for (Write write : writes) {
            String[] route = write.route()
                    .replace("{ip}", "10.0.0.9")
                    .replaceAll("\\{\\w+}", "p")
                    .split(" ", 2);
            HttpFixture.Answer answer = write.body() == null
                    ? nexus.delete(
                            route[1] + "?request_id=x" + (route[1].contains("allocations") ? "&all=true" : ""),
                            AGE,
                            "600000")
                    : nexus.send(
                            route[0],
                            route[1],
                            ("{" + write.body() + ",'request_id':'x'}").replace('\'', '"'),
                            AGE,
                            "600000");
            assertThat(answer.status())
                    .as("%s: %s", write.route(), answer.response().body())
                    .isEqualTo(410);
        }
        assertThat(documentedWithAge())
                .containsExactlyInAnyOrderElementsOf(
                        writes.stream().map(Write::route).toList());
    }

    private List<String> documentedWithAge() {
        List<String> routes = new ArrayList<>();
        nexus.get("/openapi.json")
                .json()
                .path("paths")
                .properties()
                .forEach(path -> path.getValue().properties().forEach(operation -> {
                    if (operation
                            .getValue()
                            .path("parameters")
                            .findValuesAsText("name")
                            .contains(AGE)) {
                        routes.add(operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey());
                    }
                }));
        return routes;
    }

    @Test
    void createAndDelete_retried_leaveTheLaterPoolAlone() {
        String create = "{\"id\":\"z\",\"cidr\":\"10.9.0.0/24\",\"request_id\":\"c\"}";
        assertThat(nexus.post("/api/v1/pools", create).status()).isEqualTo(201);
        assertThat(nexus.delete("/api/v1/pools/z?request_id=d").status()).isEqualTo(204);

        assertThat(nexus.post("/api/v1/pools", create).status()).isEqualTo(201);
        assertThat(nexus.get("/api/v1/pools/z").status()).isEqualTo(404);

        nexus.pool("z", "10.9.0.0/24");
        assertThat(nexus.delete("/api/v1/pools/z?request_id=d").status()).isEqualTo(204);
        assertThat(nexus.get("/api/v1/pools/z").status()).isEqualTo(200);
    }

    @Test
    void retryAge_thatIsNoNumber_isInvalid() {
        HttpFixture.Answer answer = nexus.post("/api/v1/groups", "{\"id\":\"g\",\"request_id\":\"x\"}", AGE, "soon");

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().path("field").asText()).isEqualTo(AGE);
    }
}
