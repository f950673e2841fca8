package io.nexus.jmh;

import io.nexus.crdt.Position;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AddressChoice;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.storage.RocksNodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.SegmentStore;
import io.nexus.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Writing a step of 64 allocations, and reading one by its address and by its subscriber among many. How many, and the
 * memory of the store's cache: {@code -Djmh.args="Store -p allocations=1000000 -p cacheMiB=512"}.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class StoreBench {
    private static final int ROWS = 64;
    private static final long START_MILLIS = 1_790_000_000_000L;

    @Param("200000")
    public int allocations;

    @Param("64")
    public int cacheMiB;

    private @Nullable Path dir;
    private @Nullable RocksNodeStore store;
    private @Nullable SegmentStore segment;
    private Position position = Position.start(1, 1, 7);

    @Setup(Level.Trial)
    public void open() throws IOException {
        dir = Files.createTempDirectory("nexus-jmh");
        StoreOptions standard = StoreOptions.DEFAULT;
        StoreOptions options = new StoreOptions(
                (long) cacheMiB << 20, standard.memtableBytes(), standard.backgroundJobs(), null, true);
        store = RocksNodeStore.open(dir.resolve("store"), new NexusIndexRule(), options);
        segment = store.segment(1);
        for (int i = 0; i < allocations / ROWS; i++) {
            commitStep();
        }
        store.flush();
    }

    @TearDown(Level.Trial)
    public void close() throws IOException {
        store.close();
        try (Stream<Path> tree = Files.walk(dir)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static String name(long unit) {
        return "subscriber-" + unit;
    }

    private Position commitStep() {
        long seq = position.seq() + 1;
        List<RowUpdate> updates = new ArrayList<>(ROWS);
        for (int i = 0; i < ROWS; i++) {
            long unit = (position.seq() * ROWS + i) & 0xffff_ffffL;
            byte[] row = new AllocationRow(
                            AllocType.PERMANENT,
                            1,
                            1,
                            seq,
                            unit,
                            Identity.of(name(unit)),
                            new byte[0],
                            START_MILLIS,
                            START_MILLIS,
                            0,
                            Stage.ACTIVE,
                            new Attachment("bng-" + unit % 8, "line-" + unit),
                            START_MILLIS,
                            0,
                            LeaseUsage.NONE,
                            AddressChoice.UNRECORDED)
                    .encode();
            updates.add(new RowUpdate(RowKeys.allocation(1, unit), null, row));
        }
        Position after = new Position(1, 1, 7, seq, 1, seq, START_MILLIS, position.digest(), position.live());
        position = segment.commit(after, updates);
        return position;
    }

    @Benchmark
    public Position writeStepOf64() {
        return commitStep();
    }

    @Benchmark
    public byte @Nullable [] readByAddress() {
        long unit = ThreadLocalRandom.current().nextInt(allocations / ROWS * ROWS);
        return segment.get(RowKeys.allocation(1, unit));
    }

    @Benchmark
    public void readBySubscriber(Blackhole hole) {
        segment.holdings(anyHash(), (key, value) -> hole.consume(value));
    }

    /** What a lookup costs as long as the release of a whole gateway is not finished. */
    @Benchmark
    public void readBySubscriberDuringARelease(Blackhole hole) {
        segment.holdings(anyHash(), (key, value) -> hole.consume(CutoffsRow.held(segment, key, value)));
    }

    private long anyHash() {
        return SubscriberHash.of(name(ThreadLocalRandom.current().nextInt(allocations / ROWS * ROWS)));
    }
}
