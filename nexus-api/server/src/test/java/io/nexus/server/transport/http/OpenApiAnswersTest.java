package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the routes answer is what the OpenAPI document says of them: every success that it names, and each error met. */
final class OpenApiAnswersTest {
    private static final String MAC = "aa:bb:cc:dd:ee:ff";

    private final HttpFixture nexus = new HttpFixture();
    private final DocumentedAnswers documented =
            new DocumentedAnswers(nexus.get("/openapi.json").json());

    @AfterEach
    void close() {
        nexus.close();
    }

    @Test
    void everyDocumentedSuccess_isGiven_andLooksAsDocumented() throws IOException {
        pools();
        allocations();
        manyAllocations();
        lifeOfAnAddress();
        groups();
        isps();
        records();
        radius();
        shortRoutes();
        operations();
        Set<String> missing = documented.successes();
        missing.removeAll(documented.seen());
        assertThat(missing)
                .as("documented successes that this test did not come across")
                .isEmpty();
    }

    private Answer call(String method, String path, String body) {
        Answer answer = nexus.send(method, path, body, "Accept", "application/json");
        documented.check(method, path, answer);
        return answer;
    }

    private Answer get(String path) {
        return call("GET", path, null);
    }

    private Answer post(String path, String body) {
        return call("POST", path, body);
    }

    private void pools() {
        String pool = "{\"id\":\"p\",\"cidr\":\"10.0.0.0/24\",\"gateway\":\"10.0.0.1\",\"dns\":[\"10.0.0.2\"],"
                + "\"exclusions\":[\"10.0.0.9\"],\"metadata\":{\"a\":\"b\"},\"ttl\":600,\"offer_seconds\":30}";
        post("/api/v1/pools", pool);
        post("/api/v1/pools", pool);
        post("/api/v1/pools", pool.replace("/24", "/25"));
        post("/api/v1/pools", "{\"id\":\"\"}");
        post("/api/v1/pools", "{\"id\":\"gone\",\"cidr\":\"10.1.0.0/24\"}");
        get("/api/v1/pools");
        get("/api/v1/pools/p");
        get("/api/v1/pools/none");
        call("PATCH", "/api/v1/pools/p", "{\"hold_seconds\":60}");
        call("PATCH", "/api/v1/pools/p", "{\"policy\":\"best\"}");
        call("PATCH", "/api/v1/pools/p", "{\"thresholds\":[80,95],\"threshold_hysteresis\":3}");
        call("DELETE", "/api/v1/pools/gone", null);
        call("DELETE", "/api/v1/pools/gone", null);
        post("/api/v1/pools/p/reservations", "{\"ip\":\"10.0.0.7\",\"subscriber_id\":\"r\"}");
        post("/api/v1/pools/p/reservations", "{\"ip\":\"10.0.0.7\",\"subscriber_id\":\"r\"}");
        post("/api/v1/pools/p/reservations", "{\"ip\":\"10.0.0.7\",\"subscriber_id\":\"other\"}");
        get("/api/v1/pools/p/reservations");
        get("/api/v1/pools/p/reservations?prefix=10.0.0.0/28&page_size=1&page_token=10.0.0.1");
        get("/api/v1/pools/p/usage");
        post("/api/v1/pools", "{\"id\":\"shared\",\"cidr\":\"10.77.0.0/24\",\"block_length\":28}");
        String block = "{\"prefix\":\"10.77.0.16/28\",\"gateway_id\":\"a\"}";
        post("/api/v1/pools/shared/blocks", block);
        post("/api/v1/pools/shared/blocks", block);
        get("/api/v1/blocks?pool_id=shared");
        get("/api/v1/blocks?gateway=a&format=text");
        post("/api/v1/pools/shared/blocks/release", "{\"all\":true}");
        post("/api/v1/pools/shared/repair", "{\"action\":\"learn\"}");
        get("/api/v1/pools/shared");
        get("/api/v1/pools/p/map?prefix=10.0.0.0/28");
        nexus.cluster.passSeconds(1);
        call("DELETE", "/api/v1/pools/p/reservations/10.0.0.7", null);
        get("/api/v1/history/10.0.0.7");
    }

