package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Change;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.Resync;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.Idempotency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Watches over a real connection. */
final class WatchContractTest extends GrpcFixture {
    @BeforeEach
    void createPools() {
        createPool("homes", "100.64.0.0/24");
        createPool("biz", "100.65.0.0/24");
    }

    @Test
    void watch_withSnapshot_tellsWhatThereIsAndThenWhatChanges() throws InterruptedException {
        String ip = allocate("ann", "homes").getIp();
        allocate("bob", "biz");
        Heard heard = watch(WatchRequest.newBuilder().addPools("homes").setSnapshot(true));
        assertThat(heard.entriesToTheEnd())
                .containsExactlyInAnyOrder("/nexus/pools/homes/config", "/nexus/allocations/by-pool/homes/" + ip);
        assertThat(heard.token).isNotEmpty();

        allocate("cy", "biz");
        String other = allocate("dee", "homes").getIp();
        Change put = heard.nextChange();
        assertThat(put.getType()).isEqualTo(Change.Type.PUT);
        assertThat(put.getEntry().getKey()).isEqualTo("/nexus/allocations/by-pool/homes/" + other);
        assertThat(put.getEntry().getAllocation().getSubscriberId()).isEqualTo("dee");
        assertThat(put.hasPrevious()).isFalse();

        release("homes", "ann");
        Change delete = heard.nextChange();
        assertThat(delete.getType()).isEqualTo(Change.Type.DELETE);
        assertThat(delete.getEntry().hasAllocation()).isFalse();
        assertThat(delete.getPrevious().getAllocation().getSubscriberId()).isEqualTo("ann");
    }

    @Test
    void watch_ofBlocks_sendsABindingAsJson() throws InterruptedException {
        createPool(PoolSpec.newBuilder()
                .setId("shared")
                .setCidr("100.66.0.0/24")
                .setAllAddresses(true)
                .setBlockLength(26));
        Heard heard = watch(WatchRequest.newBuilder()
                .addPrefixes("/nexus/pools/shared/blocks")
                .setSnapshot(true));
        assertThat(heard.entriesToTheEnd()).isEmpty();

        allocations.allocate(AllocateRequest.newBuilder()
                .setSubscriberId("ann")
                .setPoolId("shared")
                .setGatewayId("bng-1")
                .build());

        Change put = heard.nextChange();
        assertThat(put.getEntry().getKey()).isEqualTo("/nexus/pools/shared/blocks/100.66.0.0%2F26");
        assertThat(put.getEntry().getJson()).contains("\"gateway_id\":\"bng-1\"");
    }

    @Test
    void watch_resumed_goesOnAfterTheToken() throws InterruptedException {
        Heard first = watch(WatchRequest.newBuilder().addSubscribers("ann").setSnapshot(true));
        first.entriesToTheEnd();
        first.call.cancel(null);
        String ip = allocate("ann", "homes").getIp();
        allocate("bob", "homes");

        Heard second = watch(WatchRequest.newBuilder().addSubscribers("ann").setResumeToken(first.token));
        assertThat(second.nextChange().getEntry().getAllocation().getIp()).isEqualTo(ip);
        release("homes", "ann");
        assertThat(second.nextChange().getType()).isEqualTo(Change.Type.DELETE);
    }

