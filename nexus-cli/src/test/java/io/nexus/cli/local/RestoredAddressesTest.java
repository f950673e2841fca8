package io.nexus.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.client.gateway.Gateway;
import io.nexus.api.client.gateway.GatewaySettings;
import io.nexus.api.client.gateway.Holder;
import io.nexus.api.client.gateway.Reply;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.cli.system.FreePorts;
import io.nexus.cli.system.lab.Operator;
import io.nexus.cli.transfer.AllocationPages;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores an outdated backup, and checks that a gateway and an import of {@code radacct} bring the lost addresses back. */
final class RestoredAddressesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Map<String, CompletableFuture<Void>> KEPT = new HashMap<>();

    @TempDir
    static Path dir;

    private static String server;
    private static EmbeddedNode node;
    private static NexusClient client;
    private static Gateway gateway;

    @BeforeAll
    static void loseClusterAndRestore() throws Exception {
        server = "127.0.0.1:" + FreePorts.base();
        startNode();
        run(0, "pool create ppp --cidr 10.0.0.0/28 --quarantine 60");
        run(0, "pool create api --cidr 10.0.1.0/28");
        client = new NexusClient(List.of(server), TIMEOUT);
        gateway = new Gateway(client, GatewaySettings.of(List.of("api")).withRetryEvery(Duration.ofMillis(100)));
        report("Start", "ann", 2);
        report("Start", "cid", 3);
        report("Start", "dan", 4);
        keep("leaver", 2, 0);
        keep("mover", 3, 3_600);
        keep("returner", 4, 3_600);
        run(0, "session list"); // This commits the session records, which a report writes up to 100 ms later.
        run(0, "backup " + dir.resolve("backup"));
        for (String subscriber : List.copyOf(KEPT.keySet())) {
            gateway.release(ReleaseRequest.newBuilder()
                            .setPoolId("api")
                            .setSubscriberId(subscriber)
                            .build())
                    .join();
        }
        KEPT.clear();
        keep("heir", 2, 0);
        keep("returner", 4, 3_600);
        keep("mover", 5, 3_600);
        keep("newcomer", 6, 3_600);

        node.close();
        startNode();
        run(0, "restore " + dir.resolve("backup"));
    }

    @AfterAll
    static void stop() {
        gateway.close();
        client.close();
        node.close();
    }

    @Test
    void gateway_reclaimsItsAddresses_untilAnOperatorReleasesOne() {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(holders("api"))
                    .containsExactly("heir 10.0.1.2", "returner 10.0.1.4", "mover 10.0.1.5", "newcomer 10.0.1.6");
            assertThat(allocations("api"))
                    .allSatisfy(lease -> assertThat(gateway.find(Holder.of(lease.getSubscriberId(), "api"))
                                    .map(cached -> cached.allocation().getGeneration()))
                            .contains(lease.getGeneration()));
        });
        assertThat(KEPT.values()).noneMatch(CompletableFuture::isDone);

        client.release(ReleaseRequest.newBuilder()
                        .setPoolId("api")
                        .setSubscriberId("heir")
                        .build())
                .join();
        assertThat(KEPT.get("heir")).succeedsWithin(TIMEOUT);
        assertThat(holders("api")).hasSize(3);
    }

    @Test
    void openSessions_replaceUnverifiedLeases_andLaterReportsFindThem() throws Exception {
        report("Interim-Update", "dan", 4);
        Path file = Files.writeString(dir.resolve("open.csv"), """
                radacctid,username,nasipaddress,callingstationid,acctstarttime,acctstoptime,framedipaddress
                1,bob,192.0.2.1,,2026-01-01 10:00:00+00,,10.0.0.2
                2,cid,192.0.2.1,,2026-01-01 10:00:00+00,,10.0.0.5
                3,stale,192.0.2.1,,2026-01-01 10:00:00+00,,10.0.0.4
                4,gone,192.0.2.1,,2026-01-01 10:00:00+00,,10.0.0.6
                5,dan,192.0.2.1,,2026-01-01 10:00:00+00,,10.0.0.7
                6,fay,192.0.2.1,,2026-01-01 10:00:00+00,,10.0.0.8
                """);
        for (int attempt = 0; attempt < 2; attempt++) {
            run(4, "import " + file + " --apply");
            assertThat(holders("ppp"))
                    .containsExactly("bob 10.0.0.2", "dan 10.0.0.4", "cid 10.0.0.5", "gone 10.0.0.6", "fay 10.0.0.8");
        }
        assertThat(client.explain(ExplainRequest.newBuilder().setIp("10.0.0.3").build())
                        .join()
                        .getUnits(0)
                        .getState())
                .isEqualTo("SUSPECT");
        run(0, "pool resume ppp --accept-risk");

        long generation = allocations("ppp").get(0).getGeneration();
        report("Interim-Update", "bob", 2);
        assertThat(allocations("ppp").get(0).getGeneration()).isEqualTo(generation);
        report("Interim-Update", "eve", 6);
        report("Stop", "bob", 2);
        report("Stop", "fay", 8);
        report("Stop", "cid", 5); // The restored record shows another session of cid, so the lease has to expire.
        assertThat(holders("ppp")).containsExactly("dan 10.0.0.4", "cid 10.0.0.5", "eve 10.0.0.6");
    }

    private static void startNode() throws IOException {
        Map<String, String> settings = Map.of("NEXUS_SEGMENTS", "1", "NEXUS_GRPC_ADDR", server);
        node = EmbeddedNode.cluster(Files.createTempDirectory(dir, "node"), 1, index -> settings)
                .get(0);
    }

    private static void keep(String subscriber, int host, long ttlSeconds) {
        AllocateRequest request = AllocateRequest.newBuilder()
                .setPoolId("api")
                .setSubscriberId(subscriber)
                .setIp("10.0.1." + host)
                .setTtlSeconds(ttlSeconds)
                .setGatewayId("bng-1")
                .build();
        assertThat(gateway.allocate(request).join()).isInstanceOf(Reply.Done.class);
        KEPT.put(subscriber, gateway.keep(Holder.of(subscriber, "api"), 0));
    }

    private static List<Allocation> allocations(String pool) {
        List<Allocation> found = new ArrayList<>();
        new AllocationPages(client)
                .forEach(
                        ListAllocationsRequest.newBuilder()
                                .setPoolId(pool)
                                .setConsistency(ReadAt.OWNER.consistency())
                                .build(),
                        0,
                        found::add);
        return found;
    }

    private static List<String> holders(String pool) {
        return allocations(pool).stream()
                .map(lease -> lease.getSubscriberId() + " " + lease.getIp())
                .toList();
    }

    private static void run(int exit, String command) {
        Operator.Typed result =
                Operator.inThisJvm(Map.of("NEXUS_SERVER", server)).type(command.split(" "));
        assertThat(result.exit()).as(result.text()).isEqualTo(exit);
    }

    private static void report(String status, String user, int host) throws Exception {
        String body = """
                {"Acct-Status-Type": {"value": ["%1$s"]}, "User-Name": {"value": ["%2$s"]},
                 "Acct-Session-Id": {"value": ["%2$s-%3$d"]}, "NAS-Port-Id": {"value": ["%2$s"]},
                 "NAS-IP-Address": {"value": ["192.0.2.1"]}, "Framed-IP-Address": {"value": ["10.0.0.%3$d"]}}
                """.formatted(status, user, host);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.http() + "/api/v1/radius/accounting"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(204);
    }
}
