package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.MetadataUtils;
import io.nexus.api.client.ClientSecurity;
import io.nexus.api.v1.CreateCredentialRequest;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.api.v1.ExpireCredentialRequest;
import io.nexus.api.v1.RevokeCredentialRequest;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.PemWriter;
import io.nexus.server.access.AccessRules;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalNodes;
import io.nexus.server.transport.http.AccessProbe.Response;
import io.nexus.server.transport.http.AccessProbe.Verdict;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries every gRPC method and HTTP route of a running node with every kind of credential. The operations come from the
 * server, and the expected roles are stated here independently of {@link AccessRules}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessMatrixIntegrationTest {
    private static final Set<String> OPEN = Set.of(
            "GET /health",
            "GET /ready",
            "GET /writable",
            "GET /connected",
            "GET /forwarding",
            "GET /",
            "GET /page/{file}",
            "grpc.health.v1.Health/Check",
            "grpc.health.v1.Health/Watch");

    /** Only a node certificate opens this operation, whatever the key. */
    private static final String JOIN = "nexus.v1.ClusterService/Join";

    private static final String MONITORING =
            "grpc.reflection.*|.*/(Status|ListAlerts|GetHashring|GetUpgradeStatus|GetUsage|(Get|List)(Pool|Group)s?)"
                    + "|GET /(metrics|hashring|cluster/status|openapi.json|api/v1/(nodes|alerts|activity|whoami|(pools|groups)(/\\{id}(/usage)?)?))";
    private static final String HISTORY = ".*HistoryService/.*|GET /api/v1/(history/.*|explain)";
    private static final String READING =
            ".*(Allocation|Block|Bng|Query|Pool|Usage|Isp|Record|Event|Keyspace|Watch|Stream|Search)Service/(Get|List|Lookup|Stream|Watch|Calls|Search).*"
                    + "|GET /(lookup|api/v1/(allocations|blocks|bngs|pools|radius/report|isps|subscribers|sessions|devices|conflicts|events|refusals|search|keys|watch).*)";
    private static final String ALLOCATING = ".*(Allocation|Gateway|Sync)Service/.*|.*/(Put|Delete)Session|POST /[a-z]+"
            + "|\\w+ /api/v1/(allocations.*|offers|radius/.*|gateways/.*|subscribers/\\{id}/session)";
    private static final String PROVISIONING =
            ".*\\.(Pool|Group|Isp|Record|Disconnect)Service/.*|\\w+ /api/v1/(?!.*/blocks)(pools|groups|isps|subscribers|devices).*";

    /** A text that only the other tenant's data contains. */
    private static final String SECRET = "tenant-secret";

    private static final Map<String, String> NOTHING = Map.of(
            "id",
            "absent",
            "node",
            "absent",
            "name",
            "absent",
            "subscriber_id",
            "absent",
            "gateway_id",
            "absent",
            "ip",
            "192.0.2.1");

    private final String adminKey = ApiKeys.generate();
    private final List<String> keys = new ArrayList<>(List.of(adminKey));
    private final Map<String, Operation> operations = new TreeMap<>();
    private Path dir;
    private LocalNodes node;
    private ManagedChannel channel;
    private AccessProbe probe;
    private Metadata asAdmin;

    private interface Operation {
        Response call(String key, Map<String, String> values) throws Exception;
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        dir = temporary;
        CertificateAuthority ca = CertificateAuthority.create("test", Duration.ofDays(400));
        PemWriter.writeCertificates(dir.resolve("ca.crt"), List.of(ca.certificate()));
        ca.issueNode("node-0", List.of("127.0.0.1"), Duration.ofDays(400))
                .write(dir.resolve("node.crt"), dir.resolve("node.key"));
        node = new LocalNodes(
                1,
                1,
                dir,
                Map.of(
                        "NEXUS_SEGMENTS", "1",
                        "NEXUS_TLS_CA", dir.resolve("ca.crt").toString(),
                        "NEXUS_TLS_CERT", dir.resolve("node.crt").toString(),
                        "NEXUS_TLS_KEY", dir.resolve("node.key").toString(),
                        "NEXUS_ADMIN_KEY_HASHES", ApiKeys.hash(adminKey),
                        "NEXUS_AUDIT_LOG", dir.resolve("audit.log").toString()));
        ClientSecurity tls = ClientSecurity.tls(dir.resolve("ca.crt"));
        channel = tls.newChannelBuilder(node.grpcAddress(0)).build();
        HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(tls.newSslContext().orElseThrow())
                .build();
        probe = new AccessProbe(channel, http, "https://127.0.0.1:" + (node.grpcPort(0) + 1));
        asAdmin = new Metadata();
        asAdmin.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + adminKey);

        for (MethodDescriptor method : grpcMethods()) {
            operations.put(AccessProbe.name(method), (key, values) -> probe.call(method, key, values));
        }
        for (String route : httpRoutes()) {
            operations.put(route, (key, values) -> probe.call(route, key, values));
        }
    }

    @AfterAll
    void stop() {
        channel.shutdownNow();
        node.close();
    }

    /** Asks the node for its services by reflection, and takes their methods from the generated classes. */
    private List<MethodDescriptor> grpcMethods() throws Exception {
        var reflection = ServerReflectionGrpc.newBlockingV2Stub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(asAdmin))
                .serverReflectionInfo();
        reflection.write(
                ServerReflectionRequest.newBuilder().setListServices("").build());
        List<MethodDescriptor> methods = new ArrayList<>();
        for (ServiceResponse service :
                reflection.read().getListServicesResponse().getServiceList()) {
            String name = service.getName();
            var descriptor = (ServiceDescriptor) Class.forName("io." + name.replace("nexus.", "nexus.api.") + "Grpc")
                    .getMethod("getServiceDescriptor")
                    .invoke(null);
            FileDescriptor file = ((ProtoFileDescriptorSupplier) descriptor.getSchemaDescriptor()).getFileDescriptor();
            methods.addAll(file.findServiceByName(name.substring(name.lastIndexOf('.') + 1))
                    .getMethods());
        }
        reflection.cancel("done", null);
        return methods;
    }

    /** A node does not list its routes, so they come from the router of a second instance of its server. */
    private static List<String> httpRoutes() {
        try (HttpFixture http = new HttpFixture()) {
            List<String> routes = new ArrayList<>(List.of("GET " + WatchStream.PATH));
            http.server.endpoints().stream()
                    .map(endpoint -> endpoint.method.name() + " " + endpoint.path)
                    .filter(route -> !route.startsWith("BEFORE") && !route.startsWith("AFTER"))
                    .forEach(routes::add);
            return routes;
        }
    }

    private CredentialServiceGrpc.CredentialServiceBlockingStub credentials() {
        return CredentialServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(asAdmin));
    }

    private String key(String name, String role, UnaryOperator<CreateCredentialRequest.Builder> more) {
        String key = ApiKeys.generate();
        keys.add(key);
        var unused = credentials()
                .createCredential(more.apply(CreateCredentialRequest.newBuilder()
                                .setName(name)
                                .setKind("api_key")
                                .setRole(role)
                                .setKeyHash(ApiKeys.hash(key)))
                        .build());
        return key;
    }

    private static String asGet(String operation) {
        return operation.replaceFirst("^HEAD ", "GET ");
    }

    private static boolean mayCall(String role, String operation) {
        return role.equals("listing")
                ? OPEN.contains(operation)
                        || operation.matches(".*/(ListPools|ListGroups|ListBngs|CompareListing|ApplyListing)")
                : rolesOf(operation).contains(role);
    }

    private static List<String> rolesOf(String operation) {
        if (operation.equals(JOIN)) {
            return List.of();
        }
        if (OPEN.contains(operation) || operation.matches(MONITORING)) {
            return List.of("monitor", "reader", "bng", "provisioner", "admin");
        }
        if (operation.endsWith("/RequestTable") || operation.endsWith("Listing")) {
            return List.of("provisioner", "admin");
        }
        if (operation.matches(HISTORY)) {
            return List.of("reader", "provisioner", "admin");
        }
        if (operation.matches(READING)) {
            return List.of("reader", "bng", "provisioner", "admin");
        }
        if (operation.matches(ALLOCATING)) {
            return List.of("bng", "provisioner", "admin");
        }
        return operation.matches(PROVISIONING) && !operation.matches(".*/(repair|RepairPool)")
                ? List.of("provisioner", "admin")
                : List.of("admin");
    }

    private static Verdict verdictWithoutValidKey(String operation) {
        if (operation.equals(JOIN)) {
            return Verdict.DENIED;
        }
        return OPEN.contains(operation) ? Verdict.ADMITTED : Verdict.UNAUTHENTICATED;
    }

    @Test
    void rules_coverExactlyTheOperationsOfTheServer() {
        assertThat(operations.keySet().stream()
                        .map(AccessMatrixIntegrationTest::asGet)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(AccessRules.all().keySet());
    }

    @Test
    void missingWrongExpiredAndRevokedKeys_reachOnlyTheOpenOperations() throws Exception {
        Map<String, String> badKeys = Map.of(
                "missing",
                "",
                "wrong",
                ApiKeys.generate(),
                "foreign",
                "a-password",
                "expired",
                key("expired", "admin", request -> request),
                "revoked",
                key("revoked", "admin", request -> request));
        var unusedExpired = credentials()
                .expireCredential(ExpireCredentialRequest.newBuilder()
                        .setName("expired")
                        .setExpiresAtMs(1)
                        .build());
        var unusedRevoked = credentials()
                .revokeCredential(
                        RevokeCredentialRequest.newBuilder().setName("revoked").build());

        SoftAssertions softly = new SoftAssertions();
        for (var operation : operations.entrySet()) {
            for (var key : badKeys.entrySet()) {
                Response response = operation.getValue().call(key.getValue(), NOTHING);
                softly.assertThat(response.verdict())
                        .as("%s with a %s key: %s", operation.getKey(), key.getKey(), response.text())
                        .isEqualTo(verdictWithoutValidKey(asGet(operation.getKey())));
            }
        }
        softly.assertAll();
    }

    @Test
    void eachRole_reachesExactlyItsOperations() throws Exception {
        SoftAssertions softly = new SoftAssertions();
        for (String role : List.of("monitor", "reader", "bng", "listing", "provisioner", "admin")) {
            String key = key("a-" + role, role, request -> request);
            for (var operation : operations.entrySet()) {
                Response response = operation.getValue().call(key, NOTHING);
                softly.assertThat(response.verdict())
                        .as("%s as %s: %s", operation.getKey(), role, response.text())
                        .isEqualTo(mayCall(role, asGet(operation.getKey())) ? Verdict.ADMITTED : Verdict.DENIED);
            }
        }
        softly.assertAll();
    }

    @Test
    void limitedKeys_neitherSeeNorChangeAnotherTenant() throws Exception {
        createTenants();
        String before = otherTenantsState();
        Map<String, String> bySubscriber = new HashMap<>(Map.of(
                "id",
                "eve",
                "subscriber_id",
                "eve",
                "gateway_id",
                "bng1",
                "ip",
                "100.65.0.7",
                "snapshot",
                "true",
                "from_ms",
                "1",
                "to_ms",
                Long.toString(System.currentTimeMillis() + 1_000),
                "node",
                "absent",
                "key",
                "/nexus/allocations/by-ip/100.65.0.7"));
        List.of("spec", "isp", "subscriber", "session", "device", "calls", "lookup_by_subscriber")
                .forEach(message -> bySubscriber.put(message, ""));
        Map<String, String> byPool = new HashMap<>(bySubscriber);
        byPool.putAll(Map.of(
                "id",
                "theirs",
                "pool_id",
                "theirs",
                "pools",
                "theirs",
                "cidr",
                "100.65.0.0/24",
                "prefix",
                "/nexus/allocations/by-pool/theirs"));

        String reader = key("unlimited", "reader", request -> request);
        List<String> revealing = new ArrayList<>();
        for (var operation : operations.entrySet()) {
            if (operation.getValue().call(reader, bySubscriber).text().contains(SECRET)
                    || operation.getValue().call(reader, byPool).text().contains(SECRET)) {
                revealing.add(operation.getKey());
            }
        }
        assertThat(revealing)
                .as("the probes find the data with an unlimited key")
                .hasSizeGreaterThan(35);

        SoftAssertions softly = new SoftAssertions();
        for (String key : List.of(
                key("by-pool", "provisioner", request -> request.addPools("ours")),
                key("by-space", "provisioner", request -> request.addSpaces("our-space")),
                key("by-isp", "provisioner", request -> request.addIsps("our-isp")))) {
            softly.assertThat(probe.send("GET", "/api/v1/allocations/ann", key, null)
                            .text())
                    .startsWith("200 ")
                    .contains("ours");
            for (var operation : operations.entrySet()) {
                softly.assertThat(operation.getValue().call(key, bySubscriber).text())
                        .as(operation.getKey())
                        .doesNotContain(SECRET, "theirs");
                softly.assertThat(operation.getValue().call(key, byPool).text())
                        .as(operation.getKey())
                        .doesNotContain(SECRET);
            }
            createOwnAllocation();
        }
        softly.assertAll();
        assertThat(otherTenantsState()).isEqualTo(before);
    }

    private void createTenants() throws Exception {
        write("POST", "/api/v1/pools", "{'id':'ours','cidr':'100.64.0.0/24','space':'our-space'}");
        write("PUT", "/api/v1/isps/our-isp", "{'pools':['ours']}");
        createOwnAllocation();
        write("POST", "/api/v1/pools", "{'id':'theirs','cidr':'100.65.0.0/24','metadata':{'note':'SECRET'}}");
        write("POST", "/api/v1/groups", "{'id':'SECRET','pools':['theirs']}");
        write("PUT", "/api/v1/isps/theirs", "{'name':'SECRET','pools':['theirs']}");
        write("POST", "/api/v1/pools/theirs/reservations", "{'ip':'100.65.0.9','subscriber_id':'SECRET'}");
        write(
                "POST",
                "/allocate",
                "{'subscriber_id':'eve','pool_id':'theirs','ip':'100.65.0.7','gateway_id':'bng1','circuit_id':'SECRET','ttl_seconds':3600}");
        write("PUT", "/api/v1/subscribers/eve", "{'name':'SECRET','isp_id':'theirs'}");
        write("PUT", "/api/v1/subscribers/eve/session", "{'circuit_id':'SECRET'}");
        write("PUT", "/api/v1/devices/eve", "{'serial':'SECRET','subscriber_id':'eve'}");
    }

    private void createOwnAllocation() throws Exception {
        write("POST", "/allocate", "{'subscriber_id':'ann','pool_id':'ours'}");
    }

    private void write(String method, String path, String body) throws Exception {
        assertThat(probe.send(method, path, adminKey, body.replace('\'', '"').replace("SECRET", SECRET))
                        .text())
                .startsWith("20");
    }

    private String otherTenantsState() throws Exception {
        StringBuilder state = new StringBuilder();
        for (String path : List.of(
                "pools/theirs?owner=true",
                "pools/theirs/allocations",
                "pools/theirs/reservations",
                "isps/theirs",
                "groups/" + SECRET,
                "subscribers/eve",
                "subscribers/eve/session",
                "devices/eve")) {
            String response =
                    probe.send("GET", "/api/v1/" + path, adminKey, null).text();
            assertThat(response).startsWith("200 ");
            JsonNode json = new ObjectMapper().readTree(response.substring("200 ".length()));
            for (String changing : List.of("as_of", "forecast")) {
                json.findParents(changing)
                        .forEach(parent -> parent.withObject("").remove(changing));
            }
            state.append(json).append('\n');
        }
        return state.toString();
    }

    @Test
    void auditLog_namesChangesHistoryQueriesAndRefusals_butNoKey() throws Exception {
        String key = key("auditee", "provisioner", request -> request);
        probe.send("POST", "/api/v1/pools", key, "{\"id\":\"audited\",\"cidr\":\"100.66.0.0/24\"}");
        probe.send("GET", "/api/v1/allocations/" + key, key, null);
        operations
                .get("nexus.v1.HistoryService/WhoHad")
                .call(key, Map.of("ip", "100.66.0.5", "from_ms", "1", "to_ms", "2"));
        // The other tests may have used up the refusals that the log takes per second.
        await().until(() -> {
            probe.send("POST", "/api/v1/verify?name=" + key, key, "");
            return Files.readString(dir.resolve("audit.log")).contains("Credential auditee has the role provisioner");
        });

        List<String> lines = new ArrayList<>();
        for (String text : Files.readAllLines(dir.resolve("audit.log"))) {
            JsonNode line = new ObjectMapper().readTree(text);
            if (line.get("identity").asText().equals("auditee")) {
                lines.add(String.join(
                        " ",
                        line.get("source").asText(),
                        line.get("operation").asText(),
                        line.get("result").asText(),
                        line.get("request").toString()));
            }
        }
        assertThat(lines.stream().distinct())
                .containsExactlyInAnyOrder(
                        "127.0.0.1 POST /api/v1/pools OK {\"cidr\":\"100.66.0.0/24\",\"id\":\"audited\"}",
                        "127.0.0.1 nexus.v1.HistoryService/WhoHad OK {\"from_ms\":\"1\",\"ip\":\"100.66.0.5\",\"to_ms\":\"2\"}",
                        "127.0.0.1 POST /api/v1/verify PERMISSION_DENIED {\"name\":\"nxk_REDACTED\"}");
        assertThat(dir.resolve("audit.log"))
                .content()
                .doesNotContain(keys)
                .doesNotContain(keys.stream().map(ApiKeys::hash).toList());
    }

    @Test
    void auditLog_takesNoRequestFieldsFromAnUnknownCaller() throws Exception {
        long before = Files.size(dir.resolve("audit.log.anonymous"));
        await().until(() -> {
            probe.send("GET", "/api/v1/history/192.0.2.1?name=padding", "", null);
            return Files.readString(dir.resolve("audit.log.anonymous")).indexOf("GET /api/v1/history/", (int) before)
                    >= 0;
        });

        assertThat(dir.resolve("audit.log.anonymous")).content().doesNotContain("padding");
    }

    @Test
    void keyOverItsRateLimit_gets429() throws Exception {
        String key = key("limited", "reader", request -> request.setRateLimit(1));
        await().pollInterval(Duration.ofMillis(10))
                .until(() -> probe.send("GET", "/api/v1/allocations/absent", key, null)
                        .text()
                        .matches("429 .*RATE_LIMITED.*"));
        await().pollInterval(Duration.ofMillis(10))
                .until(() -> operations
                        .get("nexus.v1.AllocationService/LookupBySubscriber")
                        .call(key, NOTHING)
                        .text()
                        .contains("RESOURCE_EXHAUSTED"));
    }
}
