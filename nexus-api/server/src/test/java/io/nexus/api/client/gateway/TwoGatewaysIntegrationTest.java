package io.nexus.api.client.gateway;

import static io.nexus.api.client.gateway.WiredGateway.await;
import static io.nexus.api.client.gateway.WiredGateway.later;
import static io.nexus.api.client.gateway.WiredGateway.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseGatewayRequest;
import io.nexus.server.local.LocalNodes;
import io.nexus.server.local.Wire;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests moves, standbys and late requests with the gateways of two BNGs and a real node. */
final class TwoGatewaysIntegrationTest {
    private static final String POOL = "homes";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static LocalNodes nodes;
    private static NexusClient direct;
    private static int subscribers;

    private final Holder ann = Holder.of("ann-" + subscribers++, POOL);
    private final List<Bng> bngs = new ArrayList<>();

    @BeforeAll
    static void startNode(@TempDir Path dir) {
        nodes = new LocalNodes(1, dir);
        direct = new NexusClient(nodes.grpcAddresses(), TIMEOUT);
        WiredGateway.createPool(direct, POOL, "100.64.0.0/24");
        direct.allocate(AllocateRequest.newBuilder()
                        .setSubscriberId("warm-up")
                        .setPoolId(POOL)
                        .setGatewayId("bng-0")
                        .build())
                .join();
    }

    @AfterAll
    static void stopNode() {
        direct.close();
        nodes.close();
        assertThat(nodes.fatalities()).isEmpty();
    }

