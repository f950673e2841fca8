package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Change;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.Resync;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncServiceGrpc;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the size limit of {@code SyncGateway}, and the watch of one BNG's leases. */
final class SyncGrpcTest extends GrpcFixture {
    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip"})
    void onlyThisCall_mayHaveAMebibyte(String compression) {
        createPool("p", "10.0.0.0/24");
        Allocation lease = allocateAt("bng-1", "s".repeat(100));
        var sync = SyncServiceGrpc.newBlockingStub(channel).withCompression(compression);
        SyncGatewayRequest.Builder request =
                SyncGatewayRequest.newBuilder().setGatewayId("bng-1").setProcessId("1");
        String token = sync.syncGateway(request.build()).getTableToken();
        request.getTableBuilder().setToken(token).setLast(true).addAllSessions(Collections.nCopies(2_000, lease));

        assertThat(sync.syncGateway(request.build()).getTableWanted()).isFalse();
        assertThatThrownBy(() -> sync.syncGateway(
                        request.setProcessId("x".repeat(1 << 20)).build()))
                .hasMessageContaining("1048576");
        allocations = allocations.withCompression(compression);
        assertThatThrownBy(() -> allocate("x".repeat(70_000), "p")).hasMessageContaining("65536");
    }

    @Test
    void watchOfOneBng_seesLeasesLeaveAndArrive_alsoAfterAResume() {
        createPool(PoolSpec.newBuilder().setId("p").setCidr("10.0.0.0/24").setDefaultTtlSeconds(600));
        allocateAt("bng-1", "moves");
        allocateAt("bng-1", "standby");
        allocateAt("bng-2", "arrives");
        Iterator<WatchResponse> live = watch("bng-1", "");
        List<String> snapshot = new ArrayList<>();
        WatchResponse event;
        do {
            event = live.next();
            event.getSnapshot()
                    .getEntriesList()
                    .forEach(entry -> snapshot.add(entry.getAllocation().getSubscriberId()));
        } while (!event.hasSnapshotEnd());
        assertThat(snapshot).containsExactlyInAnyOrder("moves", "standby");

        allocateAt("bng-2", "other");
        allocateAt("bng-2", "moves");
        renewAt("bng-2", "standby");
        renewAt("bng-1", "arrives");

        for (Iterator<WatchResponse> events : List.of(live, watch("bng-1", event.getResumeToken()))) {
            List<Change> changes = new ArrayList<>();
            while (changes.size() < 3) {
                changes.addAll(events.next().getChanges().getChangesList());
            }
            assertThat(changes)
                    .extracting(change -> change.getType() + " "
                            + change.getPrevious().getAllocation().getSubscriberId() + ">"
                            + change.getEntry().getAllocation().getSubscriberId())
                    .containsExactly("DELETE moves>", "DELETE standby>", "PUT >arrives");
        }
        assertThat(watch("bng-2", event.getResumeToken()).next().getResync().getReason())
                .isEqualTo(Resync.Reason.OTHER_FILTER);
        channel.shutdownNow();
    }

    private Iterator<WatchResponse> watch(String gateway, String token) {
        return WatchServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .watch(WatchRequest.newBuilder()
                        .addPrefixes("/nexus/allocations")
                        .setGatewayId(gateway)
                        .setResumeToken(token)
                        .setSnapshot(true)
                        .build());
    }

    private Allocation allocateAt(String gateway, String subscriber) {
        return allocations
                .allocate(AllocateRequest.newBuilder()
                        .setPoolId("p")
                        .setSubscriberId(subscriber)
                        .setGatewayId(gateway)
                        .build())
                .getAllocation();
    }

    private void renewAt(String gateway, String subscriber) {
        allocations.renew(RenewRequest.newBuilder()
                .setPoolId("p")
                .setSubscriberId(subscriber)
                .setGatewayId(gateway)
                .build());
    }
}
