package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.ErrorInfo;
import io.grpc.StatusRuntimeException;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.DeletePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.rules.sync.SyncCaller;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ann's BNG uses the API, and she has the only address of the pool. The rows for feature level 5 show the results that were wrong. */
final class WithheldAddressGrpcTest extends GrpcFixture {
    private static final String ADDRESS = "10.0.0.2";
    private static final String OK = "OK";
    private static final int TTL = 120;

    @ParameterizedTest
    @CsvSource({
        "6, lease, '',       POOL_EXHAUSTED",
        "6, bng,   '',       POOL_EXHAUSTED",
        "6, lease, 10.0.0.2, ADDRESS_HELD",
        "6, bng,   10.0.0.2, ADDRESS_HELD",
        "5, lease, '',       OK",
        "5, bng,   '',       OK"
    })
    void operatorsRelease_withholdsTheAddressUntilTheDeadline(int level, String released, String ip, String result) {
        connectAnn(level);
        pass(30);
        if (released.equals("bng")) {
            releaseBng();
        } else {
            releaseAnn();
        }

        pass(TTL - 31);
        assertThat(dial("bob", "bng-2", ip)).isEqualTo(result);
        pass(3);
        assertThat(dial("bob", "bng-2", "")).isEqualTo(OK);
    }

    @Test
    void releasedSubscriber_getsTheAddressAgainAtOnce() {
        connectAnn(FeatureLevel.HIGHEST);
        releaseBng();

        assertThat(dial("ann", "bng-2", "")).isEqualTo(OK);
    }

    @Test
    void releaseByTheBngItself_freesTheAddressAtOnce() {
        connectAnn(FeatureLevel.HIGHEST);
        allocations.release(ReleaseRequest.newBuilder()
                .setSubscriberId("ann")
                .setPoolId("p")
                .setGatewayId("bng-1")
                .build());

        assertThat(dial("bob", "bng-2", "")).isEqualTo(OK);
    }

    @ParameterizedTest
    @CsvSource({"6, POOL_IN_USE", "5, OK"})
    void deletionAfterARelease_waitsForTheDeadline(int level, String result) {
        connectAnn(level);
        releaseAnn();

        assertThat(deletePool()).isEqualTo(result);
        pass(TTL + 2);
        assertThat(deletePool()).isIn(OK, "NO_SUCH_POOL");
    }

    @ParameterizedTest
    @CsvSource({"6, POOL_EXHAUSTED", "5, OK"})
    void silentBngThatSynchronizes_keepsItsAddressesUntilItIsReleased(int level, String result) {
        connectAnn(level);
        new SyncCaller(cluster, "bng-1", "first").call();
        SyncCaller other = new SyncCaller(cluster, "bng-2", "first");
        for (long minute = 0; minute < TimeUnit.DAYS.toMinutes(8); minute++) {
            cluster.passSeconds(60);
            other.call();
        }

        assertThat(dial("bob", "bng-2", "")).isEqualTo(result);
        releaseBng();
        assertThat(dial("bob", "bng-2", "")).isEqualTo(OK);
    }

    private void connectAnn(int level) {
        cluster.router.featureLevel(level);
        cluster.router.expiryLimits(ExpiryLimits.DEFAULT.at(level, false));
        createPool(PoolSpec.newBuilder()
                .setId("p")
                .setCidr("10.0.0.0/30")
                .setDefaultTtlSeconds(TTL)
                .setHoldSeconds(0));
        pass(1);
        assertThat(dial("ann", "bng-1", ADDRESS)).isEqualTo(OK);
    }

    private void releaseAnn() {
        allocations.release(ReleaseRequest.newBuilder()
                .setSubscriberId("ann")
                .setPoolId("p")
                .build());
    }

    private void releaseBng() {
        cluster.gateways.release("bng-1", "", "", 0, LocalCluster.deadline()).join();
    }

    private String deletePool() {
        return resultOf(
                () -> pools.deletePool(DeletePoolRequest.newBuilder().setId("p").build()));
    }

    private String dial(String subscriber, String bng, String ip) {
        return resultOf(() -> allocations.allocate(AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId("p")
                .setGatewayId(bng)
                .setIp(ip)
                .build()));
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            cluster.passSeconds(1);
        }
    }

    private static String resultOf(Runnable call) {
        try {
            call.run();
            return OK;
        } catch (StatusRuntimeException e) {
            return detail(e, ErrorInfo.class).getReason();
        }
    }
}