    private void allocations() {
        String body = "{\"subscriber_id\":\"" + MAC + "\",\"pool_id\":\"p\",\"mac\":\"" + MAC
                + "\",\"duid\":\"0001\",\"iaid\":7,\"gateway_id\":\"bng\",\"circuit_id\":\"c\"}";
        String ip = post("/api/v1/allocations", body).text("ip");
        post("/api/v1/allocations", body);
        post("/api/v1/allocations", body.replace("\"p\"", "\"none\""));
        post("/api/v1/allocations", "{\"subscriber_id\":\"x\",\"pool_id\":\"p\",\"ip\":\"" + ip + "\"}");
        post("/api/v1/allocations", "{\"subscriber_id\":7}");
        get("/api/v1/allocations/" + MAC);
        get("/api/v1/allocations/" + MAC + "?pool_id=p&owner=true");
        get("/api/v1/allocations/" + MAC + "?all=true");
        get("/api/v1/allocations/nobody");
        get("/api/v1/allocations/" + MAC + "?all=perhaps");
        get("/api/v1/allocations/by-ip/" + ip);
        get("/api/v1/allocations/by-ip/10.0.0.99");
        get("/api/v1/allocations/by-ip/nonsense");
        post("/api/v1/allocations/" + MAC + "/renew?pool_id=p", "{\"ttl\":900}");
        post("/api/v1/allocations/nobody/renew", "");
        nexus.cluster.passSeconds(5);
        call("DELETE", "/api/v1/allocations/" + MAC, null);
        call("DELETE", "/api/v1/allocations/" + MAC, null);
        get("/api/v1/history/" + ip);
        get("/api/v1/history/" + ip + "?format=csv");
        get("/api/v1/history/" + ip + "?at=never");
        get("/api/v1/explain?ip=" + ip);
        get("/api/v1/explain?subscriber_id=" + MAC);
        get("/api/v1/explain?pool_id=p&subscriber_id=" + MAC);
        get("/api/v1/explain");
    }

    private void manyAllocations() {
        for (String who : List.of("m1", "m2")) {
            post(
                    "/api/v1/allocations",
                    "{\"subscriber_id\":\"" + who
                            + "\",\"pool_id\":\"p\",\"gateway_id\":\"bng\",\"circuit_id\":\"c\"}");
        }
        for (String path : List.of("/api/v1/pools/p/allocations", "/api/v1/allocations")) {
            Answer page = get(path + "?page_size=1");
            assertThat(page.text("next_page_token")).as(path).isNotEmpty();
            get(path + "?page_size=1&page_token=" + page.text("next_page_token"));
            assertThat(get(path + "?gateway_id=bng&circuit_id=c&within=12h")
                            .json()
                            .path("count")
                            .asInt())
                    .as(path)
                    .isEqualTo(2);
            get(path + "?format=jsonl");
            get(path + "?format=csv");
            get(path + "?page_size=many");
            get(path + "?within=soon");
        }
        get("/api/v1/pools/none/allocations");
        get("/api/v1/allocations?pool_id=p");
        get("/api/v1/allocations?pool_id=none");
        get("/api/v1/allocations/expiring?within=1h&pool_id=p&gateway_id=bng&page_size=1");
        get("/api/v1/allocations/expiring?within=1h&format=jsonl");
        get("/api/v1/allocations/expiring?within=1h&format=csv");
        get("/api/v1/allocations/expiring?within=1h&pool_id=none");
        get("/api/v1/allocations/expiring");
        String release = "/api/v1/gateways/bng/release";
        Answer released = post(release, "{\"pool_id\":\"p\",\"request_id\":\"r\"}");
        assertThat(released.json().path("released").asInt()).isEqualTo(2);
        assertThat(post(release, "").json().path("released").asInt()).isZero();
        post(release, "{\"pool_id\":\"none\"}");
        post(release, "{\"pool_id\":7}");
    }

    private void groups() {
        post("/api/v1/pools", "{\"id\":\"q\",\"cidr\":\"10.2.0.0/24\"}");
        String group = "{\"id\":\"g\",\"pools\":[\"p\",\"q\"]}";
        post("/api/v1/groups", group);
        post("/api/v1/groups", group);
        post("/api/v1/groups", "{\"id\":\"g\",\"pools\":[\"q\"]}");
        post("/api/v1/groups", "{\"id\":\"h\",\"pools\":[\"none\"]}");
        post("/api/v1/groups", "{\"id\":\"h\"}");
        get("/api/v1/groups");
        get("/api/v1/groups/g");
        get("/api/v1/groups/none");
        get("/api/v1/keys?key=/nexus/groups/g");
        call("PUT", "/api/v1/groups/g", "{\"pools\":[\"q\",\"p\"]}");
        call("PUT", "/api/v1/groups/none", "{\"pools\":[\"q\"]}");
        documented.check(
                "PUT",
                "/api/v1/groups/g",
                nexus.send("PUT", "/api/v1/groups/g", "{\"pools\":[\"q\"]}", "If-Match", "\"7\""));
    }

    /** Of the group, which is deleted at the end. */
    private void isps() {
        String isp = "{\"name\":\"Acme\",\"realm\":\"acme.example\",\"pools\":[\"g\"],\"dns\":[\"192.0.2.53\"],"
                + "\"radius_attributes\":{\"Session-Timeout\":\"86400\"}}";
        call("PUT", "/api/v1/isps/acme", isp);
        call("PUT", "/api/v1/isps/acme", isp.replace("Acme", "Acme Inc."));
        call("PUT", "/api/v1/isps/other", isp);
        call("PUT", "/api/v1/isps/other", "{\"realm\":\"a b\"}");
        call("PUT", "/api/v1/isps/other", "{\"pools\":[\"none\"]}");
        for (String condition : List.of("If-Match \"7\"", "If-None-Match *")) {
            String[] header = condition.split(" ", 2);
            Answer refused = nexus.send("PUT", "/api/v1/isps/acme", "{}", header);
            assertThat(refused.status()).as(condition).isEqualTo(412);
            documented.check("PUT", "/api/v1/isps/acme", refused);
        }
        get("/api/v1/isps");
        get("/api/v1/isps/acme");
        get("/api/v1/isps/none");
        get("/api/v1/keys?key=/nexus/isps/acme");
        call("DELETE", "/api/v1/groups/g", null);
        call("DELETE", "/api/v1/isps/acme", null);
        call("DELETE", "/api/v1/isps/acme", null);
        call("DELETE", "/api/v1/groups/g", null);
        call("DELETE", "/api/v1/groups/g", null);
    }

