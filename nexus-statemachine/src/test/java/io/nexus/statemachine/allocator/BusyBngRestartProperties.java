package io.nexus.statemachine.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares each entry with a {@link RestartedReplica}, while two BNGs grow past the 64 leases from which their counts lag. */
final class BusyBngRestartProperties {
    static LongStream seeds() {
        long first = Long.getLong("seed", BaseSeed.get());
        return LongStream.range(first, first + 3);
    }

    /** Only a restarted replica would count such a BNG again. */
    @Test
    void recoveryHoldThatReplacesAClaim_updatesTheRowOfItsBng() {
        TestSegment segment = new TestSegment().with(1, TestSegment.spec("10.0.0.0/30", 32, 60));
        Command allocate = new Command.Allocate(
                1, Identity.of("ann"), TestSegment.NO_MAC, null, null, 0, new Attachment("bng", ""));
        segment.accepted(new ClaimCommand.Call(allocate, false, null, ClaimCommand.Caller.PLAIN));
        long unit = segment.engine.pool(1).allocatedUnits().first();
        AllocationRow lease = (AllocationRow) UnitRow.decode(segment.rows.get(RowKeys.allocation(1, unit)));
        segment.pass(62);
        assertThat(segment.expireDue()).hasSize(1);
        byte[] key = BngRow.key(1, Bng.ofApi("bng"));
        assertThat(segment.rows.get(key)).isNotNull();

        segment.rows.commit(
                segment.engine.hold(List.of(LeaseHold.of(1, unit, lease, segment.clock)), 1, ++segment.seq));
        assertThat(segment.rows.get(key)).isNull();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void restartedReplica_writesTheSameRows(long seed) {
        Random random = new Random(seed);
        TestSegment segment = new TestSegment().with(1, TestSegment.spec("10.0.0.0/23", 32, 3_600));
        segment.comparesRestarts = true;
        for (int step = 0; step < 600; step++) {
            segment.clock += random.nextInt(3_000);
            Identity holder = Identity.of("s" + random.nextInt(400));
            Attachment at = new Attachment("bng-" + random.nextInt(2), "");
            Command command = switch (random.nextInt(6)) {
                case 0 -> new Command.Renew(1, holder, 1_800L << random.nextInt(3), 0, at);
                case 1 -> new Command.Release(1, holder, null, 0, random.nextBoolean() ? at.gateway() : "");
                default -> new Command.Allocate(1, holder, TestSegment.NO_MAC, null, null, 0, at);
            };
            segment.apply(new ClaimCommand.Call(command, false, null, ClaimCommand.Caller.PLAIN));
        }
        assertThat(segment.engine.pool(1).allocated()).isGreaterThan(2 * 64);
        for (int step = 0; step < 30; step++) {
            segment.pass(80);
            segment.apply(new Command.Tick());
            segment.pass(80);
            segment.expireDue();
        }
    }
}
