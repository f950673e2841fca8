package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.ClaimSegment.SILENCE;
import static io.nexus.statemachine.allocator.ClaimSegment.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the changes that concern all claims of one BNG: its first call, a complete table, and a long silence. */
final class ClaimSweeperTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final TestSegment segment = pool.segment;
    private final TestBng bng = pool.bng("bng-1");

    /** The first batch stops inside the large pool, at a unit number that is higher than any in the later pool. */
    @Test
    void firstCall_ofABngWithMoreLeasesThanOneBatchChanges_alsoKeepsTheLeaseOfALaterPool() {
        segment.with(2, ClaimSegment.spec("10.2.0.0/20", TTL, HoldPolicy.SOFT, 0));
        segment.with(3, ClaimSegment.spec("10.3.0.0/30", TTL, HoldPolicy.SOFT, 0));
        segment.applyAll(
                IntStream.range(0, 2_100).mapToObj(i -> allocate(2, "s" + i)).toArray(Command[]::new));
        Allocation ann = segment.allocation(allocate(3, "ann"));

        assertThat(bng.call().hasBacklog()).isTrue();
        assertThat(bng.call().hasBacklog()).isFalse();
        segment.pass(TTL + 1);

        assertThat(segment.engine.due(segment.clock, 100)).noneMatch(Command.Expire.class::isInstance);
        assertThat(pool.row(ann))
                .isInstanceOfSatisfying(
                        AllocationRow.class,
                        row -> assertThat(row.isSynchronized()).isTrue());
    }

    /** The BNG could not call while the cluster was down, so its silence says nothing about its sessions. */
    @Test
    void outageBeyondTheSilenceLimit_givesNoAddressOfTheBngToANewcomer() {
        bng.list();
        Allocation ann = bng.allocate("ann");

        segment.pass(2 * SILENCE);
        segment.restart();

        assertThat(pool.fill()).hasSize(3).doesNotContain(ann.prefix());
        pool.run(59);
        assertThat(pool.isLeased(ann)).isTrue();
    }

    @Test
    void silenceBeyondTheGracePeriodOfAnOutage_makesTheAddressSuspect() {
        bng.list();
        Allocation ann = bng.allocate("ann");
        segment.pass(2 * SILENCE);
        segment.apply(new Command.Tick());

        pool.run(60);

        assertThat(pool.isSuspect(ann)).isTrue();
    }

    private Command allocate(int instance, String subscriber) {
        return new ClaimCommand.Call(
                new Command.Allocate(
                        instance, Identity.of(subscriber), TestSegment.NO_MAC, null, null, 0, bng.attachment()),
                ClaimCommand.Caller.of(0, false, FeatureLevel.HIGHEST));
    }
}