    @AfterEach
    void closeBngs() {
        bngs.forEach(Bng::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void move_endsTheEarlierSession_whoseReleaseSparesTheLease(boolean hasId) {
        Bng first = bng("bng-1", hasId);
        Bng second = bng("bng-2", hasId);
        first.dial();
        CompletableFuture<Void> earlier = first.keep();
        Allocation moved = second.dial();
        CompletableFuture<Void> newer = second.keep();

        assertThat(earlier).succeedsWithin(TIMEOUT);
        first.awaitCached("bng-2");
        first.release();
        assertThat(leases()).containsExactly(moved);
        assertThat(newer).isNotDone();

        second.release();
        assertThat(leases()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void releaseWithoutASession_sparesAnotherBngsLease(boolean hasId) {
        Allocation lease = bng("bng-1", hasId).dial();
        Bng other = bng("bng-2", hasId);
        other.awaitCached("bng-1");

        assertThat(other.release()).isInstanceOf(Reply.Refused.class);
        assertThat(leases()).containsExactly(lease);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cutOffBng_queuesAnAllocateOfAnotherBngsLease(boolean hasId) {
        long granted = bng("bng-1", hasId).dial().getLastRenewed();
        // A node adds up to two seconds to a request's age, and the new session must be the later one even then.
        await("an older session", () -> Instant.now().getEpochSecond() > granted + 3);
        Bng second = bng("bng-2", hasId);
        second.awaitCached("bng-1");
        second.wire.cut();

        Reply queued = second.allocate();
        assertThat(queued).isInstanceOf(Reply.Queued.class);
        CompletableFuture<Void> lost = second.keep();
        second.wire.mend();

        assertThat(later(queued)).extracting(Allocation::getGatewayId).containsExactly("bng-2");
        assertThat(lost).isNotDone();
    }

    @Test
    void queuedAllocate_displacesNoNewerSession() {
        Bng first = bng("bng-1", true);
        first.wire.cut();
        await("the end of the watch", () -> !first.gateway.isCurrent());
        Reply.Queued queued = (Reply.Queued) first.allocate();
        CompletableFuture<Void> lost = first.keep();
        Allocation newer = bng("bng-2", true).dial();
        first.wire.mend();

        assertThat(queued.outcome()).succeedsWithin(TIMEOUT).isNotInstanceOf(Outcome.Success.class);
        assertThat(lost).succeedsWithin(TIMEOUT);
        assertThat(leases()).containsExactly(newer);
    }

    @Test
    void keepAfterAMove_doesNotTakeTheLeaseBack() {
        Bng first = bng("bng-1", true);
        first.dial();
        Allocation moved = bng("bng-2", true).dial();
        first.awaitCached("bng-2");

        assertThat(first.keep()).succeedsWithin(TIMEOUT);
        assertThat(leases()).containsExactly(moved);
    }

    @ParameterizedTest
    @EnumSource(names = {"ALLOC_TYPE_SESSION", "ALLOC_TYPE_PERMANENT"})
    void standby_takesTheLeaseOver_andOutlastsTheOtherBngsRestart(AllocType type) {
        Bng active = bng("bng-1", true);
        reply(active.gateway.allocate(
                request().setGatewayId("bng-1").setAllocType(type).build()));
        CompletableFuture<Void> handedOver = active.keep();
        Bng standby = bng("bng-2", true);
        standby.awaitCached("bng-1");
        CompletableFuture<Void> lost = standby.keep();

        assertThat(handedOver).succeedsWithin(TIMEOUT);
        releaseGateway("bng-1");

        assertThat(leases()).extracting(Allocation::getGatewayId).containsExactly("bng-2");
        assertThat(leases()).extracting(Allocation::getAllocType).containsExactly(type);
        assertThat(lost).isNotDone();
    }

    @Test
    void keptLease_isReclaimedAfterReleaseGateway_butNotAfterAnOperatorsRelease() {
        Bng bng = bng("bng-1", false);
        Allocation lease = bng.dial();
        CompletableFuture<Void> lost = bng.keep();

        releaseGateway("bng-1");
        await(
                "the reclaim",
                () -> lost.isDone()
                        || bng.gateway
                                .find(ann)
                                .filter(cached -> cached.allocation().getGeneration() > lease.getGeneration())
                                .isPresent());
        assertThat(lost).isNotDone();
        assertThat(leases()).extracting(Allocation::getIp).containsExactly(lease.getIp());

        direct.release(WiredGateway.release(ann)).join();
        assertThat(lost).succeedsWithin(TIMEOUT);
        assertThat(leases()).isEmpty();
    }

    @Test
    void lateRelease_sparesARedialAtTheSameBng() {
        Bng earlier = bng("bng-1", false);
        Bng redial = bng("bng-1", false); // One gateway would send the two requests in order.
        earlier.dial();
        Allocation lease = redial.dial();

        earlier.release();
        assertThat(leases()).containsExactly(lease);

        redial.release();
        assertThat(leases()).isEmpty();
    }

    @Test
    void staticCustomer_redialsRightAfterAHangUp() {
        String ip = direct.allocate(
                        request().setAllocType(AllocType.ALLOC_TYPE_PERMANENT).build())
                .join()
                .getIp();
        Bng bng = bng("bng-1", true);
        bng.dial();
        assertThat(bng.release()).isInstanceOf(Reply.Done.class);
        assertThat(leases()).extracting(Allocation::getIp).containsExactly(ip);

        assertThat(bng.dial().getIp()).isEqualTo(ip);
        assertThat(bng.gateway.find(ann)).isPresent();
        assertThat(bng.keep()).isNotDone();
    }

    private AllocateRequest.Builder request() {
        return AllocateRequest.newBuilder().setSubscriberId(ann.subscriber()).setPoolId(POOL);
    }

    private List<Allocation> leases() {
        return direct.lookupBySubscriber(ann.subscriber(), ReadAt.OWNER).join().getAllocationsList();
    }

    private static void releaseGateway(String id) {
        direct.bulk()
                .releaseGateway(
                        ReleaseGatewayRequest.newBuilder().setGatewayId(id).build())
                .join();
    }

    private Bng bng(String id, boolean hasId) {
        Bng bng = new Bng(id, hasId);
        bngs.add(bng);
        await("the first snapshot", bng.gateway::isCurrent);
        return bng;
    }

    /** A BNG that gives its id either to its gateway, or to each allocate. */
    private final class Bng {
        final Wire wire = new Wire(nodes.grpcPort(0));
        final NexusClient client = new NexusClient(ClientSettings.only(List.of(wire.address()), WiredGateway.TIMEOUT));
        final Gateway gateway;
        final String statedId;

        Bng(String id, boolean hasId) {
            GatewaySettings settings = GatewaySettings.of(List.of(POOL))
                    .withRetryEvery(Duration.ofMillis(50))
                    .withPatience(TIMEOUT);
            gateway = hasId ? new Gateway(client, settings, id) : new Gateway(client, settings);
            statedId = hasId ? "" : id;
        }

        Reply allocate() {
            return reply(gateway.allocate(request().setGatewayId(statedId).build()));
        }

        Allocation dial() {
            return ((Reply.Done) allocate()).allocations().get(0);
        }

        CompletableFuture<Void> keep() {
            return gateway.keep(ann, 0);
        }

        Reply release() {
            return reply(gateway.release(WiredGateway.release(ann)));
        }

        void awaitCached(String owner) {
            await(
                    "the lease at " + owner,
                    () -> gateway.find(ann)
                            .filter(cached -> cached.allocation().getGatewayId().equals(owner))
                            .isPresent());
        }

        void close() {
            gateway.close();
            client.close();
            wire.close();
        }
    }
}
