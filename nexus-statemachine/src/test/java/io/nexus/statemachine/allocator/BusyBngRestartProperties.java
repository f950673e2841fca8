package io.nexus.statemachine.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares each entry with a {@link RestartedReplica}, while two BNGs grow past the 64 leases from which their counts lag. */
final class BusyBngRestartProperties {
    static LongStream seeds() {
        long first = Long.getLong("seed", BaseSeed.get());
        return LongStream.range(first, first + 3);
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
