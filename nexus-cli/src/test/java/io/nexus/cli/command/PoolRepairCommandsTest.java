package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.nexus.api.v1.BackupServiceGrpc;
import io.nexus.cli.backup.BackupChain;
import io.nexus.cli.backup.RestoreRun;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands for lost writes and suspect addresses against a node with RADIUS sessions. */
class PoolRepairCommandsTest {
    @TempDir
    static Path dir;

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static EmbeddedNode node;
    private static NodeCommands nexus;

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("source"));
        nexus = NodeCommands.of(node.grpc());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void restoredPools_waitUntilTheOperatorResumesThem() throws IOException {
        Path backup = dir.resolve("backup");
        nexus.ok("pool create homes --cidr 10.0.0.0/24 --ttl 3600");
        nexus.ok("pool create shops --cidr 10.1.0.0/24");
        startSession("bng-1", "10.0.0.2");
        nexus.ok("backup", backup);
        nexus.ok("restore --again --pool homes", backup);
        assertThat(nexus.ok("pool show homes"))
                .as("a pool that took in its own backup")
                .doesNotContain("lost writes");

        try (EmbeddedNode target = new EmbeddedNode(dir.resolve("target"))) {
            NodeCommands restored = NodeCommands.of(target.grpc());
            assertThat(restored.ok("restore --pool homes", backup))
                    .contains("Pool homes is learning", "bng-1 is silent");
            restored.ok("pool create shops --cidr 10.1.0.0/24");
            assertThat(restored.ok("restore --again --pool shops --wait 1h", backup))
                    .contains("Pool shops is learning");
            await().untilAsserted(() ->
                    assertThat(restored.ok("status")).contains("pool shops (the slowest of 2) is learning"));
            assertThat(restored.ok("pool show homes"))
                    .containsPattern("state +learning")
                    .containsPattern("awaits +bng-1: silent");
            assertThat(send(request(target, "/metrics")))
                    .contains("nexus_pool_learning_end_timestamp_seconds{pool=\"homes\"}");
            assertThat(login(target, "bob", "?pool_id=homes")).contains("SEGMENT_RECOVERING");
            await().untilAsserted(() -> assertThat(restored.run(ExitCode.NOT_FOUND, "explain bob"))
                    .contains("A request of bob was refused", "Pool homes may have lost writes, and is learning"));

            assertThat(restored.run(ExitCode.USAGE, "pool resume --all")).contains("running session", "--accept-risk");
            assertThat(restored.ok("pool resume --all --accept-risk")).contains("resumed homes, shops");
            assertThat(login(target, "bob", "?pool_id=homes")).contains("10.0.0.254");
            assertThat(restored.ok("pool learn shops --wait 5m")).contains("New sessions wait until");
        }
    }

    @Test
    void loginOfAnUnknownRealm_waitsUntilTheRestoreHasReachedTheIsps() throws IOException {
        Path backup = dir.resolve("realm");
        nexus.ok("pool create farms --cidr 10.3.0.0/24");
        nexus.ok("allocate ann --pool farms");
        nexus.ok("backup", backup);
        Map<String, String> answerByStep = new HashMap<>();

        try (EmbeddedNode target = new EmbeddedNode(dir.resolve("realm-target"))) {
            ManagedChannel channel = ManagedChannelBuilder.forTarget(target.grpc())
                    .usePlaintext()
                    .build();
            try {
                new RestoreRun(
                                BackupServiceGrpc.newBlockingStub(channel),
                                BackupChain.open(backup),
                                new RestoreRun.Options(null, false, false, 0),
                                (done, all, step) -> answerByStep.put(step, login(target, "bob@a.example", "")),
                                conflict -> {})
                        .run();
            } finally {
                channel.shutdownNow();
            }

            assertThat(answerByStep.get("farms")).contains("SEGMENT_RECOVERING");
            assertThat(answerByStep.get("records")).as("after the allocations").contains("SEGMENT_RECOVERING");
            await().untilAsserted(
                            () -> assertThat(login(target, "bob@a.example", "")).contains("no ISP has the realm"));
        }
    }

    @Test
    void shrinkAndDeletion_waitUntilTheSuspectAddressesAreReleased() {
        nexus.ok("pool create flats --cidr 10.2.0.0/24 --ttl 3600");
        for (String address : List.of("10.2.0.2", "10.2.0.200")) {
            startSession("bng-2", address);
        }
        send(post(
                node,
                "accounting",
                "'Acct-Status-Type':'Accounting-On','NAS-Identifier':'bng-2','Acct-Delay-Time':'0'"));
        nexus.ok("pool update flats --cidr 10.2.0.0/25");
        assertThat(nexus.ok("pool show flats")).contains("finishing once no address outside is suspect");

        assertThat(nexus.ok("pool release-suspects flats")).contains("released 1 suspect address");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(nexus.ok("pool show flats")).doesNotContain("shrinking"));
        assertThat(nexus.run(ExitCode.REFUSED, "pool delete flats")).contains("nexus pool release-suspects flats");
        assertThat(nexus.ok("pool release-suspects flats")).contains("released 1 suspect address");
        nexus.ok("pool delete flats");
    }

    @Test
    void shrinkAndDeletion_waitForTheSessionsOfReleasedLeases() {
        nexus.ok("pool create lofts --cidr 10.19.0.0/24 --ttl 3600");
        for (String address : List.of("10.19.0.2", "10.19.0.200")) {
            startSession("bng-19", address);
            nexus.ok("release u" + address + " --pool lofts");
        }
        nexus.ok("pool update lofts --cidr 10.19.0.0/25");

        assertThat(nexus.ok("pool show lofts")).contains("finishing once no address outside is suspect");
        assertThat(nexus.ok("pool release-suspects lofts")).contains("released 1 suspect address");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(nexus.ok("pool show lofts")).doesNotContain("shrinking"));
        assertThat(nexus.ok("explain 10.19.0.2")).contains("possibly still used");
        assertThat(nexus.run(ExitCode.REFUSED, "pool delete lofts")).contains("nexus pool release-suspects lofts");
        nexus.ok("pool release-suspects lofts");
        nexus.ok("pool delete lofts");
    }

    @Test
    void exportOfALearningPool_warns_andHasAReleasedPermanentAllocationAsALease() {
        Path file = dir.resolve("mills.jsonl");
        nexus.ok("pool create mills --cidr 10.4.0.0/24");
        nexus.ok("allocate cid --pool mills");
        nexus.ok("pool learn mills --wait 1h");
        nexus.ok("release cid --pool mills");

        await().untilAsserted(() -> {
            assertThat(nexus.ok("export --pool mills --to", file)).contains("Pool mills is still learning");
            assertThat(file).content().contains("SUSPECT").doesNotContainIgnoringCase("permanent");
        });
        nexus.ok("pool resume mills --complete --accept-risk");
    }

    @Test
    void commandInARefusal_endsTheWait() {
        nexus.ok("pool create huts --cidr 10.20.0.0/30 --ttl 3600");
        startSession("bng-20", "10.20.0.2");
        send(post(node, "accounting", "'Acct-Status-Type':'Accounting-On','NAS-Identifier':'bng-20'"));
        await().untilAsserted(() -> assertThat(nexus.ok("pool show huts")).containsPattern("withheld +1\\R"));
        assertThat(nexus.ok("explain 10.20.0.2")).contains("withheld (RESTART) until 2");
        assertThat(nexus.ok("search 10.20.0.2")).contains("withheld (RESTART) until 2");
        assertThat(nexus.ok("pool list")).containsPattern("huts .* 1 +0 +0 +1 +0 +100.0 %");

        String refusal = nexus.run(ExitCode.REFUSED, "allocate newcomer --pool huts");
        assertThat(refusal).contains("1 address is withheld for BNG bng-20 until 2");
        await().untilAsserted(() -> assertThat(nexus.ok("refusals")).contains("withheld for BNG bng-20"));
        nexus.ok(refusal.split("`nexus |`", -1)[1]);

        assertThat(nexus.ok("allocate newcomer --pool huts")).contains("10.20.0.2");
    }

    /** Reports a session a minute late, so that an Accounting-On is clearly newer. */
    private static void startSession(String bng, String address) {
        String attributes =
                "'Acct-Status-Type':'Start','Acct-Delay-Time':'60','NAS-Identifier':'%s','User-Name':'u%2$s','Acct-Session-Id':'%2$s','Framed-IP-Address':'%2$s'"
                        .formatted(bng, address);
        assertThat(send(post(node, "accounting", attributes))).isEmpty();
    }

    private static String login(EmbeddedNode at, String user, String query) {
        return send(post(at, "access" + query, "'NAS-Identifier':'bng-1','User-Name':'" + user + "'"));
    }

    private static HttpRequest.Builder post(EmbeddedNode at, String route, String attributes) {
        return request(at, "/api/v1/radius/" + route)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{" + attributes.replace('\'', '"') + "}"));
    }

    private static HttpRequest.Builder request(EmbeddedNode at, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + at.http() + path));
    }

    private static String send(HttpRequest.Builder request) {
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }
}
