package io.nexus.server.rules.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.v1.Allocation;
import io.nexus.server.access.AccessRules;
import io.nexus.server.access.Permission;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.rules.claims.ClaimFixture;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks {@code POST /sync}, and what a credential may do with the leases of a BNG. Bodies are JSON with single quotes. */
final class SyncHttpTest {
    private final ClaimFixture node = new ClaimFixture();
    private String key;

    @BeforeEach
    void start() {
        node.create(ClaimFixture.Layout.POOL);
        key = key("any", "");
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void table_takesAllocationsInBothForms() {
        JsonNode ann = post("/allocate", lease("ann", "p", "bng-1")).json().get("allocation");
        JsonNode bob = post("/api/v1/allocations", lease("bob", "p", "bng-1")).json();
        JsonNode offer = post("/api/v1/offers", lease("eve", "p", "bng-1")).json();
        node.first.allocate("gone");
        node.cluster.router.drainSubmitted();

        assertThat(table("'sessions':" + List.of(ann, bob, offer)).status()).isEqualTo(200);

        assertThat(node.cluster.router.drainSubmitted())
                .last()
                .isInstanceOfSatisfying(
                        SyncCommand.Call.class,
                        call -> assertThat(call.page().sessions())
                                .extracting(Reclaim::generation)
                                .containsExactly(
                                        ann.get("generation").asInt(),
                                        bob.get("epoch").asInt()));
        assertThat(holders("p")).containsExactlyInAnyOrder("ann", "bob", "eve");
    }

    @Test
    void fullPageOfOrdinaryAllocations_fits() {
        JsonNode lease = post(
                        "/allocate",
                        lease("customer-1234567@isp.example", "p", "bng-1")
                                .replace("}", ",'mac':'02:00:00:00:00:01','circuit_id':'olt-17 eth 1/2/3:100.200'}"))
                .json()
                .get("allocation");

        assertThat(table("'sessions':" + Collections.nCopies(2_000, lease)).status())
                .isEqualTo(200);
        assertThat(table("'sessions':" + Collections.nCopies(3_000, lease)).status())
                .isEqualTo(413);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'session':[]",
                "'sessions':{}",
                "'sessions':[null]",
                "'sessions':[{'epoch':1,'last_renewed':'x'}]",
                "'number':-1"
            })
    void malformedPage_freesNothing(String fields) {
        node.first.allocate("ann");

        assertThat(table(fields).status()).isEqualTo(400);
        assertThat(holders("p")).containsExactly("ann");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/allocate", "/confirm", "/api/v1/allocations", "/api/v1/allocations/ann/confirm"})
    void synchronizes_grantsALeaseWithoutADeadline(String path) {
        node.first.offer("ann");
        post(path, lease("ann", "p", "bng-1").replace("}", ",'synchronizes':true}"));

        node.pass(3 * ClaimFixture.TTL);

        assertThat(holders("p")).containsExactly("ann");
    }

    @Test
    void tenantsWithEqualGatewayIds_doNotAffectEachOther() {
        node.http.pool("blue", "10.9.0.0/24", "\"ttl\":120");
        String bob = post("/api/v1/allocations", lease("bob", "blue", "bng-1")).body();
        key = key("blue", "", "blue");
        String blueToken =
                post("/sync", "{'gateway_id':'bng-1','process_id':'blue'}").text("table_token");
        key = key("red", "bng-1", "p");
        post("/allocate", lease("ann", "p", "bng-1"));

        page(blueToken, "'sessions':[]");
        assertThat(holders("p")).containsExactly("ann");
        HttpFixture.Answer answer = table("'sessions':[" + bob.replace("bob", "eve")
                + ",{'subscriber_id':'joe','pool_id':'p','space':'default','ip':'10.9.0.77'}]");

        assertThat(answer.json().get("end")).isEmpty();
        assertThat(holders("p")).isEmpty();
        assertThat(holders("blue")).containsExactly("bob");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void boundCredential_actsOnlyUnderItsGatewayId(boolean hasScope) {
        Allocation ann = node.second.allocate("ann");
        key = hasScope ? key("bound", "bng-1", "p") : key("bound", "bng-1");
        node.cluster.router.drainSubmitted();

        for (String gateway : List.of("bng-2", "")) {
            AccessRules.all().forEach((operation, rule) -> {
                if (operation.contains(" ")
                        && !operation.equals("POST /sync")
                        && List.of(Permission.ALLOCATE, Permission.PROVISION, Permission.ADMINISTER)
                                .contains(rule.permission())) {
                    String[] words = operation
                            .replace("{gateway}", "bng-2")
                            .replaceAll("\\{\\w+}", "ann")
                            .split(" ", 2);
                    assertThat(send(
                                            words[0],
                                            words[1],
                                            operation.contains("{gateway}") ? "{}" : lease("ann", "p", gateway))
                                    .status())
                            .as(operation)
                            .isEqualTo(403);
                }
            });
            assertThat(post("/renew", lease("ann", "p", gateway).replace("}", ",'in_use':" + ProtoJson.of(ann) + "}"))
                            .status())
                    .isEqualTo(403);
        }
        assertThat(post("/sync", "{'gateway_id':'bng-2','process_id':'1'}").status())
                .isEqualTo(403);
        assertThat(node.cluster.router.drainSubmitted()).isEmpty();

        assertThat(post("/release", lease("ann", "p", "bng-1")).status()).isEqualTo(404);
        for (String path : List.of("/offer", "/confirm", "/renew", "/release", "/allocate", "/decline")) {
            assertThat(post(path, lease("bob", "p", "bng-1")).status()).as(path).isEqualTo(200);
        }
        assertThat(table("'sessions':[]").status()).isEqualTo(200);
        assertThat(post("/api/v1/gateways/bng-1/release", "{}").status()).isEqualTo(200);
        assertThat(send("GET", "/api/v1/whoami", "").text("gateway_id")).isEqualTo("bng-1");
        assertThat(holders("p")).containsExactly("ann");
    }

    @Test
    @Timeout(30)
    void watch_isLimitedToOneBng() throws IOException {
        node.first.allocate("ann");
        node.second.allocate("bob");

        try (Socket socket = node.http.open("GET /api/v1/watch?gateway_id=bng-1 HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
            String snapshot = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .takeWhile(line -> !line.contains("snapshot-end"))
                    .collect(Collectors.joining());
            assertThat(snapshot).contains("\"ann\"").doesNotContain("\"bob\"");
        }
        assertThat(node.http.get("/api/v1/watch?gateway_id=").status()).isEqualTo(400);
    }

    private String key(String name, String gateway, String... pools) {
        return node.cluster.access.key(
                name, Role.BNG, new Credential.Limits(List.of(pools), List.of(), List.of(), Grants.NONE, gateway));
    }

    private static String lease(String subscriber, String pool, String gateway) {
        return "{'subscriber_id':'%s','pool_id':'%s','gateway_id':'%s'}".formatted(subscriber, pool, gateway);
    }

    private HttpFixture.Answer table(String fields) {
        return page(post("/sync", "{'gateway_id':'bng-1','process_id':'1'}").text("table_token"), fields);
    }

    private HttpFixture.Answer page(String token, String fields) {
        return post(
                "/sync",
                "{'gateway_id':'bng-1','process_id':'1','table':{'token':'%s','last':true,%s}}"
                        .formatted(token, fields));
    }

    private List<String> holders(String pool) {
        return node.http
                .get("/api/v1/allocations?pool_id=" + pool)
                .json()
                .get("allocations")
                .findValuesAsText("subscriber_id");
    }

    private HttpFixture.Answer post(String path, String body) {
        return send("POST", path, body);
    }

    private HttpFixture.Answer send(String method, String path, String body) {
        return node.http.send(method, path, body.replace('\'', '"'), "Authorization", "Bearer " + key);
    }
}
