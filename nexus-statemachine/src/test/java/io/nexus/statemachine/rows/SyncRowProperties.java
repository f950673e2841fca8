package io.nexus.statemachine.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.crdt.Rounds;
import io.nexus.statemachine.codec.MalformedBytes;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.codec.RandomModel;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Seeded;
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
            SyncRow row = new SyncRow(
                    new SyncRow.Key("bng-" + random.nextInt(), random.nextLong()),
                    new SyncRow.Caller(random.nextLong(), number(random), number(random), random.nextInt(6)),
                    number(random),
                    table(random),
                    random.nextBoolean() ? null : table(random));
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
                        endings.subList(0, random.nextInt(3)));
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
                .isInstanceOf(MalformedBytes.class);
    }

    private static SyncRow.Table table(SplittableRandom random) {
        SyncRow.Phase[] phases = SyncRow.Phase.values();
        return new SyncRow.Table(
                random.nextLong(),
                new RandomModel(random).tableToken(),
                phases[random.nextInt(phases.length)],
                random.nextInt(SyncCommand.PAGES_MAX + 1),
                number(random),
                new SyncRow.Differences(number(random), number(random), number(random)));
    }

    private static RoaringBitmap set(SplittableRandom random) {
        return RoaringBitmap.bitmapOf(random.ints(random.nextInt(20)).toArray());
    }

    private static long number(SplittableRandom random) {
        return random.nextLong() >>> random.nextInt(1, 64);
    }
}