    @Test
    void threshold_thatIsCrossed_isToldOnceUpAndOnceDown() throws InterruptedException {
        cluster.pools
                .create(
                        PoolSpec.newBuilder()
                                .setId("small")
                                .setCidr("10.0.0.0/29")
                                .setHoldSeconds(0)
                                .addThresholds(60)
                                .setThresholdHysteresis(10)
                                .build(),
                        "",
                        Idempotency.NONE,
                        LocalCluster.deadline())
                .join();
        Heard heard = watch(WatchRequest.newBuilder()
                .addPrefixes("/nexus/pools/small/threshold")
                .setSnapshot(true));
        assertThat(heard.entriesToTheEnd()).isEmpty();
        for (String subscriber : List.of("a", "b", "c", "d")) {
            allocate(subscriber, "small"); // of five: 20, 40, 60, 80 %
        }
        Change up = heard.nextChange();
        assertThat(up.getEntry().getKey()).isEqualTo("/nexus/pools/small/threshold");
        assertThat(up.getEntry().getThreshold().getCrossed()).isEqualTo(60);
        assertThat(up.getEntry().getThreshold().getAllocated()).isEqualTo(3);
        assertThat(up.getPrevious().getThreshold().getCrossed()).isZero();
        Heard later = watch(WatchRequest.newBuilder().addPools("small").setSnapshot(true));
        assertThat(later.entriesToTheEnd()).contains("/nexus/pools/small/threshold");
        for (String subscriber : List.of("a", "b")) {
            release("small", subscriber);
        }
        Change down = heard.nextChange();
        assertThat(down.getEntry().getThreshold().getCrossed()).isZero();
        assertThat(down.getPrevious().getThreshold().getCrossed()).isEqualTo(60);
        assertThat(down.getEntry().getThreshold().getAllocated()).isEqualTo(2);
    }

    @Test
    void groupsAndIsps_areToldWithEachChange() throws InterruptedException {
        var groups = cluster.catalogue.groups();
        groups.create("city", List.of("homes"), Idempotency.NONE, LocalCluster.deadline())
                .join();
        Heard heard = watch(
                WatchRequest.newBuilder().addPrefixes("/nexus/groups/city").setSnapshot(true));
        assertThat(heard.entriesToTheEnd()).containsExactly("/nexus/groups/city");
        String token = heard.token;

        groups.create("land", List.of("biz"), Idempotency.NONE, LocalCluster.deadline())
                .join();
        groups.update("city", List.of("homes", "biz"), 0, Idempotency.NONE, LocalCluster.deadline())
                .join();
        Change put = heard.nextChange();
        assertThat(put.getEntry().getKey()).isEqualTo("/nexus/groups/city");
        assertThat(put.getEntry().getGroup().getPoolsList()).containsExactly("homes", "biz");
        groups.delete("city", Idempotency.NONE, LocalCluster.deadline()).join();
        assertThat(heard.nextChange().getType()).isEqualTo(Change.Type.DELETE);

        Heard resumed = watch(
                WatchRequest.newBuilder().addPrefixes("/nexus/groups/city").setResumeToken(token));
        assertThat(resumed.next().getChanges().getChangesList())
                .extracting(Change::getType)
                .containsExactly(Change.Type.PUT, Change.Type.DELETE);
        assertThat(watch(WatchRequest.newBuilder().addPrefixes("/nexus").setSnapshot(true))
                        .entriesToTheEnd())
                .contains("/nexus/groups/land", "/nexus/pools/biz/config");
    }

    @Test
    void watch_quiet_tellsThatItIsAlive() throws InterruptedException {
        Heard heard = watch(WatchRequest.newBuilder().addPools("homes"));
        WatchResponse next = heard.next();
        assertThat(next.hasProgress()).isTrue();
        assertThat(next.getProgress().getStalenessMs()).isZero();
        assertThat(next.getResumeToken()).isNotEmpty();
    }

    @Test
    void watch_withTheTokenOfAnother_isToldToBeginAnew() throws InterruptedException {
        Heard first = watch(WatchRequest.newBuilder().addPools("homes").setSnapshot(true));
        first.entriesToTheEnd();

        Heard other = watch(WatchRequest.newBuilder().addPools("biz").setResumeToken(first.token));
        Resync resync = other.next().getResync();
        assertThat(resync.getReason()).isEqualTo(Resync.Reason.OTHER_FILTER);
        assertThat(resync.getSnapshotFollows()).isFalse();
        assertThat(other.end()).isNull();

        Heard again = watch(WatchRequest.newBuilder()
                .addPools("biz")
                .setResumeToken(first.token)
                .setSnapshot(true));
        assertThat(again.next().getResync().getSnapshotFollows()).isTrue();
        assertThat(again.entriesToTheEnd()).containsExactly("/nexus/pools/biz/config");
    }

