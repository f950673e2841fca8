package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.DeletePoolRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.server.local.LocalCluster;
import org.junit.jupiter.api.Test;

/** What a caller of the gRPC API meets, over a real connection. */
final class GrpcContractTest extends GrpcFixture {
    @Test
    void allocation_livesThroughItsCalls() {
        Pool pool = createPool(PoolSpec.newBuilder()
                .setId("v4")
                .setCidr("100.64.0.0/24")
                .setGateway("100.64.0.1")
                .addDns("9.9.9.9")
                .setDefaultTtlSeconds(3_600));
        assertThat(pool.getSize()).isEqualTo(253);
        assertThat(pool.getState()).isEqualTo("ACTIVE");
        assertThat(pool.getOwner()).isEqualTo(LocalCluster.NODE);

        AllocateResponse given = allocations.allocate(AllocateRequest.newBuilder()
                .setSubscriberId("union-street")
                .setPoolId("v4")
                .setMac("AA:bb:cc:00:11:22")
                .build());
        assertThat(given.getIp()).startsWith("100.64.0.");
        assertThat(given.getPrefixLength()).isEqualTo(32);
        assertThat(given.getExpiresAt()).isEqualTo(cluster.clockMillis.get() / 1_000 + 3_600);
        assertThat(given.getCreated()).isTrue();
        assertThat(given.getToken()).hasSize(19);
        Allocation allocation = given.getAllocation();
        assertThat(allocation.getAllocType()).isEqualTo(AllocType.ALLOC_TYPE_SESSION);
        assertThat(allocation.getMac()).isEqualTo("aa:bb:cc:00:11:22");
        assertThat(allocation.getGateway()).isEqualTo("100.64.0.1");
        assertThat(allocation.getDnsList()).containsExactly("9.9.9.9");
        assertThat(allocation.getGeneration()).isOdd();

        cluster.passSeconds(60);
        long renewed = allocations
                .renew(RenewRequest.newBuilder()
                        .setSubscriberId("union-street")
                        .setPoolId("v4")
                        .build())
                .getAllocation()
                .getExpiresAt();
        assertThat(renewed).isEqualTo(given.getExpiresAt() + 60);

        LookupResponse byIp = allocations.lookupByIP(
                LookupByIPRequest.newBuilder().setIp(given.getIp()).build());
        assertThat(byIp.getFound()).isTrue();
        assertThat(byIp.getAllocations(0).getSubscriberId()).isEqualTo("union-street");
        assertThat(byIp.getAnsweredBy()).isEqualTo(LocalCluster.NODE);
        assertThat(byIp.getAsOfCount()).isEqualTo(LocalCluster.SEGMENTS);

        assertThat(allocations
                        .release(ReleaseRequest.newBuilder()
                                .setSubscriberId("union-street")
                                .setPoolId("v4")
                                .build())
                        .getReleasedList())
                .hasSize(1);
        assertThat(lookup("union-street").getFound())
                .as("nothing there is an answer")
                .isFalse();
    }

    @Test
    void ipv6_isIdentifiedByDuidAndIaid() {
        createPool(PoolSpec.newBuilder().setId("v6").setCidr("2001:db8::/32").setPrefixLength(56));
        AllocateRequest first = AllocateRequest.newBuilder()
                .setSubscriberId("s")
                .setPoolId("v6")
                .setDuid("00010203")
                .setIaid(-1)
                .build();
        AllocateResponse one = allocations.allocate(first);
        AllocateResponse other =
                allocations.allocate(first.toBuilder().setIaid(7).build());
        assertThat(one.getPrefixLength()).isEqualTo(56);
        assertThat(other.getIp()).isNotEqualTo(one.getIp());
        assertThat(allocations.allocate(first).getIp()).isEqualTo(one.getIp());
        LookupResponse inside = allocations.lookupByIP(
                LookupByIPRequest.newBuilder().setIp(one.getIp() + "1234").build());
        assertThat(inside.getFound()).as("the prefix that contains the address").isTrue();
        assertThat(inside.getAllocations(0).getIaid()).isEqualTo(-1);
    }

    @Test
    void pools_areListedAndDeleted() {
        createPool(PoolSpec.newBuilder().setId("a").setCidr("10.0.0.0/24"));
        createPool(PoolSpec.newBuilder().setId("b").setCidr("10.1.0.0/24").setSpace("vrf"));
        assertThat(pools.listPools(ListPoolsRequest.getDefaultInstance()).getPoolsList())
                .extracting(pool -> pool.getSpec().getId())
                .containsExactly("a", "b");
        pools.deletePool(DeletePoolRequest.newBuilder().setId("a").build());
        assertReason(
                Status.Code.NOT_FOUND,
                "NO_SUCH_POOL",
                () -> pools.deletePool(DeletePoolRequest.newBuilder().setId("a").build()));
        assertReason(
                Status.Code.INVALID_ARGUMENT,
                "INVALID_FIELD",
                () -> pools.listPools(
                        ListPoolsRequest.newBuilder().setSpace("a b").build()));
    }

    @Test
    void errors_carryReasonAndField() throws Exception {
        createPool(PoolSpec.newBuilder().setId("p").setCidr("10.0.0.0/30"));
        ErrorInfo bad = assertReason(Status.Code.INVALID_ARGUMENT, "INVALID_FIELD", () -> allocate("", "p"));
        assertThat(bad.getMetadataMap()).containsEntry("field", "subscriber_id");
        assertReason(Status.Code.NOT_FOUND, "NO_SUCH_POOL", () -> allocate("a", "nowhere"));
        allocate("a", "p");
        assertReason(Status.Code.RESOURCE_EXHAUSTED, "POOL_EXHAUSTED", () -> allocate("b", "p"));
        assertReason(
                Status.Code.INVALID_ARGUMENT,
                "INVALID_FIELD",
                () -> allocations.allocate(AllocateRequest.newBuilder()
                        .setSubscriberId("a")
                        .setPoolId("p")
                        .setAllocTypeValue(99)
                        .build()));
        assertReason(
                Status.Code.INVALID_ARGUMENT,
                "INVALID_FIELD",
                () -> allocations.lookupBySubscriber(LookupRequest.newBuilder()
                        .setSubscriberId("a")
                        .setConsistency(Consistency.newBuilder().setToken("nonsense"))
                        .build()));
    }

    @Test
    void noLeader_saysWhenToTryAgain() throws Exception {
        createPool(PoolSpec.newBuilder().setId("p").setCidr("10.0.0.0/24"));
        LocalCluster.segments().forEach(segment -> cluster.router.leaderless(segment, true));
        StatusRuntimeException error = error(() -> allocate("a", "p"));
        assertThat(error.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(detail(error, RetryInfo.class).getRetryDelay().getSeconds()).isPositive();
        assertReason(Status.Code.UNAVAILABLE, "OWNER_UNREACHABLE", () -> lookup("a"));
    }
}
