package io.nexus.statemachine.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.crdt.Rounds;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.codec.RandomModel;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Seeded;
import io.nexus.statemachine.model.UnitRange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** Encodes and decodes the rows and the outcome of a BNG that synchronizes. */
final class SyncRowProperties {
    @Test
    void syncRow_survives() {
        Seeded.forAll(Rounds.scaled(300), random -> {
            boolean isLevel5 = random.nextBoolean();
            SyncRow row = new SyncRow(
                    new SyncRow.Key("bng-" + random.nextInt(), random.nextLong()),
                    new SyncRow.Caller(random.nextLong(), number(random), number(random), random.nextInt(6)),
                    number(random),
                    table(random, isLevel5),
                    random.nextBoolean() ? null : table(random, isLevel5),
                    isLevel5 ? checks(random) : TableChecks.NONE);
            assertDecodes(row, row.encode(), SyncRow::decode, random);
        });
    }

    @Test
    void pageRow_survives() {
        Seeded.forAll(Rounds.scaled(300), random -> {
            TablePageRow row = new TablePageRow(random.nextInt(), set(random), new TreeMap<>());
            random.ints(random.nextInt(4), 1, Integer.MAX_VALUE)
                    .forEach(pool -> row.units().put(pool, set(random)));
            assertDecodes(row, row.encode(), TablePageRow::decode, random);
        });
    }

    @Test
    void awaitedTablesRow_survives() {
        Seeded.forAll(Rounds.scaled(100), random -> {
            long first = random.nextLong(1L << 31);
            List<UnitRange> units = List.of(new UnitRange(first, first + random.nextLong(1L << 31)));
            AwaitedTablesRow row = new AwaitedTablesRow(
                    units,
                    List.of(new AwaitedTablesRow.Awaited(
                            new SyncRow.Key("bng-1", random.nextLong()), number(random), units)));
            assertDecodes(row, row.encode(), AwaitedTablesRow::decode, random);
        });
    }

    @Test
    void outcome_survives() {
        Seeded.forAll(Rounds.scaled(300), random -> {
            RandomModel model = new RandomModel(random);
            List<SyncCommand.Ending> endings = Stream.of(SyncCommand.Why.values())
                    .map(why -> new SyncCommand.Ending(random.nextInt(999), model.prefix(), model.identity(), why))
                    .toList();
            for (SyncCommand.PageResult page : SyncCommand.PageResult.values()) {
                Outcome outcome = new Outcome.Synchronized(
                        model.tableToken(),
                        random.nextBoolean(),
                        random.nextBoolean(),
                        page,
                        endings,
                        List.of(model.prefix()),
                        endings.subList(0, random.nextInt(3)),
                        random.nextBoolean()
                                ? null
                                : new SyncCommand.Details(
                                        random.nextBoolean(),
                                        random.nextInt(999),
                                        random.nextInt(999),
                                        List.of(1, 7),
                                        List.of(2)));
                assertDecodes(
                        outcome,
                        OutcomeCodec.encode(outcome),
                        bytes -> OutcomeCodec.decode(ByteBuffer.wrap(bytes)),
                        random);
            }
        });
    }

    private static <T> void assertDecodes(T value, byte[] bytes, Function<byte[], T> decoder, SplittableRandom random) {
        assertThat(decoder.apply(bytes)).isEqualTo(value);
        assertThatThrownBy(() -> decoder.apply(Arrays.copyOf(bytes, random.nextInt(bytes.length))))
                .isInstanceOf(MalformedBytesException.class);
    }

    private static TableChecks checks(SplittableRandom random) {
        return new TableChecks(
                set(random),
                number(random),
                new TableChecks.Position(random.nextInt(9), number(random)),
                random.nextBoolean() ? null : table(random, true),
                new TableChecks.Shrinkage(number(random), number(random)));
    }

    private static SyncRow.Table table(SplittableRandom random, boolean isLevel5) {
        SyncRow.Phase[] phases = SyncRow.Phase.values();
        return new SyncRow.Table(
                random.nextLong(),
                new RandomModel(random).tableToken(),
                phases[random.nextInt(phases.length)],
                random.nextInt(SyncCommand.PAGES_MAX + 1),
                number(random),
                new SyncRow.Differences(number(random), number(random), number(random)),
                isLevel5
                        ? new TableContent(
                                set(random),
                                random.nextLong(),
                                number(random),
                                number(random),
                                new RandomModel(random).unplacedSessions())
                        : TableContent.NONE);
    }

    private static RoaringBitmap set(SplittableRandom random) {
        return RoaringBitmap.bitmapOf(random.ints(random.nextInt(20)).toArray());
    }

    private static long number(SplittableRandom random) {
        return random.nextLong() >>> random.nextInt(1, 64);
    }
}
