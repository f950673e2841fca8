package io.nexus.server.rules.scopes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.DeleteRecordRequest;
import io.nexus.api.v1.GetKeyRequest;
import io.nexus.api.v1.HashringRequest;
import io.nexus.api.v1.KeyspaceServiceGrpc;
import io.nexus.api.v1.ListKeysRequest;
import io.nexus.api.v1.ListRecordsRequest;
import io.nexus.api.v1.RecordServiceGrpc;
import io.nexus.api.v1.StatusRequest;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.transport.grpc.ClusterEndpoint;
import io.nexus.server.transport.grpc.GrpcServer;
import io.nexus.server.transport.grpc.KeyspaceEndpoint;
import io.nexus.server.transport.grpc.LoopbackGrpc;
import io.nexus.server.transport.grpc.RecordEndpoint;
import io.nexus.server.transport.http.DocumentedAnswers;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The key space, records and cluster status as a limited credential sees them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ScopedReadsTest {
    private final TwoIsps isps = new TwoIsps();

    @AfterAll
    void close() {
        isps.close();
    }

    /** Lists everything below a path, one key per page. Every page must be free of the other ISP's names. */
    private List<String> walk(String prefix) {
        List<String> keys = new ArrayList<>();
        String token = "";
        do {
            Answer page = isps.get("/api/v1/keys?page_size=1&prefix=" + prefix + "&page_token="
                    + URLEncoder.encode(token, StandardCharsets.UTF_8));
            assertThat(page.status()).as(prefix).isEqualTo(200);
            assertThat(page.body()).as(prefix).doesNotContain("rival", "10.9.0");
            for (JsonNode entry : page.json().path("entries")) {
                String key = entry.path("key").asText();
                keys.addAll(entry.path("directory").asBoolean() ? walk(key) : List.of(key));
            }
            token = page.text("next_page_token");
        } while (!token.isEmpty());
        return keys;
    }

    @Test
    void keySpace_listsEveryOwnKeyOnce_andNoOther() {
        List<String> keys = walk("/nexus");

        assertThat(keys)
                .doesNotHaveDuplicates()
                .contains(
                        "/nexus/pools/acme-2/config",
                        "/nexus/groups/acme-all",
                        "/nexus/isps/acme",
                        "/nexus/hashring/state",
                        "/nexus/subscribers/acme-bob/config")
                .noneMatch(key -> key.endsWith("/session") || key.startsWith("/nexus/devices/"));
        assertThat(keys)
                .filteredOn(key -> key.startsWith("/nexus/allocations/"))
                .hasSize(2 * 4);
    }

    @Test
    void foreignKey_looksAbsent() {
        String ip = isps.http.get("/api/v1/allocations/rival-bob").text("ip");
        for (String key : List.of(
                "pools/rival-1/config",
                "pools/rival-1/bitmap",
                "groups/rival-all",
                "isps/rival",
                "allocations/by-pool/rival-2/" + ip,
                "allocations/by-ip/" + ip,
                "allocations/by-space/rival-space/" + ip,
                "allocations/by-subscriber/rival-bob",
                "subscribers/rival-bob/config",
                "subscribers/acme-bob/session",
                "devices/acme-ont")) {
            assertThat(isps.http.get("/api/v1/keys?key=/nexus/" + key).status())
                    .as(key)
                    .isEqualTo(200);
            assertThat(isps.get("/api/v1/keys?key=/nexus/" + key).status())
                    .as(key)
                    .isEqualTo(404);
        }
        assertThat(isps.get("/api/v1/keys?key=/nexus/allocations/by-subscriber/ann")
                        .json()
                        .findValuesAsText("pool_id"))
                .containsExactly("acme-1");
    }

    @Test
    void foreignRecords_lookAbsent() {
        assertThat(isps.get("/api/v1/subscribers/acme-bob").status()).isEqualTo(200);
        assertThat(isps.get("/api/v1/subscribers/rival-bob").status()).isEqualTo(404);
        String rival =
                isps.key("rival", Role.READER, new Limits(List.of(), List.of(), List.of("rival"), Grants.NONE, ""));
        String poolsOnly = isps.key(
                "pools", Role.READER, new Limits(List.of("acme-all"), List.of("default"), List.of(), Grants.NONE, ""));
        for (String key : List.of(isps.key, rival)) {
            JsonNode page = isps.get("/api/v1/subscribers?limit=1", key).json();
            assertThat(page.findValuesAsText("id"))
                    .singleElement()
                    .asString()
                    .startsWith(key.equals(rival) ? "rival" : "acme");
            assertThat(page.path("more").asBoolean()).isFalse();
        }
        assertThat(isps.get("/api/v1/subscribers", poolsOnly).text("count")).isEqualTo("0");
    }

    @Test
    void sessionsAndDevices_areClosed_evenForOwnSubscribers() {
        for (String path : List.of("subscribers/acme-bob/session", "devices/acme-ont")) {
            assertThat(List.of(
                            isps.get("/api/v1/" + path).status(),
                            isps.writeAsAcme("PUT", path, "{}"),
                            isps.writeAsAcme("DELETE", path, "")))
                    .as(path)
                    .containsOnly(403);
        }
        assertThat(isps.get("/api/v1/sessions").status()).isEqualTo(403);
        assertThat(isps.get("/api/v1/devices").status()).isEqualTo(403);
    }

    @Test
    void recordWrite_mustStayInScope() {
        assertThat(List.of(
                        isps.writeAsAcme("PUT", "subscribers/new", "{'isp_id':'rival'}"),
                        isps.writeAsAcme("PUT", "subscribers/new", "{}"),
                        isps.writeAsAcme("PUT", "subscribers/rival-bob", "{'isp_id':'acme'}"),
                        isps.writeAsAcme("PUT", "subscribers/acme-bob", "{'isp_id':'rival'}"),
                        isps.writeAsAcme("DELETE", "subscribers/rival-bob", "")))
                .containsOnly(403);
        assertThat(List.of(
                        isps.writeAsAcme("PUT", "subscribers/new", "{'isp_id':'acme'}"),
                        isps.writeAsAcme("DELETE", "subscribers/new", "")))
                .containsExactly(201, 204);
    }

    @Test
    void status_countsOnlyOwnPools() {
        isps.http.cluster.warnings.add("pool rival-1 is being restored");
        for (String path : List.of("/cluster/status", "/hashring", "/api/v1/nodes", "/api/v1/activity")) {
            assertThat(isps.get(path).status()).as(path).isEqualTo(200);
            assertThat(isps.get(path).body()).as(path).doesNotContain("rival");
        }
        JsonNode segments = isps.get("/cluster/status").json().path("segments");
        assertThat(segments.findValues("allocations").stream()
                        .mapToLong(JsonNode::asLong)
                        .sum())
                .isEqualTo(2);
        assertThat(segments.get(0).path("pools").asInt()).isEqualTo(2);
        assertThat(isps.get("/hashring").body()).contains("acme-1", "acme-2");
        assertThat(isps.get("/metrics").status()).isEqualTo(403);
        assertThat(isps.get("/api/v1/conflicts").status()).isEqualTo(403);
    }

    @Test
    void monitorRoutes_nameNoSubscriber() {
        String monitor = isps.key("monitor", Role.MONITOR, Limits.NONE);
        for (String path : List.of("/cluster/status", "/metrics", "/api/v1/activity", "/ready")) {
            Answer answer = isps.get(path, monitor);
            assertThat(answer.status()).as(path).isEqualTo(200);
            assertThat(answer.body()).as(path).doesNotContain("-bob", "-ont", "10.1.0.");
        }
    }

    @Test
    void grpc_appliesTheSameScope() throws IOException {
        LocalCluster cluster = isps.http.cluster;
        try (GrpcServer server = LoopbackGrpc.serve(
                cluster,
                new RecordEndpoint(cluster.records),
                new KeyspaceEndpoint(cluster.keyspace),
                new ClusterEndpoint(cluster.cluster, cluster.membership))) {
            ManagedChannel channel = isps.channelTo(server);
            try {
                var records = RecordServiceGrpc.newBlockingStub(channel);
                var keys = KeyspaceServiceGrpc.newBlockingStub(channel);
                var status = ClusterServiceGrpc.newBlockingStub(channel);
                for (Object response : List.of(
                        records.listSubscribers(ListRecordsRequest.getDefaultInstance()),
                        status.getHashring(HashringRequest.getDefaultInstance()),
                        keys.list(ListKeysRequest.newBuilder()
                                .setPrefix("/nexus/pools")
                                .build()))) {
                    assertThat(response.toString()).contains("acme").doesNotContain("rival");
                }
                assertThat(status.status(StatusRequest.getDefaultInstance())
                                .getSegments(0)
                                .getPools())
                        .isEqualTo(2);
                assertThat(keys.get(GetKeyRequest.newBuilder()
                                        .setKey("/nexus/isps/rival")
                                        .build())
                                .getFound())
                        .isFalse();
                assertThatThrownBy(() -> records.deleteDevice(DeleteRecordRequest.newBuilder()
                                .setId("acme-ont")
                                .build()))
                        .hasMessageStartingWith("PERMISSION_DENIED");
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void whoami_describesTheCredential() {
        Answer acme = isps.get("/api/v1/whoami");
        new DocumentedAnswers(isps.get("/openapi.json").json()).check("GET", "/api/v1/whoami", acme);
        assertThat(acme.text("name")).isEqualTo("acme");
        assertThat(acme.text("role")).isEqualTo("provisioner");
        assertThat(acme.json().at("/scope/isps/0").asText()).isEqualTo("acme");
        assertThat(acme.json().path("permissions"))
                .extracting(JsonNode::asText)
                .contains("provision")
                .doesNotContain("administer");
        assertThat(isps.http.get("/api/v1/whoami").text("authenticated")).isEqualTo("false");
    }
}
