package io.nexus.cli.backup;

import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.BackupServiceGrpc;
import io.nexus.api.v1.BackupServiceGrpc.BackupServiceBlockingStub;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateGroupRequest;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DeleteRecordRequest;
import io.nexus.api.v1.Device;
import io.nexus.api.v1.GatewayServiceGrpc;
import io.nexus.api.v1.GetIspRequest;
import io.nexus.api.v1.GroupServiceGrpc;
import io.nexus.api.v1.HoldPolicy;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.IspServiceGrpc;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.PutDeviceRequest;
import io.nexus.api.v1.PutIspRequest;
import io.nexus.api.v1.PutSessionRequest;
import io.nexus.api.v1.PutSubscriberRequest;
import io.nexus.api.v1.RecordServiceGrpc;
import io.nexus.api.v1.ReleaseGatewayRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.api.v1.SubscriberConfig;
import io.nexus.api.v1.SubscriberSession;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.api.v1.WhoHadResponse;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.system.FreePorts;
import io.nexus.cluster.membership.identity.JoinInstruction;
import io.nexus.cluster.membership.identity.JoinInstructionFile;
import io.nexus.server.config.ConfigLoader;
import io.nexus.server.node.NexusNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A cluster of one node in this JVM, and what operators and gateways do with it. */
final class OneNodeCluster implements AutoCloseable {
    private final EmbeddedNode node;
    final NexusClient client;
    private final ManagedChannel channel;
    final BackupServiceBlockingStub stub;

    OneNodeCluster(Path data) throws IOException {
        node = new EmbeddedNode(data);
        String server = node.grpc();
        client = new NexusClient(List.of(server), Duration.ofSeconds(20));
        channel = ManagedChannelBuilder.forTarget(server).usePlaintext().build();
        stub = BackupServiceGrpc.newBlockingStub(channel);
    }

    /** Creates the data directory of a cluster with this many segments. A node that is started on it does not fix the number. */
    static Path bootstrap(Path data, int segments) throws IOException {
        try (NexusNode node = startNode("n1", data, Integer.toString(segments))) {
            await().atMost(Duration.ofSeconds(60)).until(node::ready);
        }
        return data;
    }

    /** Starts a second node, and returns before it has joined. */
    NexusNode join(Path data) throws IOException {
        String token = client.ask(
                        ClusterServiceGrpc.getCreateJoinTokenMethod(), CreateJoinTokenRequest.getDefaultInstance())
                .join()
                .getToken();
        new JoinInstructionFile(data).write(new JoinInstruction(node.grpc(), token));
        return startNode("n2", data, "auto");
    }

    private static NexusNode startNode(String name, Path data, String segments) throws IOException {
        int port = FreePorts.base();
        Map<String, String> environment = Map.of(
                "NEXUS_PEER_ID", name,
                "NEXUS_SEGMENTS", segments,
                "NEXUS_DATA_DIR", data.toString(),
                "NEXUS_GRPC_ADDR", "127.0.0.1:" + port,
                "NEXUS_HTTP_ADDR", "127.0.0.1:" + (port + 1),
                "NEXUS_PEER_ADDR", "127.0.0.1:" + (port + 2),
                "NEXUS_RAFT_ADDR", "127.0.0.1:" + (port + 3));
        NexusNode node = new NexusNode(
                ConfigLoader.load(null, environment, "127.0.0.1").config(), "test", "127.0.0.1", (what, cause) -> {});
        node.start();
        return node;
    }

    void pool(String id, String cidr) {
        pool(PoolSpec.newBuilder().setId(id).setCidr(cidr));
    }

