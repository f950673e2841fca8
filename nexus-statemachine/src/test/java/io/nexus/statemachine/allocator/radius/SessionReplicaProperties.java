package io.nexus.statemachine.allocator.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import io.nexus.crdt.Rounds;
import io.nexus.statemachine.allocator.RandomSessionCommands;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.index.BngIndex;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.IndexRule;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies seeded RADIUS commands of feature levels 1 to 3 to two replicas, of which one restarts often and the other
 * leads. Both must agree, whatever each has cached or set aside.
 */
final class SessionReplicaProperties {
    private static final int BATCHES = 400;

    static LongStream seeds() {
        return LongStream.range(BaseSeed.get(), BaseSeed.get() + Rounds.scaled(6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void replicasAgree_andEverythingEnds(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RandomSessionCommands commands = new RandomSessionCommands(random);
        TestSegment leader = new TestSegment().with(1, "10.0.0.0/25", 32).with(2, "10.0.1.0/29", 32);
        TestSegment follower = new TestSegment().with(1, "10.0.0.0/25", 32).with(2, "10.0.1.0/29", 32);
        for (int number = 0; number < BATCHES; number++) {
            int level = number < BATCHES / 3 ? FeatureLevel.LEVEL_2 : FeatureLevel.LEVEL_3;
            List<Command> batch = new ArrayList<>(leader.engine.due(leader.clock, 10));
            if (number < 2 * IndexRule.CROWDED_ROWS && seed % 2 == 0) {
                Identity line = new Identity("s0", new byte[0], 5_000 + number);
                batch.add(new Command.Allocate(
                        1, line, TestSegment.NO_MAC, null, null, 2_000 + 50L * number, Attachment.NONE));
            }
            for (int count = random.nextInt(4); count > 0; count--) {
                Command command = commands.next(1 + random.nextInt(2), leader.clock);
                batch.add(
                        number < 20 || random.nextInt(10) == 0
                                ? command
                                : commands.atLevel(level, command, leader.clock));
            }
            List<Outcome> outcomes = apply(batch, leader, follower);
            for (int i = 0; i < batch.size(); i++) {
                if (batch.get(i) instanceof SessionCommand.Login login
                        && outcomes.get(i) instanceof Outcome.Accepted accepted) {
                    commands.accepted(login, accepted.allocations().get(0));
                }
            }
            leader.pass(random.nextInt(30) == 0 ? 400 : random.nextInt(30));
            if (random.nextInt(5) == 0) {
                follower.restart();
            }
        }
        leader.audit();

        apply(List.of(new ExpiryCommand.SetLimits(new ExpiryLimits(0, 0))), leader, follower);
        for (int minute = 0; minute < 1_000 && allocated(leader) > 0; minute++) {
            leader.pass(60);
            apply(leader.engine.due(leader.clock, 1_000), leader, follower);
        }
        assertThat(allocated(leader)).isZero();
    }

    private static long allocated(TestSegment segment) {
        return segment.engine.pool(1).allocated() + segment.engine.pool(2).allocated();
    }

    /** The follower gets the batch through the codec, as it would from the log. */
    private static List<Outcome> apply(List<Command> commands, TestSegment leader, TestSegment follower) {
        List<Envelope> batch = commands.stream()
                .map(command -> new Envelope(leader.newId(), command))
                .toList();
        follower.clock = leader.clock;
        Applied first = leader.applyAll(batch);
        Applied second = follower.applyAll(BatchCodec.decode(ByteBuffer.wrap(BatchCodec.encode(new Batch(0, batch))))
                .commands());
        assertThat(describe(second)).isEqualTo(describe(first));
        assertBngRowsCountTheLeases(leader);
        return first.outcomes();
    }

    private static List<String> describe(Applied applied) {
        return Stream.concat(
                        applied.outcomes().stream().map(OutcomeCodec::encode),
                        applied.updates().stream()
                                .flatMap(update -> Stream.of(update.key(), update.before(), update.after())))
                .map(bytes -> bytes == null ? "" : HexFormat.of().formatHex(bytes))
                .toList();
    }

    private static void assertBngRowsCountTheLeases(TestSegment segment) {
        Map<String, Long> expected = new TreeMap<>();
        segment.rows.scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
            if (UnitRow.decode(value) instanceof AllocationRow lease
                    && segment.rows.get(RowKeys.expiryGuard()) != null) {
                lease.usage().sessions().stream()
                        .filter(BngIndex::isIndexed)
                        .map(AccountingSession::bng)
                        .distinct()
                        .forEach(bng -> expected.merge(RowKeys.instance(key) + " " + bng, 1L, Long::sum));
            }
        });
        Map<String, Long> stored = new TreeMap<>();
        segment.rows.scan(
                RowKeys.allOf(RowKeys.BNG),
                (key, value) -> stored.put(
                        RowKeys.instance(key) + " " + BngRow.decode(value).bng(),
                        BngRow.decode(value).leases()));
        assertThat(stored).isEqualTo(expected);
    }
}
