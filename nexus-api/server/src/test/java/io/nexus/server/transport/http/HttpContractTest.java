package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.command.Command;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The short routes and the operators' routes. */
final class HttpContractTest {
    private final HttpFixture nexus = new HttpFixture();

    @AfterEach
    void close() {
        nexus.close();
    }

    /* --------------- short routes --------------- */

    @Test
    void allocateLookupRenewRelease_areTheGrpcMessages() {
        nexus.pool("p", "10.0.0.0/24", "\"gateway\":\"10.0.0.1\"");
        Answer given = nexus.post(
                "/allocate",
                "{\"subscriber_id\":\"walter\",\"pool_id\":\"p\",\"mac\":\"aa:bb:cc:dd:ee:ff\",\"ttl_seconds\":60}");
        assertThat(given.status()).isEqualTo(200);
        assertThat(given.text("ip")).isEqualTo("10.0.0.2");
        assertThat(given.json().path("prefix_length").asInt()).isEqualTo(32);
        assertThat(given.json().path("expires_at").isIntegralNumber()).isTrue();
        assertThat(given.json().path("created").asBoolean()).isTrue();
        assertThat(given.json().path("allocation").path("alloc_type").asText()).isEqualTo("ALLOC_TYPE_SESSION");
        assertThat(given.header("X-Nexus-Token")).isEqualTo(given.text("token")).isNotEmpty();

        Answer found = nexus.get("/lookup?subscriber_id=walter", "X-Nexus-Token", given.text("token"));
        assertThat(found.json().path("found").asBoolean()).isTrue();
        assertThat(found.header("X-Nexus-Staleness-Ms")).isEqualTo("0");
        assertThat(found.header("X-Nexus-Position")).matches("([0-9]+[.][0-9]+[.][0-9]+ ?)+");
        assertThat(found.json().path("as_of").get(0).has("seq")).isTrue();
        assertThat(nexus.get("/lookup?subscriber_id=walter&token=" + given.text("token"))
                        .status())
                .isEqualTo(200);
        assertThat(nexus.get("/lookup?subscriber_id=walter&token=AAAA", "X-Nexus-Token", given.text("token"))
                        .status())
                .isEqualTo(400);
        assertThat(nexus.cluster.lookups.lastDemand().token().encode()).isEqualTo(given.text("token"));
        assertThat(nexus.get("/lookup?ip=10.0.0.2")
                        .json()
                        .path("allocations")
                        .get(0)
                        .path("gateway")
                        .asText())
                .isEqualTo("10.0.0.1");

        Answer renewed = nexus.post("/renew", "{\"subscriber_id\":\"walter\",\"pool_id\":\"p\",\"ttl_seconds\":600}");
        assertThat(renewed.json().path("allocation").path("expires_at").asLong())
                .isEqualTo(given.json().path("expires_at").asLong() + 540);
        Answer released = nexus.post("/release", "{\"subscriber_id\":\"walter\",\"pool_id\":\"p\"}");
        assertThat(released.json().path("released")).hasSize(1);
        Answer gone = nexus.get("/lookup?subscriber_id=walter");
        assertThat(gone.status()).as("found=false is an answer").isEqualTo(200);
        assertThat(gone.json().path("found").asBoolean(true)).isFalse();
    }

    @Test
    void releaseAndRenew_ofAnEarlierGeneration_are409() {
        nexus.pool("p", "10.0.0.0/24");
        String walter = "\"subscriber_id\":\"walter\",\"pool_id\":\"p\"";
        Answer first = nexus.post("/allocate", "{" + walter + ",\"ttl_seconds\":60}");
        String generation = ",\"generation\":" + first.json().path("allocation").path("generation");
        nexus.post("/release", "{" + walter + generation + "}");
        nexus.post("/allocate", "{" + walter + ",\"ttl_seconds\":60}");

        for (String route : List.of("/release", "/renew")) {
            Answer late = nexus.post(route, "{" + walter + generation + "}");
            assertThat(late.status()).as(route).isEqualTo(409);
            assertThat(late.text("reason")).isEqualTo("GENERATION_CHANGED");
        }
        assertThat(nexus.post("/release", "{" + walter + ",\"generation\":-1}").text("field"))
                .isEqualTo("generation");
    }

    @Test
    void release_fromAGatewayThatTheSubscriberHasLeft_is404_andFreesNothing() {
        nexus.pool("p", "10.0.0.0/24");
        String walter = "\"subscriber_id\":\"walter\",\"pool_id\":\"p\",\"gateway_id\":";
        Answer first = nexus.post("/allocate", "{" + walter + "\"bng-1\"}");
        nexus.post("/allocate", "{" + walter + "\"bng-2\"}");
        String generation = ",\"generation\":" + first.json().path("allocation").path("generation");

        Answer late = nexus.post("/release", "{" + walter + "\"bng-1\"" + generation + "}");
        assertThat(late.status()).isEqualTo(404);
        assertThat(late.text("reason")).isEqualTo("NO_SUCH_ALLOCATION");
        String query = "/api/v1/allocations/walter?pool_id=p&gateway_id=";
        assertThat(nexus.delete(query + "bng-1").status()).isEqualTo(404);
        assertThat(nexus.delete(query + "bng-2").status()).isEqualTo(204);
    }