    private void lifeOfAnAddress() {
        String offer = "{\"subscriber_id\":\"o\",\"pool_id\":\"p\"}";
        post("/api/v1/offers", offer);
        post("/api/v1/offers", offer);
        post("/api/v1/allocations/o/confirm", "{\"pool_id\":\"p\",\"ttl\":60}");
        post("/api/v1/allocations/o/decline", "{\"pool_id\":\"p\"}");
        post("/api/v1/allocations/o/decline", "{\"pool_id\":\"p\"}");
        post("/api/v1/allocations/o/confirm", "{\"pool_id\":\"p\"}");
    }

    private void records() {
        for (String path : List.of("/api/v1/subscribers/s1", "/api/v1/subscribers/s1/session", "/api/v1/devices/d1")) {
            String body = "{\"mac\":\"" + MAC + "\",\"metadata\":{\"a\":\"b\"}}";
            call("PUT", path, body);
            call("PUT", path, body.replace("\"b\"", "\"c\""));
            call("PUT", path, "{\"mac\":\"nonsense\"}");
            get(path);
            get(path.replace("s1", "s9").replace("d1", "d9"));
            String list = path.endsWith("session") ? "/api/v1/sessions" : path.replaceFirst("/\\w+$", "");
            get(list + "?limit=10");
            get(list + "?limit=many");
            call("DELETE", path, null);
        }
        get("/api/v1/conflicts");
    }

    private void shortRoutes() {
        String who = "{\"subscriber_id\":\"w\",\"pool_id\":\"p\",\"ttl_seconds\":60}";
        post("/allocate", who);
        post("/renew", who);
        get("/lookup?subscriber_id=w");
        get("/lookup");
        post("/release", who);
        post("/release", who);
        post("/offer", who);
        post("/confirm", who);
        post("/decline", who);
        post("/sync", "{\"gateway_id\":\"edge\",\"process_id\":\"1\"}");
        post("/confirm", who);
    }

    private void radius() {
        String packet = "{\"User-Name\":{\"type\":\"string\",\"value\":[\"r\"]},\"NAS-Identifier\":\"bng\"";
        post("/api/v1/radius/access?pool_id=p", packet + "}");
        get("/api/v1/alerts");
        get("/api/v1/bngs");
        get("/api/v1/search?q=bng");
        get("/api/v1/search?q=10.0.0.0/8");
        get("/api/v1/search");
        get("/api/v1/radius/report?since=5m");
        get("/api/v1/bngs?name_or_address=bng");
        post("/api/v1/radius/access", packet + "}");
        get("/api/v1/refusals");
        get("/api/v1/events?since=1h");
        post("/api/v1/radius/access?unmanaged=accept", packet + "}");
        post("/api/v1/radius/accounting", packet + ",\"Acct-Status-Type\":\"Stop\"}");
        post("/api/v1/radius/accounting", packet + "}");
    }

    private void operations() throws IOException {
        get("/api/v1/verify");
        post("/api/v1/verify", "{\"segments\":[1]}");
        post("/api/v1/verify", "{\"segments\":[-1]}");
        Awaitility.await().until(() -> get("/api/v1/verify").text("state").equals("done"));
        get("/health");
        get("/ready");
        get("/writable");
        get("/connected");
        get("/forwarding");
        nexus.cluster.notReady.add("not yet");
        get("/forwarding");
        get("/writable");
        get("/connected");
        get("/ready");
        nexus.cluster.notReady.clear();
        get("/metrics");
        get("/cluster/status");
        get("/hashring");
        get("/api/v1/nodes");
        get("/api/v1/activity");
        get("/api/v1/whoami");
        get("/openapi.json");
        get("/api/v1/keys?prefix=/nexus/pools");
        get("/api/v1/keys?key=/nexus/pools/p/config");
        get("/api/v1/keys?key=/nexus/pools/none/config");
        get("/api/v1/keys?prefix=/etc");
        get("/api/v1/watch?snapshot=perhaps");
        try (Socket socket = nexus.open("GET /api/v1/watch?snapshot=false HTTP/1.0\r\nHost: localhost\r\n\r\n")) {
            String head = new String(socket.getInputStream().readNBytes(200), StandardCharsets.UTF_8);
            assertThat(head).startsWith("HTTP/1.1 200").contains("text/event-stream");
            documented.seen().add("GET /api/v1/watch 200 text/event-stream");
        }
    }
}
