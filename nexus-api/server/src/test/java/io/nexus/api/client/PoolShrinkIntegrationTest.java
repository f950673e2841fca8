package io.nexus.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.Shrinking;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pool that shrinks by itself on three real nodes, of which one stops in between. */
final class PoolShrinkIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    private static CreatePoolRequest create(String id, String cidr) {
        return CreatePoolRequest.newBuilder()
                .setSpec(PoolSpec.newBuilder().setId(id).setCidr(cidr))
                .build();
    }

    private static void awaitHomes(BlockingNexus nexus, String what, Predicate<Pool> isSo) {
        Awaitility.await(what)
                .atMost(TIMEOUT)
                .until(() -> isSo.test(nexus.getPool("homes").value()));
    }

    @Test
    void pool_isAsSmallAsItShallBe_onceItsLastSubscriberOutsideIsGone() {
        try (LocalNodes nodes = new LocalNodes(3, dir);
                NexusClient client = new NexusClient(ClientSettings.of(nodes.grpcAddresses(), TIMEOUT))) {
            BlockingNexus nexus = client.blocking();
            nexus.createPool(create("homes", "10.7.0.0/24")).value();
            AllocateRequest lease = AllocateRequest.newBuilder()
                    .setPoolId("homes")
                    .setSubscriberId("ann")
                    .setIp("10.7.0.9")
                    .setTtlSeconds(3_600)
                    .build();
            long ends = nexus.allocate(lease).value().getAllocation().getExpiresAt();
            UpdatePoolRequest narrower = UpdatePoolRequest.newBuilder()
                    .setSpec(PoolSpec.newBuilder().setId("homes").setCidr("10.7.0.128/25"))
                    .addFields("cidr")
                    .build();
            assertThat(nexus.updatePool(narrower).value().getState()).isEqualTo("SHRINKING");
            awaitHomes(nexus, "it is known until when somebody is there", pool -> {
                Shrinking shrinking = pool.getShrinking();
                return shrinking.getAllocated() == 1 && shrinking.getLastEndsAt() == ends;
            });
            assertThat(nexus.createPool(create("other", "10.7.0.0/25"))).isInstanceOf(Outcome.Rejected.class);

            nodes.stop(0);
            nexus.release(ReleaseRequest.newBuilder()
                            .setPoolId("homes")
                            .setSubscriberId("ann")
                            .build())
                    .value();
            awaitHomes(nexus, "it has shrunk", pool -> pool.getSpec().getCidr().equals("10.7.0.128/25"));
            Awaitility.await("the rest is free")
                    .atMost(TIMEOUT)
                    .until(() -> nexus.createPool(create("other", "10.7.0.0/25")) instanceof Outcome.Success);
            assertThat(nodes.fatalities()).isEmpty();
        }
    }
}
