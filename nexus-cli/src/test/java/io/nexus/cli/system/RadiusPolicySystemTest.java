package io.nexus.cli.system;

import static io.nexus.cli.system.RadiusLine.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.server.transport.http.json.RadiusJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks how the FreeRADIUS configuration treats each HTTP status and each kind of failed node. Stubs take the place of the
 * nodes. FreeRADIUS remembers failures, so each test starts its own.
 */
class RadiusPolicySystemTest {
    private static final Map<String, String> PACKET = Map.of(USER, "jane@acme.example");
    private static final String USERS = """
            listed
            \tFramed-IP-Address = 203.0.113.9
            unlisted
            \tFramed-IP-Address = 198.51.100.9
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final List<StubNode> nodes = new ArrayList<>();
    private RadiusServer server;

    @BeforeEach
    void startNodes() throws IOException {
        RadiusServer.requireInstalled();
        nodes.addAll(List.of(new StubNode(), new StubNode(), new StubNode()));
    }

    @AfterEach
    void stop() {
        nodes.forEach(StubNode::close);
        if (server != null) {
            server.close();
        }
    }

    @Test
    void reportThatEveryNodeDenies_staysUnacknowledged() throws IOException {
        start(text -> text);
        respondWith(503, 403, 429);

        server.assertIgnoresReport(PACKET, "status 429");

        assertThat(requestCounts()).containsExactly(1, 1, 1);
        assertThat(server.log()).contains("status 503", "status 403").doesNotContain("cleanup_interval");
    }

    @Test
    void interimUpdate_isAcknowledged_whenNoNodeAnswers() throws IOException {
        start(text -> text.replace("timeout = 6.0", "timeout = 600.0"));
        respondWith(503, 503, 503);
        nodes.get(0).freeze();
        nodes.get(1).close();

        assertThat(server.accounting("Interim-Update", PACKET).code()).isEqualTo("Accounting-Response");
        assertThat(requestCounts()).containsExactly(1, 0, 1);
    }

    @Test
    void deniedPacket_goesToTheNextNode() throws IOException {
        start(text -> text);
        for (int denial : List.of(401, 403, 408, 429, 503)) {
            respondWith(denial, 204, 500);
            assertThat(server.accounting("Interim-Update", PACKET).code()).isEqualTo("Accounting-Response");

            respondWith(denial, denial, 204);
            assertThat(server.access(PACKET).isAccept())
                    .as("login after %d", denial)
                    .isTrue();
        }
        assertThat(requestCounts()).containsExactly(10, 10, 5);
    }

    @Test
    void refusal_isFinal_evenAfterADenial() throws IOException {
        start(text -> text);
        respondWith(429, 409, 204);

        assertThat(server.accounting("Interim-Update", PACKET).code()).isEqualTo("Accounting-Response");
        assertThat(server.access(PACKET).code()).isEqualTo("Access-Reject");

        assertThat(requestCounts()).containsExactly(2, 2, 0);
    }

    @Test
    void loginThatNoNodeLooksAt_getsNoAnswer_unlessPermissionIsDenied() throws IOException {
        start(text -> text);

        respondWith(401, 429, 503);
        server.assertIgnoresLogin(PACKET);

        respondWith(403, 403, 503);
        assertThat(server.access(PACKET).code()).isEqualTo("Access-Reject");
    }

    @Test
    void frozenAndDeadNodes_areAskedLast() throws IOException {
        start(text -> text.replace("timeout = 6.0", "timeout = 3.0"));
        nodes.get(0).freeze();
        nodes.get(1).close();

        for (int i = 0; i < 3; i++) {
            assertThat(server.access(PACKET).isAccept()).isTrue();
            assertThat(server.accounting("Start", PACKET).code()).isEqualTo("Accounting-Response");
        }
        assertThat(requestCounts()).containsExactly(1, 0, 6);
        assertThat(server.log()).containsOnlyOnce("(nexus2): Connection failed");

        respondWith(204, 204, 503);
        assertThat(server.access(PACKET).isAccept()).isTrue();
        assertThat(server.access(PACKET).isAccept()).isTrue();
        assertThat(requestCounts()).as("after the first node has recovered").containsExactly(3, 0, 7);
    }

    /** The server has four threads. */
    @Test
    void failedNodes_occupyOneThreadEach() throws IOException {
        start(text -> text.replace("timeout = 6.0", "timeout = 25.0"));
        respondWith(StubNode.NO_ANSWER, StubNode.NO_ANSWER, StubNode.NO_ANSWER);
        server.assertIgnoresLogin(PACKET);
        nodes.forEach(StubNode::freeze);

        List<CompletableFuture<RadiusAnswer>> waiting = new ArrayList<>();
        for (StubNode node : nodes) {
            waiting.add(CompletableFuture.supplyAsync(() -> server.access(PACKET), task -> new Thread(task).start()));
            await().until(() -> node.requests().size() == 2);
        }
        server.assertIgnoresLogin(PACKET);
        assertThat(server.access(Map.of(USER, "operator")).isAccept()).isTrue();
        assertThat(requestCounts()).containsExactly(2, 2, 2);

        respondWith(204, 204, 204);
        assertThat(waiting).allMatch(login -> login.join().isAccept());
    }

    @Test
    void nodeThatCannotServeOnePool_isStillAskedFirst() throws IOException {
        start(text -> text);
        respondWith(503, 204, 204);
        assertThat(server.access(PACKET).isAccept()).isTrue();
        respondWith(204, 204, 204);

        assertThat(server.access(PACKET).isAccept()).isTrue();
        assertThat(requestCounts()).containsExactly(2, 1, 0);
    }

    @Test
    void oneListedNode_needsNoOtherChange() throws IOException {
        server =
                new RadiusServer(dir, RadiusServer.SHIPPED, List.of(nodes.get(0).address()), "", Map.of());

        respondWith(503, 204, 204);
        server.assertIgnoresLogin(PACKET);
        server.assertIgnoresReport(PACKET, "status 503");

        respondWith(204, 204, 204);
        assertThat(server.access(PACKET).isAccept()).isTrue();
        assertThat(requestCounts()).containsExactly(3, 0, 0);
    }

    @Test
    void rememberedLogin_isForgotten_onceItNeedsNexus() throws IOException {
        start(text -> text);
        Map<String, String> login = Map.of(USER, "unlisted");
        assertThat(server.access(login).isAccept()).isTrue();
        respondWith(503, 503, 503);
        assertThat(server.access(login).isAccept()).isTrue();

        respondWith(409, 409, 409);
        assertThat(server.access(login).code()).isEqualTo("Access-Reject");

        respondWith(503, 503, 503);
        server.assertIgnoresLogin(login);
    }

    @Test
    void exampleRules_admitTheirLoginsWithoutANode() throws IOException {
        start(text -> text.contains("nexus_unmanaged_rules {") ? text.replace("\n#\t", "\n\t") : text);
        respondWith(503, 503, 503);

        assertThat(server.access(Map.of(USER, "listed")).attributes()).containsEntry(RadiusLine.ADDRESS, "203.0.113.9");
        assertThat(server.access(Map.of(USER, "joe@Wholesale.example")).isAccept())
                .isTrue();
        server.assertIgnoresLogin(Map.of(USER, "unlisted"));
    }

    @Test
    void login_passesTheIdentityAttributesOfTunnelsAndMobileGateways() throws IOException {
        start(text -> text);
        Map<String, String> identity = Map.of(
                "3GPP-IMSI", "001010123456789",
                "3GPP-NSAPI", "5",
                "Called-Station-Id", "internet",
                "Tunnel-Client-Endpoint", "192.0.2.7");
        Map<String, String> packet = new HashMap<>(identity);
        packet.putAll(PACKET);
        packet.put("Tunnel-Client-Endpoint:1", packet.remove("Tunnel-Client-Endpoint"));

        server.access(packet);

        Map<String, List<String>> sent =
                RadiusJson.parseAttributes(nodes.get(0).requests().get(0).getBytes(StandardCharsets.ISO_8859_1));
        identity.forEach((name, value) -> assertThat(sent).containsEntry(name, List.of(value)));
    }

    private void start(UnaryOperator<String> edit) throws IOException {
        List<String> addresses = nodes.stream().map(StubNode::address).toList();
        server = new RadiusServer(dir, RadiusServer.SHIPPED, addresses, USERS, Map.of(), edit, Map.of());
    }

    private void respondWith(int... statusOfEachNode) {
        for (int i = 0; i < statusOfEachNode.length; i++) {
            nodes.get(i).respondWith(statusOfEachNode[i]);
        }
    }

    private List<Integer> requestCounts() {
        return nodes.stream().map(node -> node.requests().size()).toList();
    }
}
