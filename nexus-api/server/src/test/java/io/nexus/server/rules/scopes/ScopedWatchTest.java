package io.nexus.server.rules.scopes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.ManagedChannel;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.gateway.Gateway;
import io.nexus.api.client.gateway.GatewaySettings;
import io.nexus.api.client.gateway.Holder;
import io.nexus.api.client.gateway.Reply;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.transport.grpc.AllocationEndpoint;
import io.nexus.server.transport.grpc.ClusterEndpoint;
import io.nexus.server.transport.grpc.GrpcServer;
import io.nexus.server.transport.grpc.LoopbackGrpc;
import io.nexus.server.transport.grpc.WatchEndpoint;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Watches with a limited credential, and with one that is revoked. */
final class ScopedWatchTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern OPEN_WATCHERS = Pattern.compile("nexus_watchers\\{.*} [1-9]");

    private final TwoIsps isps = new TwoIsps();

    @AfterEach
    void close() {
        isps.close();
    }

    @Test
    void snapshotAndChanges_containOnlyTheScope() throws IOException {
        try (Events events = new Events("?prefix=/nexus")) {
            assertThat(events.untilSnapshotEnd())
                    .hasSize(7)
                    .contains(
                            "entry /nexus/pools/acme-1/config",
                            "entry /nexus/groups/acme-all",
                            "entry /nexus/isps/acme",
                            "entry /nexus/subscribers/acme-bob/config");

            isps.write("DELETE", "allocations/ann?pool_id=rival-1", "");
            isps.write("PUT", "isps/rival", "{'pools':['rival-all']}");
            isps.write("PUT", "subscribers/rival-bob/session", "{'state':'down'}");
            isps.write("DELETE", "devices/rival-ont", "");
            isps.write("DELETE", "subscribers/rival-bob", "");
            isps.write("DELETE", "allocations/ann?pool_id=acme-1", "");
            assertThat(events.next()).startsWith("delete /nexus/allocations/by-pool/acme-1/");
            isps.write("PUT", "subscribers/acme-bob/session", "{'state':'down'}");
            isps.write("DELETE", "devices/acme-ont", "");
            isps.write("PUT", "subscribers/acme-cy", "{'isp_id':'acme'}");
            assertThat(events.next()).isEqualTo("put /nexus/subscribers/acme-cy/config");
        }
    }

    @Test
    void foreignPool_isRefused_whetherOrNotItExists() {
        for (String query : List.of(
                "pool=rival-1",
                "pool=none",
                "pool=rival-all",
                "prefix=/nexus/pools/rival-1",
                "prefix=/nexus/allocations/by-pool/none")) {
            assertThat(isps.get("/api/v1/watch?" + query).status()).as(query).isEqualTo(403);
        }
        awaitNoWatchers();
    }

    @Test
    void subscriberThatChangesIsp_looksDeletedOrCreated() throws IOException {
        try (Events subscribers = new Events("?prefix=/nexus/subscribers")) {
            assertThat(subscribers.untilSnapshotEnd()).hasSize(1);

            isps.write("PUT", "subscribers/acme-bob", "{'isp_id':'rival'}");
            assertThat(subscribers.next()).isEqualTo("delete /nexus/subscribers/acme-bob/config");

            isps.write("PUT", "subscribers/acme-bob", "{'isp_id':'acme'}");
            assertThat(subscribers.next()).isEqualTo("put /nexus/subscribers/acme-bob/config");
        }
    }

    @Test
    void poolThatLeavesTheScope_resyncsOrEndsTheWatch() throws IOException {
        try (Events all = new Events("");
                Events named = new Events("?pool=acme-2")) {
            assertThat(all.untilSnapshotEnd()).hasSize(4);
            assertThat(named.untilSnapshotEnd()).hasSize(2);
            String oldToken = all.token;
            isps.allocate("cy", "acme-1");
            try (Events resumed = new Events("?since=" + oldToken)) {
                assertThat(resumed.next())
                        .startsWith("put /nexus/allocations/by-pool/acme-1/")
                        .isEqualTo(all.next());
            }

            isps.write("PUT", "isps/acme", "{'pools':['acme-1']}");
            isps.allocate("rival-cy", "acme-2");

            assertThat(named.next()).isEqualTo("end PERMISSION_DENIED");
            try (Events resumed = new Events("?since=" + oldToken)) {
                for (Events events : List.of(all, resumed)) {
                    assertThat(events.next()).isEqualTo("resync OTHER_FILTER");
                    assertThat(events.untilSnapshotEnd()).hasSize(3).allMatch(event -> event.contains("/acme-1/"));
                }
            }
        }
    }

    @Test
    void gatewayOfAGroup_staysCurrent_whenAPoolLeavesTheGroup() throws IOException {
        // The client library sends no API key in plaintext, so a network grant limits it.
        Limits limits = new Limits(List.of("acme-all"), List.of(), List.of(), Grants.NONE, "");
        isps.http.cluster.access.put(
                new Credential("bng", Credential.Kind.NETWORK, List.of("127.0.0.0/8"), Role.BNG, limits, 0, 1, 0, 0));
        try (GrpcServer server = serveGrpc();
                NexusClient client = new NexusClient(
                        ClientSettings.only(List.of("127.0.0.1:" + server.port()), Duration.ofSeconds(20)));
                Gateway gateway = new Gateway(client, GatewaySettings.of(List.of("acme-all")))) {
            eventually(() -> gateway.isCurrent()
                    && gateway.find(Holder.of("acme-bob", "acme-all")).isPresent());
            assertThat(gateway.allocate(AllocateRequest.newBuilder()
                                    .setSubscriberId("cy")
                                    .setPoolId("acme-all")
                                    .build())
                            .join())
                    .isInstanceOf(Reply.Done.class);

            isps.write("PUT", "groups/acme-all", "{'pools':['acme-1']}");
            isps.http.allocate("dee", "acme-1");

            eventually(() -> gateway.isCurrent()
                    && gateway.find(Holder.of("acme-bob", "acme-2")).isEmpty()
                    && gateway.find(Holder.of("dee", "acme-all")).isPresent());
        }
    }

    @Test
    void revocation_endsWatchesOnBothTransports_andFreesTheirSlots() throws IOException {
        try (GrpcServer server = serveGrpc();
                Events events = new Events("?pool=acme-1")) {
            ManagedChannel channel = isps.channelTo(server);
            try {
                Iterator<WatchResponse> responses = WatchServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .watch(WatchRequest.newBuilder().addPools("acme-1").build());
                assertThat(responses.next().hasProgress()).isTrue();
                assertThat(events.untilSnapshotEnd()).hasSize(2);
                assertThat(isps.http.get("/metrics").body()).containsPattern(OPEN_WATCHERS);

                isps.http.cluster.access.revoke("acme");
                isps.allocate("cy", "acme-1");

                assertThat(events.next()).isEqualTo("end UNAUTHENTICATED");
                assertThatThrownBy(() -> responses.forEachRemaining(
                                response -> assertThat(response.hasProgress()).isTrue()))
                        .hasMessageStartingWith("UNAUTHENTICATED");
                awaitNoWatchers();
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private GrpcServer serveGrpc() throws IOException {
        LocalCluster cluster = isps.http.cluster;
        return LoopbackGrpc.serve(
                cluster,
                new WatchEndpoint(cluster.watches),
                new AllocationEndpoint(cluster.allocations, cluster.lookupService),
                new ClusterEndpoint(cluster.cluster, cluster.membership));
    }

    private void awaitNoWatchers() {
        eventually(
                () -> !OPEN_WATCHERS.matcher(isps.http.get("/metrics").body()).find());
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }

    /** A watch with acme's key. No event may name anything of the other ISP. */
    private final class Events implements AutoCloseable {
        private final Socket socket;
        private final BufferedReader in;
        private String token = "";

        Events(String query) throws IOException {
            socket = isps.http.open("GET /api/v1/watch" + query
                    + " HTTP/1.0\r\nHost: localhost\r\nAuthorization: Bearer " + isps.key + "\r\n\r\n");
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            assertThat(in.readLine()).contains(" 200 ");
        }

        /** Returns the next event's name, followed by its key or reason. */
        String next() throws IOException {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30); // Heartbeats defeat the socket's timeout.
            String name = "";
            for (String line = in.readLine(); line != null && System.nanoTime() < deadline; line = in.readLine()) {
                if (line.startsWith("id: ")) {
                    token = line.substring("id: ".length());
                } else if (line.startsWith("event: ")) {
                    name = line.substring("event: ".length());
                } else if (line.startsWith("data: ")) {
                    assertThat(line).doesNotContain("rival");
                    JsonNode data = JSON.readTree(line.substring("data: ".length()));
                    return name + " " + data.path("key").asText()
                            + data.path("reason").asText();
                }
            }
            throw new AssertionError("No event arrived.");
        }

        List<String> untilSnapshotEnd() throws IOException {
            List<String> events = new ArrayList<>();
            for (String event = next(); !event.startsWith("snapshot-end"); event = next()) {
                events.add(event);
            }
            return events;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
