package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.SyncServiceGrpc;
import io.nexus.api.v1.SyncServiceGrpc.SyncServiceBlockingStub;
import io.nexus.crdt.TestPorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Follows the advice about the sessions of BNGs that use RADIUS or send their session tables. */
final class BngAdviceIntegrationTest extends AdviceScenarios {
    private static final int RADIUS_HEADER_BYTES = 20;
    private static final int DISCONNECT_ACK = 41;
    private static final Map<String, String> LOOPBACK_BNG =
            Map.of("NAS-Identifier", "first-bng", "NAS-IP-Address", "127.0.0.1");

    private final int disconnectPort = TestPorts.single();
    private final Map<String, String> alertsThatMustEnd = new HashMap<>();
    private ManagedChannel channel;
    private SyncServiceBlockingStub api;
    private SyncServiceBlockingStub townApi;

    /** {@code NexusClient} sends an API key only over TLS. */
    @BeforeAll
    void connect() throws IOException {
        channel = ManagedChannelBuilder.forTarget(node.grpc()).usePlaintext().build();
        api = SyncServiceGrpc.newBlockingStub(channel);
        removePoolFromTheScopeOfABng();
    }

    /** The alert about this needs a minute, of which the other tests use a part. */
    private void removePoolFromTheScopeOfABng() throws IOException {
        nexus.ok("nexus pool create kept --cidr=10.253.0.0/24 --ttl=1h");
        nexus.ok("nexus pool create dropped --cidr=10.254.0.0/24 --ttl=1h");
        nexus.ok("nexus group create town kept dropped");
        townApi = withNewKey("town", "town");
        sendTable(townApi, "town-bng", "dropped", "10.254.0.8");
        nexus.ok("nexus group update town kept");
    }

    @AfterAll
    void closeChannel() {
        channel.shutdownNow();
    }

    /** Alerts follow a survey that runs every five seconds, so the scenarios share one wait. The map has each subject's kind. */
    @AfterAll
    void alertsHaveEnded() {
        alertsThatMustEnd.forEach((subject, kind) -> awaitNoAlert(kind, subject));
    }

    @Override
    Map<String, String> settings() throws IOException {
        return radiusEndpoint("disconnect_port: " + disconnectPort);
    }

    @Test
    @FollowsAdvice("OwnSessionRefusal: disconnect")
    void earlierSessionWithTheStaticAddress_isDisconnectedAtItsBng() throws Exception {
        String address = createPool("static", "/24 --ttl=1h") + "100";

        report("Start", "shop", LOOPBACK_BNG, address);
        Map<String, String> login =
                Map.of("User-Name", "shop", "NAS-Identifier", "second-bng", "reply:Framed-IP-Address", address);
        String refusal = nexus.post("radius/access", login);

        assertThat(disconnect(refusal)).contains("shop");
        report("Stop", "shop", LOOPBACK_BNG, address);

        assertThat(nexus.post("radius/access", login)).contains("reply:Class");
    }

    @Test
    @FollowsAdvice("ConflictAlerts: disconnect")
    void secondSessionOfAConflict_isDisconnected_andTheHolderStays() throws Exception {
        String address = createPool("conflict", "/24 --ttl=1h") + "5";
        startSession("holder", "holder-bng", address);
        report("Start", "second", LOOPBACK_BNG, address);
        String alert = await().atMost(TIMEOUT)
                .until(
                        () -> {
                            report("Interim-Update", "holder", Map.of("NAS-Identifier", "holder-bng"), address);
                            return nexus.alert("ADDRESS_CONFLICT", address);
                        },
                        commands -> commands.contains("disconnect"));

        assertThat(disconnect(alert)).contains("second").doesNotContain("holder");
        report("Stop", "second", LOOPBACK_BNG, address);

        alertsThatMustEnd.put(address, "ADDRESS_CONFLICT");
        assertThat(nexus.ok("nexus lookup holder")).contains(address);
    }

