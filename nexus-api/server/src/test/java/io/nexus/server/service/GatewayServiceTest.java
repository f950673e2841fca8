package io.nexus.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.RenewRequest;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.ReleaseGateway;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class GatewayServiceTest {
    private static final int POOLS = 100;

    private final LocalCluster cluster = new LocalCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void releaseInAllPools_whereOneFails_reachesAllTheOthers() {
        cluster.router.featureLevel(FeatureLevel.LEVEL_5); // level 6 skips the pools in which the BNG has nothing
        for (int i = 0; i < POOLS; i++) {
            String cidr = "10.0." + i + ".0/24";
            cluster.pools
                    .create(
                            NewPools.of("p" + i, cidr, 0, "", List.of(), List.of(), "", 900, Map.of()),
                            "",
                            Idempotency.NONE,
                            LocalCluster.deadline())
                    .join();
        }
        int failing = cluster.directory.all().get(0).instance();
        cluster.router.fail(command -> command instanceof ReleaseGateway release && release.instance() == failing);
        cluster.router.drainSubmitted();

        assertThatThrownBy(() -> cluster.gateways
                        .release("bng-1", "", "", 0, LocalCluster.deadline())
                        .join())
                .hasMessageContaining("no leader");

        assertThat(cluster.router.drainSubmitted()).hasSize(POOLS).allMatch(ReleaseGateway.class::isInstance);
    }

    /** A relay renews all that a subscriber has under the id of one exchange. */
    @Test
    void renewalOfTwoHoldings_underOneRequestId_movesBoth() {
        cluster.pools
                .create(
                        NewPools.of("p", "10.0.0.0/24", 0, "", List.of(), List.of(), "", 900, Map.of()),
                        "",
                        Idempotency.NONE,
                        LocalCluster.deadline())
                .join();
        PoolEntry pool = cluster.directory.all().get(0);
        for (int iaid = 1; iaid <= 2; iaid++) {
            Identity owner = new Identity("jane", new byte[] {7}, iaid);
            Attachment first = new Attachment("bng-1", "");
            Command session = new Command.Allocate(pool.instance(), owner, new byte[0], null, null, 900, first);
            cluster.router
                    .submit(pool.segment(), iaid, session, LocalCluster.deadlineNanos())
                    .join();
        }
        for (int iaid = 1; iaid <= 2; iaid++) {
            RenewRequest renew = AllocationRequests.renew("jane", "p")
                    .setDuid("07")
                    .setIaid(iaid)
                    .setRequestId("exchange-1")
                    .setGatewayId("bng-2")
                    .build();
            cluster.allocations.renew(renew, LocalCluster.deadline()).join();
        }
        assertThat(cluster.gateways
                        .release("bng-1", "", "", 0, LocalCluster.deadline())
                        .join()
                        .total())
                .isZero();
    }
}
