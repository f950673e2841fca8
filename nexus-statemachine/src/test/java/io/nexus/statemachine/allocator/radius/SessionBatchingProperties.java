package io.nexus.statemachine.allocator.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import io.nexus.crdt.Rounds;
import io.nexus.statemachine.allocator.RandomSessionCommands;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.index.RecentCommands;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies seeded RADIUS commands of feature level 3 to two segments at the same times. One gets several commands in a
 * batch, which is one Raft log entry, and the other gets each alone. Their outcomes, leases and holds must agree.
 */
final class SessionBatchingProperties {
    private static final int BATCHES = 60;

    /** Matches the sequence number of a batch, and the identity hash that a record prints for a byte array. */
    private static final Pattern INCIDENTAL = Pattern.compile("seq=\\d+|\\[B@\\w+");

    private final TestSegment batched = newSegment();
    private final TestSegment single = newSegment();

    /** In seeds 3 and 17, a deadline depends on a BNG row that an earlier command of the batch has changed. */
    static LongStream seeds() {
        return LongStream.concat(
                LongStream.of(3, 17), LongStream.range(BaseSeed.get(), BaseSeed.get() + Rounds.scaled(8)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void batching_changesNoOutcomeOrLease(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RandomSessionCommands commands = new RandomSessionCommands(random);
        for (int number = 0; number < BATCHES; number++) {
            if (number == BATCHES / 3) {
                // A loss has its own batch, because LostWrites distrusts every row that this batch writes.
                applyToBoth(new LearningCommand.Begin(1, 7, 600_000, 0, 0));
            } else if (number == BATCHES / 2) {
                applyToBoth(new LearningCommand.End(1, false));
            }
            evictOldStops();
            compareBatch(commands, random);
            int seconds = random.nextInt(30) == 0 ? 400 : random.nextInt(30);
            batched.pass(seconds);
            single.pass(seconds);
        }
    }

    private void compareBatch(RandomSessionCommands commands, SplittableRandom random) {
        List<Command> batch = new ArrayList<>(single.engine.due(single.clock, 10));
        List<Outcome> expected = new ArrayList<>();
        batch.forEach(command -> expected.addAll(apply(single, List.of(command))));
        for (int count = random.nextInt(2, 10); count > 0; count--) {
            Command command = commands.atLevel(
                    FeatureLevel.LEVEL_3, commands.next(1 + random.nextInt(2), single.clock), single.clock);
            Outcome outcome = apply(single, List.of(command)).get(0);
            if (command instanceof SessionCommand.Login login && outcome instanceof Outcome.Accepted accepted) {
                commands.accepted(login, accepted.allocations().get(0));
            }
            batch.add(command);
            expected.add(outcome);
        }
        assertThat(describe(apply(batched, batch))).containsExactlyElementsOf(describe(expected));
        assertThat(units(batched)).containsExactlyElementsOf(units(single));
    }

    /**
     * A segment remembers a Stop for at least the deduplication window, and evicts it at the end of a later batch that
     * writes. A rejected release is such a write, so both segments start the next batch with the same Stops.
     */
    private void evictOldStops() {
        while (hasRowToEvict(batched) || hasRowToEvict(single)) {
            applyToBoth(TestSegment.release(2, "nobody"));
        }
    }

    private static boolean hasRowToEvict(TestSegment segment) {
        List<Long> ages = new ArrayList<>();
        segment.rows.scan(
                RowKeys.allOf(RowKeys.RECENT),
                (key, value) -> ages.add(segment.clock - RecentRow.decode(value).clockMillis()));
        return ages.stream().anyMatch(age -> age >= RecentCommands.RETENTION_MILLIS);
    }

    private void applyToBoth(Command command) {
        apply(batched, List.of(command));
        apply(single, List.of(command));
    }

    private static TestSegment newSegment() {
        TestSegment segment = new TestSegment().with(1, "10.0.0.0/27", 32).with(2, "10.0.1.0/29", 32);
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.LEVEL_3, false)));
        return segment;
    }

    private static List<Outcome> apply(TestSegment segment, List<Command> commands) {
        return segment.applyUnchecked(commands.stream()
                        .map(command -> new Envelope(segment.newId(), command))
                        .toList())
                .outcomes();
    }

    private static List<String> units(TestSegment segment) {
        List<String> rows = new ArrayList<>();
        segment.rows.scan(
                RowKeys.allOf(RowKeys.ALLOCATION),
                (key, value) ->
                        rows.add(RowKeys.instance(key) + "/" + RowKeys.unit(key) + " " + UnitRow.decode(value)));
        return describe(rows);
    }

    private static List<String> describe(List<?> values) {
        return values.stream()
                .map(value -> INCIDENTAL.matcher(value.toString()).replaceAll(""))
                .toList();
    }
}