    @Test
    @FollowsAdvice("FailedBngRelease: release")
    void subscribersOfAFailedBng_logInAtAnother() throws Exception {
        String net = createPool("failover", "/31 --all-addresses --ttl=1h");
        nexus.ok("nexus isp set failover --realm=failover.example --pool=failover");
        startSession("ann@failover.example", "failed", net + "0");
        startSession("bob@failover.example", "failed", net + "1");
        String refusal = login("ann@failover.example", "standby");
        String alert = awaitAlert("BNG_FAILOVER_BLOCKED", "failed");
        assertThat(refusal).contains(alert);

        nexus.follow(alert, "release");

        alertsThatMustEnd.put("failed", "BNG_FAILOVER_BLOCKED");
        assertThat(login("ann@failover.example", "standby")).contains("reply:Framed-IP-Address", net + "0");
        assertThat(login("bob@failover.example", "standby")).contains("reply:Framed-IP-Address", net + "1");
    }

    @Test
    @FollowsAdvice({"SyncAlerts: bng request-table", "BngSyncRun: bng request-table"})
    void sessionThatNoPoolHasTaken_getsItsLeaseFromTheNextTable() throws Exception {
        String net = createPool("unplaced", "/24 --ttl=1h");
        nexus.ok("nexus pool update unplaced --exclude=" + net + "9");
        sendTable(api, "edge", "unplaced", net + "8", net + "9");
        String alert = awaitAlert("BNG_SESSIONS_UNPROTECTED", "edge");
        nexus.ok("nexus pool update unplaced --exclude=");

        nexus.follow(alert, "bng request-table");
        sendTable(api, "edge", "unplaced", net + "8", net + "9");

        alertsThatMustEnd.put("edge", "BNG_SESSIONS_UNPROTECTED");
        nexus.ok("nexus lookup user-" + net + "9");

        nexus.follow(nexus.refused("nexus bng sync edge -- true"), "bng request-table");
        sendTable(api, "edge", "unplaced", net + "8", net + "9", net + "10");
        nexus.ok("nexus lookup user-" + net + "10");
    }

    @Test
    @FollowsAdvice("SyncAlerts: pool resume")
    void bngThatChangedItsKey_isWaived() throws Exception {
        String net = createPool("rekeyed", "/24 --ttl=1h");
        SyncServiceBlockingStub narrowApi = withNewKey("narrow", "rekeyed");
        nexus.ok("nexus allocate user-%1$s8 --ip=%1$s8 --pool=rekeyed --bng=core".formatted(net));
        nexus.ok("nexus allocate ended --pool=rekeyed --bng=core");
        sendTable(narrowApi, "core", "rekeyed", net + "8");
        awaitAlert("BNG_DUPLICATE_ID", "core");

        String advice = nexus.alerts().stream()
                .filter(alert -> alert.getKind().equals("BNG_DUPLICATE_ID"))
                .findFirst()
                .orElseThrow()
                .getAdvice();
        nexus.follow(advice, "pool resume", "POOL", "rekeyed", "BNG", "core");

        alertsThatMustEnd.put("core", "BNG_DUPLICATE_ID");
        assertThat(nexus.ok("nexus lookup user-" + net + "8")).contains("rekeyed");
        allocate("rekeyed", "newcomer");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    @FollowsAdvice("SyncAlerts: release")
    void poolThatLeftTheScopeOfABng_isReleasedWithoutItsOtherPool() throws Exception {
        SyncGatewayRequest call = SyncGatewayRequest.newBuilder()
                .setGatewayId("town-bng")
                .setProcessId("process")
                .build();
        String alert = await().atMost(TIMEOUT.multipliedBy(2))
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () -> {
                            townApi.syncGateway(call);
                            return nexus.alert("BNG_SESSIONS_UNPROTECTED", "town-bng");
                        },
                        commands -> !commands.isEmpty());
        nexus.ok("nexus allocate staying --pool=kept --bng=town-bng");

        nexus.follow(alert, "release");

        alertsThatMustEnd.put("town-bng", "BNG_SESSIONS_UNPROTECTED");
        nexus.refused("nexus lookup user-10.254.0.8");
        assertThat(nexus.ok("nexus lookup staying")).contains("10.253.0.");
    }