    @Test
    void lookup_takesFreshnessFromTheQuery() {
        nexus.cluster.lookups.staleness(250);
        Answer found = nexus.get("/lookup?subscriber_id=a&max_staleness_ms=500&owner=true");
        assertThat(found.header("X-Nexus-Staleness-Ms")).isEqualTo("250");
        assertThat(nexus.cluster.lookups.lastDemand().maxStalenessMillis()).isEqualTo(500);
        assertThat(nexus.cluster.lookups.lastDemand().linearizable()).isTrue();
        nexus.cluster.lookups.staleness(-1);
        assertThat(nexus.get("/lookup?subscriber_id=a").header("X-Nexus-Staleness-Ms"))
                .isEqualTo("-1");
    }

    /* --------------- operators' routes --------------- */

    @Test
    void ready_saysWhyNot() {
        assertThat(nexus.get("/ready").status()).isEqualTo(200);
        nexus.cluster.warnings.add("this node's clock is off");
        Answer warned = nexus.get("/ready");
        assertThat(warned.status()).as("it serves").isEqualTo(200);
        assertThat(warned.json().path("warnings").get(0).asText()).isEqualTo("this node's clock is off");
        assertThat(nexus.get("/cluster/status").json().path("warnings")).hasSize(1);
        nexus.cluster.notReady.add("the meta state is not known");
        Answer answer = nexus.get("/ready");
        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.json().path("reasons").get(0).asText()).isEqualTo("the meta state is not known");
        assertThat(nexus.get("/health").body()).isEqualTo("ok\n");
    }

    @Test
    void clusterStatusAndHashring_areShown() {
        Answer status = nexus.get("/cluster/status");
        assertThat(status.text("node_id")).isEqualTo(LocalCluster.NODE);
        assertThat(status.json().path("segments")).hasSize(LocalCluster.SEGMENTS + 1);
        Answer ring = nexus.get("/hashring");
        assertThat(ring.json().path("segments")).hasSize(LocalCluster.SEGMENTS);
        assertThat(ring.json().path("segments").get(3).path("arc_start").bigIntegerValue())
                .as("unsigned")
                .isEqualTo(new java.math.BigInteger("13835058055282163712"));
    }

    @Test
    void metrics_arePrometheusText() {
        nexus.pool("p", "10.0.0.0/24");
        nexus.allocate("a", "p");
        nexus.get("/nowhere");
        Awaitility.await("requests are counted after their answer").untilAsserted(() -> {
            Answer metrics = nexus.get("/metrics");
            assertThat(metrics.header("Content-Type")).isEqualTo("text/plain; version=0.0.4; charset=utf-8");
            assertThat(metrics.body())
                    .contains("nexus_allocations_total{pool=\"p\",result=\"created\"} 1\n")
                    .contains("nexus_http_requests_total{route=\"/api/v1/allocations\",status=\"201\"} 1\n")
                    .contains("nexus_http_requests_total{route=\"_unmatched\",status=\"404\"} 1\n");
        });
    }

    @Test
    void pool_ofTheLongestName_isAsGoodAsAnyOther() {
        String id = "p/".repeat(128);
        String path = "/api/v1/pools/" + id.replace("/", "%2F");
        nexus.pool(id, "10.7.0.0/24");

        assertThat(nexus.allocate("a", id).status()).isEqualTo(201);
        assertThat(nexus.get(path + "/allocations").json().path("count").asInt())
                .isEqualTo(1);
        assertThat(nexus.post("/api/v1/groups", "{\"id\":\"g\",\"pools\":[\"" + id + "\"]}")
                        .status())
                .isEqualTo(201);
        assertThat(nexus.allocate("b", "g").text("pool_id")).isEqualTo(id);
        assertThat(nexus.post("/api/v1/pools", "{\"id\":\"" + id + "x\",\"cidr\":\"10.8.0.0/24\"}")
                        .text("field"))
                .isEqualTo("id");
    }

    @Test
    void close_waitsForRequestsUnderWay() throws Exception {
        nexus.pool("p", "10.0.0.0/24");
        CountDownLatch decide = new CountDownLatch(1);
        nexus.cluster.router.hold(decide);
        CompletableFuture<Answer> answer = CompletableFuture.supplyAsync(() -> nexus.allocate("a", "p"));
        Awaitility.await("the request is under way")
                .until(() ->
                        nexus.cluster.router.drainSubmitted().stream().anyMatch(Command.Allocate.class::isInstance));
        CompletableFuture<Void> closed = CompletableFuture.runAsync(nexus::stop);
        Awaitility.await("nothing new is taken").until(() -> !nexus.accepts());
        decide.countDown();
        assertThat(answer.get(20, TimeUnit.SECONDS).status()).isEqualTo(201);
        closed.get(20, TimeUnit.SECONDS);
    }
}
