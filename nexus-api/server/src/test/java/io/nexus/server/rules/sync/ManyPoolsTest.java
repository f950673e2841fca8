package io.nexus.server.rules.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.rules.claims.ClaimFixture;
import io.nexus.server.service.allocation.BngReleaseService;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that the commands of a BNG do not grow with the pools that it does not use. */
final class ManyPoolsTest {
    private final ClaimFixture node = new ClaimFixture();

    @BeforeEach
    void createPools() {
        node.create(ClaimFixture.Layout.POOL);
        for (int number = 1; number <= 40; number++) {
            node.http.pool("other" + number, "10.1." + number + ".0/24");
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void syncCall_namesAllPoolsInOneRange() {
        new SyncCaller(node.cluster, "bng-1", "first").call();

        assertThat(submitted(SyncCommand.Call.class))
                .hasSize(LocalCluster.SEGMENTS)
                .allSatisfy(call -> assertThat(call.pools().ranges()).hasSize(1));
    }

    @Test
    void release_visitsOnlyThePoolsThatTheBngUses() {
        node.first.allocate("ann");

        assertThat(release().total()).isOne();

        assertThat(submitted(Command.ReleaseGateway.class))
                .extracting(Command.ReleaseGateway::instance)
                .containsExactly(node.entry().instance());
    }

    @Test
    void retriedRelease_sparesALaterLeaseInAPoolThatItHadSkipped() {
        assertThat(release().total()).isZero();
        var ann = node.first.allocate("ann");

        assertThat(release().total()).isZero();

        assertThat(node.row(ann)).isInstanceOf(AllocationRow.class);
    }

    private BngReleaseService.Released release() {
        return node.cluster
                .gateways
                .release("bng-1", "", "same-id", 0, LocalCluster.deadline())
                .join();
    }

    private <T> List<T> submitted(Class<T> type) {
        return node.cluster.router.drainSubmitted().stream()
                .map(DedupCommand::unwrap)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }
}