    @Test
    void watch_badInput_namesTheField() throws InterruptedException {
        assertThat(failure(WatchRequest.newBuilder().addPrefixes("/nexus/peers")))
                .contains("INVALID_ARGUMENT", "prefixes");
        assertThat(failure(WatchRequest.newBuilder().addPools("no blanks"))).contains("INVALID_ARGUMENT", "pools");
        assertThat(failure(WatchRequest.newBuilder().setResumeToken("AAAA")))
                .contains("INVALID_ARGUMENT", "resume_token");
    }

    @Test
    void watch_tooMany_isRefusedUntilOneLeaves() throws InterruptedException {
        List<Heard> all = new ArrayList<>();
        for (int i = 0; i < LocalCluster.WATCHERS_MAX; i++) {
            Heard heard = watch(WatchRequest.newBuilder().addPools("homes").setSnapshot(true));
            heard.entriesToTheEnd();
            all.add(heard);
        }
        assertThat(failure(WatchRequest.newBuilder().addPools("homes"))).contains("UNAVAILABLE", "Use another node");
        all.get(0).call.cancel(null);
        org.awaitility.Awaitility.await().atMost(Duration.ofSeconds(10)).untilAsserted(() -> {
            Heard heard = watch(WatchRequest.newBuilder().addPools("homes").setSnapshot(true));
            assertThat(heard.next().hasSnapshot()).isTrue();
        });
    }

    @Test
    void drain_endsWatchesSoThatTheyGoElsewhere() throws InterruptedException {
        Heard heard = watch(WatchRequest.newBuilder().addPools("homes").setSnapshot(true));
        heard.entriesToTheEnd();
        cluster.watches.drain();
        assertThat(Status.fromThrowable(heard.end()).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(failure(WatchRequest.newBuilder())).contains("UNAVAILABLE", "stopping");
    }

    /* --------------- calls --------------- */

    private void release(String pool, String subscriber) {
        allocations.release(ReleaseRequest.newBuilder()
                .setPoolId(pool)
                .setSubscriberId(subscriber)
                .build());
    }

    private String failure(WatchRequest.Builder request) throws InterruptedException {
        Throwable end = watch(request).end();
        return end == null ? "completed" : end.getMessage();
    }

    private Heard watch(WatchRequest.Builder request) {
        Heard heard = new Heard();
        heard.call = io.grpc.Context.current().withCancellation();
        heard.call.run(() -> WatchServiceGrpc.newStub(channel).watch(request.build(), heard));
        return heard;
    }

    /** What one watch was told. */
    private static final class Heard implements StreamObserver<WatchResponse> {
        private static final Object END = new Object();
        private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        private io.grpc.Context.CancellableContext call;
        private String token = "";

        WatchResponse next() throws InterruptedException {
            Object event = events.poll(10, TimeUnit.SECONDS);
            assertThat(event).isInstanceOf(WatchResponse.class);
            WatchResponse response = (WatchResponse) event;
            token = response.getResumeToken().isEmpty() ? token : response.getResumeToken();
            return response;
        }

        Change nextChange() throws InterruptedException {
            WatchResponse response = next();
            while (response.hasProgress()) {
                response = next();
            }
            assertThat(response.getChanges().getChangesList()).hasSize(1);
            return response.getChanges().getChanges(0);
        }

        List<String> entriesToTheEnd() throws InterruptedException {
            List<String> keys = new ArrayList<>();
            WatchResponse response = next();
            while (!response.hasSnapshotEnd()) {
                response.getSnapshot().getEntriesList().forEach(entry -> keys.add(entry.getKey()));
                response = next();
            }
            return keys;
        }

        /** Null if it was completed. */
        Throwable end() throws InterruptedException {
            Object event = events.poll(10, TimeUnit.SECONDS);
            while (event instanceof WatchResponse) {
                event = events.poll(10, TimeUnit.SECONDS);
            }
            assertThat(event).isNotNull();
            return event == END ? null : (Throwable) event;
        }

        @Override
        public void onNext(WatchResponse response) {
            events.add(response);
        }

        @Override
        public void onError(Throwable thrown) {
            events.add(thrown);
        }

        @Override
        public void onCompleted() {
            events.add(END);
        }
    }
}