    void pool(PoolSpec.Builder spec) {
        client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build()).join();
    }

    /** All that is known of the address. */
    WhoHadResponse whoHad(String ip) {
        return client.whoHad(WhoHadRequest.newBuilder()
                        .setIp(ip)
                        .setToMs(4_000_000_000_000L)
                        .build())
                .join();
    }

    /** Every kind of state that there is. */
    void fill() {
        client.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder().setId("gone").setCidr("100.64.0.0/28"))
                        .build())
                .join();
        allocate("gone", "once", 0);
        release("gone", "once");
        reserve("gone", "100.64.0.9", "once");
        client.deletePool("gone").join();
        client.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder()
                                .setId("homes")
                                .setCidr("100.64.0.0/28")
                                .setHoldPolicy(HoldPolicy.HOLD_POLICY_STRICT)
                                .addThresholds(50)
                                .setQuarantineSeconds(600))
                        .build())
                .join();
        client.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder()
                                .setId("offices")
                                .setCidr("100.65.0.0/28")
                                .setHoldSeconds(0)
                                .setQuarantineSeconds(3_600)
                                .setSubscriberLimit(1))
                        .build())
                .join();
        pool("spare", "100.66.0.0/28");
        for (int i = 0; i < 4; i++) {
            allocate("homes", "h" + i, i % 2 == 0 ? 3_600 : 0);
        }
        allocate("homes", "held", 0);
        release("homes", "held");
        allocate("offices", "rests", 0);
        release("offices", "rests");
        allocate("offices", "declines", 0);
        client.decline(ReleaseRequest.newBuilder()
                        .setPoolId("offices")
                        .setSubscriberId("declines")
                        .build())
                .join();
        client.allocate(AllocateRequest.newBuilder()
                        .setPoolId("homes")
                        .setSubscriberId("through")
                        .setMac("02:00:00:00:00:07")
                        .setGatewayId("bng-1")
                        .setCircuitId("circuit-7")
                        .build())
                .join();
        client.ask(
                        GatewayServiceGrpc.getReleaseGatewayMethod(),
                        ReleaseGatewayRequest.newBuilder().setGatewayId("bng-1").build())
                .join();
        reserve("spare", "100.66.0.9", "vip");
        reserve("spare", "100.66.0.10", "h1");
        reserve("spare", "100.66.0.11", "once");
        group("all", "homes", "spare");
        isp("acme", "acme.example", "all");
        record("h1");
    }

    /** For the backup that builds on the first. */
    void goOn() {
        release("homes", "h0");
        client.reservations().unreserve("spare", "100.66.0.11").join();
        allocate("homes", "new", 0);
        allocate("all", "grouped", 0);
        client.offer(AllocateRequest.newBuilder()
                        .setPoolId("homes")
                        .setSubscriberId("offered")
                        .setTtlSeconds(3_600)
                        .build())
                .join();
        record("h2");
        client.ask(
                        RecordServiceGrpc.getDeleteSubscriberMethod(),
                        DeleteRecordRequest.newBuilder().setId("h1").build())
                .join();
    }

    private void record(String id) {
        client.ask(
                        RecordServiceGrpc.getPutSubscriberMethod(),
                        PutSubscriberRequest.newBuilder()
                                .setSubscriber(
                                        SubscriberConfig.newBuilder().setId(id).setName("N " + id))
                                .build())
                .join();
        client.ask(
                        RecordServiceGrpc.getPutSessionMethod(),
                        PutSessionRequest.newBuilder()
                                .setSession(SubscriberSession.newBuilder()
                                        .setId("h1")
                                        .setBngId("bng-1"))
                                .build())
                .join();
        client.ask(
                        RecordServiceGrpc.getPutDeviceMethod(),
                        PutDeviceRequest.newBuilder()
                                .setDevice(Device.newBuilder().setId("ont-1").setSerial("S1"))
                                .build())
                .join();
    }

    Map<String, String> answers() {
        return Answers.of(
                client,
                List.of("100.64.0", "100.65.0", "100.66.0"),
                List.of(
                        "h0",
                        "h1",
                        "h2",
                        "h3",
                        "held",
                        "rests",
                        "declines",
                        "through",
                        "new",
                        "offered",
                        "grouped",
                        "once",
                        "vip"));
    }

    String allocate(String pool, String subscriber, long ttlSeconds) {
        return client.allocate(AllocateRequest.newBuilder()
                        .setPoolId(pool)
                        .setSubscriberId(subscriber)
                        .setTtlSeconds(ttlSeconds)
                        .build())
                .join()
                .getIp();
    }

    void allocateAt(String pool, String subscriber, String ip) {
        client.allocate(AllocateRequest.newBuilder()
                        .setPoolId(pool)
                        .setSubscriberId(subscriber)
                        .setIp(ip)
                        .build())
                .join();
    }

    void release(String pool, String subscriber) {
        client.release(ReleaseRequest.newBuilder()
                        .setPoolId(pool)
                        .setSubscriberId(subscriber)
                        .build())
                .join();
    }

    void reserve(String pool, String ip, String subscriber) {
        client.reservations()
                .reserve(ReserveRequest.newBuilder()
                        .setPoolId(pool)
                        .setIp(ip)
                        .setSubscriberId(subscriber)
                        .build())
                .join();
    }

    void group(String id, String... of) {
        client.ask(
                        GroupServiceGrpc.getCreateGroupMethod(),
                        CreateGroupRequest.newBuilder()
                                .setId(id)
                                .addAllPools(List.of(of))
                                .build())
                .join();
    }

    void isp(String id, String realm, String pool) {
        Isp isp = Isp.newBuilder().setId(id).setRealm(realm).addPools(pool).build();
        client.ask(
                        IspServiceGrpc.getPutIspMethod(),
                        PutIspRequest.newBuilder().setIsp(isp).setForce(true).build())
                .join();
    }

    Isp isp(String id) {
        return client.ask(
                        IspServiceGrpc.getGetIspMethod(),
                        GetIspRequest.newBuilder().setId(id).build())
                .join()
                .getIsp();
    }

    /** After a restore, a pool chooses addresses for a client without a BNG only on the operator's word. */
    void resume(String pool) {
        PoolServiceGrpc.newBlockingStub(stub.getChannel())
                .repairPool(RepairPoolRequest.newBuilder()
                        .setPoolId(pool)
                        .setAction("resume")
                        .build());
    }

    @Override
    public void close() {
        client.close();
        channel.shutdownNow();
        node.close();
    }
}