    @Test
    @FollowsAdvice({"PoolDeleteCommand: disconnect", "PoolDeleteCommand: release", "PoolDeleteCommand: pool delete"})
    void drainingPool_isEmptiedAndDeleted() throws Exception {
        String address = createPool("retired", "/24 --ttl=1h") + "100";
        report("Start", "last", LOOPBACK_BNG, address);
        allocate("retired", "unused");
        nexus.ok("nexus pool update retired --drain");
        String steps = nexus.refused("nexus pool delete retired");

        assertThat(disconnect(steps)).contains("last");
        report("Stop", "last", LOOPBACK_BNG, address);
        assertThat(nexus.follow(steps, "allocations")).contains("unused");
        nexus.follow(steps, "release", "SUBSCRIBER", "unused");
        nexus.follow(steps, "pool delete");

        assertThat(nexus.ok("nexus pool list")).doesNotContain("retired");
    }

    private SyncServiceBlockingStub withNewKey(String name, String poolOrGroup) throws IOException {
        String key = nexus.ok("nexus key create " + name + " --role=bng --pool=" + poolOrGroup)
                .lines()
                .findFirst()
                .orElseThrow();
        Metadata credential = new Metadata();
        credential.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + key);
        return api.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(credential));
    }

    /** Follows the advice while the BNG on loopback listens, and returns the octets of the Disconnect-Request as text. */
    private String disconnect(String advice) throws Exception {
        try (DatagramSocket socket = new DatagramSocket(disconnectPort, InetAddress.getLoopbackAddress())) {
            FutureTask<String> request = new FutureTask<>(() -> acknowledge(socket));
            new Thread(request).start();
            assertThat(nexus.follow(advice, "disconnect")).contains(": ACK");
            return request.get();
        }
    }

    /** Calls until Nexus asks for the BNG's table, and then sends it. */
    private static void sendTable(SyncServiceBlockingStub client, String bng, String pool, String... addresses) {
        SyncGatewayRequest.Builder call =
                SyncGatewayRequest.newBuilder().setGatewayId(bng).setProcessId("process");
        SyncGatewayResponse asked = await().atMost(TIMEOUT)
                .until(
                        () -> client.syncGateway(call.build()),
                        response -> !response.getTableToken().isEmpty());
        call.getTableBuilder().setToken(asked.getTableToken()).setLast(true);
        for (String address : addresses) {
            call.getTableBuilder()
                    .addSessionsBuilder()
                    .setSubscriberId("user-" + address)
                    .setPoolId(pool)
                    .setIp(address);
        }
        client.syncGateway(call.build());
    }

    /** Answers one Disconnect-Request with a Disconnect-ACK (RFC 5176, section 2.3). */
    private static String acknowledge(DatagramSocket socket) throws Exception {
        DatagramPacket request = new DatagramPacket(new byte[4096], 4096);
        socket.receive(request);
        byte[] response = Arrays.copyOf(request.getData(), RADIUS_HEADER_BYTES);
        response[0] = DISCONNECT_ACK;
        response[2] = 0;
        response[3] = RADIUS_HEADER_BYTES;
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        md5.update(response);
        md5.update(RADIUS_SECRET.getBytes(StandardCharsets.UTF_8));
        md5.digest(response, 4, md5.getDigestLength());
        socket.send(new DatagramPacket(response, response.length, request.getSocketAddress()));
        return new String(request.getData(), 0, request.getLength(), StandardCharsets.ISO_8859_1);
    }
}
