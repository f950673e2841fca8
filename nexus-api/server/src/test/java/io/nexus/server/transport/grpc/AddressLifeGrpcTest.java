package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.HoldPolicy;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.Outlook;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.api.v1.Tenure;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.api.v1.WhoHadResponse;
import io.nexus.server.local.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Offers, holds, reservations, history and changing pools over gRPC, through the client library. */
final class AddressLifeGrpcTest {
    private final LocalCluster cluster = new LocalCluster();
    private GrpcServer server;
    private NexusClient client;

    @BeforeEach
    void start() throws IOException {
        server = LoopbackGrpc.serve(
                cluster,
                new AllocationEndpoint(cluster.allocations, cluster.lookupService),
                new HistoryEndpoint(cluster.lookupService, cluster.allocations.dryRuns()),
                new PoolEndpoint(cluster.pools, cluster.lookupService));
        server.reportServing(() -> true);
        client = new NexusClient(List.of("127.0.0.1:" + server.port()), Duration.ofSeconds(10));
        PoolSpec spec = PoolSpec.newBuilder()
                .setId("p")
                .setCidr("10.0.0.0/29")
                .setHoldPolicy(HoldPolicy.HOLD_POLICY_STRICT)
                .setHoldSeconds(600)
                .build();
        client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build()).join();
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
        cluster.close();
    }

    private static AllocateRequest.Builder of(String subscriber) {
        return AllocateRequest.newBuilder().setSubscriberId(subscriber).setPoolId("p");
    }

    private static void assertRefused(CompletableFuture<?> call, String reason) {
        assertThatThrownBy(call::join)
                .cause()
                .isInstanceOfSatisfying(
                        NexusClientException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }

    @Test
    void offer_isConfirmed_released_andHeldForItsOwner() {
        AllocateResponse offered =
                client.offer(of("a").setGatewayId("bng-1").build()).join();
        assertThat(offered.getAllocation().getState()).isEqualTo("OFFERED");
        var confirmed = client.confirm(ConfirmRequest.newBuilder()
                        .setSubscriberId("a")
                        .setPoolId("p")
                        .setTtlSeconds(60)
                        .build())
                .join();
        assertThat(confirmed.getAllocation().getState()).isEqualTo("ACTIVE");
        assertThat(confirmed.getAllocation().getGatewayId()).isEqualTo("bng-1");
        cluster.passSeconds(10);
        client.release(ReleaseRequest.newBuilder()
                        .setSubscriberId("a")
                        .setGatewayId("bng-1")
                        .setPoolId("p")
                        .build())
                .join();
        assertRefused(client.allocate(of("b").setIp(offered.getIp()).build()), "ADDRESS_HELD");
        assertThat(client.explain(ExplainRequest.newBuilder()
                                .setIp(offered.getIp())
                                .build())
                        .join()
                        .getUnits(0)
                        .getState())
                .isEqualTo("HELD");
        List<Tenure> tenures = client.whoHad(WhoHadRequest.newBuilder()
                        .setIp(offered.getIp())
                        .setToMs(Long.MAX_VALUE)
                        .build())
                .join()
                .getTenuresList();
        assertThat(tenures).hasSize(1);
        assertThat(tenures.get(0).getReason()).isEqualTo("RELEASED");
        assertThat(tenures.get(0).getToMs() - tenures.get(0).getFromMs()).isEqualTo(10_000);
        assertThat(client.allocate(of("a").build()).join().getIp()).isEqualTo(offered.getIp());
        assertRefused(
                client.whoHad(WhoHadRequest.newBuilder()
                        .setIp("10.0.0.0/30")
                        .setToMs(1)
                        .build()),
                "INVALID_FIELD");
        assertRefused(
                client.lookupByIp(
                        LookupByIPRequest.newBuilder().setIp("10.0.0.0/30").build()),
                "INVALID_FIELD");
    }

    @Test
    void moved_isTwoTenures_andTheOutlookOfAPoolIsThatOfAnAllocate() {
        String ip =
                client.allocate(of("a").setGatewayId("bng-1").build()).join().getIp();
        cluster.passSeconds(10);
        client.renew(RenewRequest.newBuilder()
                        .setSubscriberId("a")
                        .setPoolId("p")
                        .setTtlSeconds(600)
                        .setGatewayId("bng-2")
                        .setCircuitId("1/2")
                        .build())
                .join();
        List<Tenure> tenures = client.whoHad(WhoHadRequest.newBuilder()
                        .setIp(ip)
                        .setToMs(Long.MAX_VALUE)
                        .build())
                .join()
                .getTenuresList();
        assertThat(tenures).extracting(Tenure::getGatewayId).containsExactly("bng-1", "bng-2");
        assertThat(tenures).extracting(Tenure::getReason).containsExactly("MOVED", "");
        ExplainRequest question = ExplainRequest.newBuilder()
                .setSubscriberId("b")
                .setPoolId("p")
                .setIp(ip)
                .build();
        Outlook refused = client.explain(question).join().getOutlooks(0);
        assertThat(refused.getReason()).isEqualTo("ADDRESS_TAKEN");
        assertThat(refused.getNext()).isNotEmpty();
        Outlook granted =
                client.explain(question.toBuilder().clearIp().build()).join().getOutlooks(0);
        assertThat(granted.getProspect()).isEqualTo("NEXT_FREE");
        assertThat(client.allocate(of("b").build()).join().getIp()).isEqualTo(granted.getIp());
        assertRefused(client.allocate(of("c").setPrefixLength(64).build()), "INVALID_FIELD");
    }

    @Test
    void declined_andReserved_areRefusedToOthers() {
        String bad = client.allocate(of("a").build()).join().getIp();
        client.decline(ReleaseRequest.newBuilder()
                        .setSubscriberId("a")
                        .setPoolId("p")
                        .build())
                .join();
        assertRefused(client.allocate(of("b").setIp(bad).build()), "ADDRESS_DECLINED");
        ReserveRequest reserve = ReserveRequest.newBuilder()
                .setPoolId("p")
                .setIp("10.0.0.6")
                .setSubscriberId("vip")
                .build();
        assertThat(client.reservations().reserve(reserve).join().getChanged()).isTrue();
        assertThat(client.reservations().list("p").join().getReservations(0).getName())
                .isEqualTo("vip");
        assertRefused(client.allocate(of("b").setIp("10.0.0.6").build()), "ADDRESS_RESERVED");
        cluster.passSeconds(10);
        assertThat(client.reservations().unreserve("p", "10.0.0.6").join().getChanged())
                .isTrue();
        WhoHadResponse past = client.whoHad(WhoHadRequest.newBuilder()
                        .setIp("10.0.0.6")
                        .setToMs(Long.MAX_VALUE)
                        .build())
                .join();
        assertThat(past.getTenuresList()).isEmpty();
        assertThat(past.getReservations(0).getReservedFor()).isEqualTo("subscriber vip");
        assertThat(past.getReservations(0).getReservedToMs()
                        - past.getReservations(0).getReservedFromMs())
                .isEqualTo(10_000);
        assertThat(client.allocate(of("b").setIp("10.0.0.6").build()).join().getIp())
                .isEqualTo("10.0.0.6");
    }

    @Test
    void update_changesTheNamedFieldsOnly() {
        UpdatePoolRequest update = UpdatePoolRequest.newBuilder()
                .setSpec(PoolSpec.newBuilder().setId("p").setCidr("10.0.0.0/28").setDraining(true))
                .addFields("cidr")
                .addFields("draining")
                .build();
        Pool changed = client.updatePool(update).join();
        assertThat(changed.getSpec().getCidr()).isEqualTo("10.0.0.0/28");
        assertThat(changed.getSpec().getHoldSeconds()).isEqualTo(600);
        assertThat(changed.getState()).isEqualTo("DRAINING");
        assertRefused(client.allocate(of("a").build()), "POOL_DRAINING");
        UpdatePoolRequest wrong = update.toBuilder().addFields("segment").build();
        assertRefused(client.updatePool(wrong), "INVALID_FIELD");
    }

    @Test
    void update_ofTheGateway_leavesNoReservation_andIsRefusedWhereSomebodyHasTheAddress() {
        UpdatePoolRequest update = gateway("10.0.0.4");
        assertThat(client.updatePool(update).join().getSpec().getGateway()).isEqualTo("10.0.0.4");
        assertThat(client.reservations().list("p").join().getReservationsList()).isEmpty();
        assertRefused(client.allocate(of("a").setIp("10.0.0.4").build()), "NOT_ALLOCATABLE");

        client.allocate(of("a").setIp("10.0.0.5").build()).join();
        assertRefused(client.updatePool(gateway("10.0.0.5")), "ADDRESS_TAKEN");
        client.reservations()
                .reserve(ReserveRequest.newBuilder()
                        .setPoolId("p")
                        .setIp("10.0.0.6")
                        .setSubscriberId("vip")
                        .build())
                .join();
        assertRefused(client.updatePool(gateway("10.0.0.6")), "ADDRESS_RESERVED");
        assertThat(client.reservations().list("p").join().getReservationsCount())
                .isEqualTo(1);
    }

    @Test
    void gatewayAndSubscriber_whoWantTheSameAddressAtOnce_neverBothGetIt() {
        for (int i = 0; i < 40; i++) {
            String address = "10.0.0." + (3 + i % 3);
            CompletableFuture<Pool> gateway = client.updatePool(gateway(address));
            CompletableFuture<AllocateResponse> subscriber =
                    client.allocate(of("s-" + i).setIp(address).build());
            boolean isGateway = succeeds(gateway);
            boolean isSubscriber = succeeds(subscriber);
            assertThat(isGateway && isSubscriber)
                    .as("%s in round %s", address, i)
                    .isFalse();
            client.release(ReleaseRequest.newBuilder()
                            .setSubscriberId("s-" + i)
                            .setPoolId("p")
                            .build())
                    .handle((done, refused) -> done)
                    .join();
            client.updatePool(gateway("10.0.0.1").toBuilder()
                            .addFields("exclusions")
                            .build())
                    .join();
            cluster.passSeconds(100_000);
        }
    }

    private static boolean succeeds(CompletableFuture<?> call) {
        return call.handle((done, failure) -> failure == null).join();
    }

    private static UpdatePoolRequest gateway(String address) {
        return UpdatePoolRequest.newBuilder()
                .setSpec(PoolSpec.newBuilder().setId("p").setGateway(address))
                .addFields("gateway")
                .build();
    }
}
