package io.nexus.statemachine.allocator.select;

import static io.nexus.statemachine.allocator.TestSegment.NO_MAC;
import static io.nexus.statemachine.allocator.TestSegment.prefix;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.BlockCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies seeded logins, moves, bindings, resizes and restores to two replicas, of which one restarts often. After each batch
 * it checks the rules of blocks against the rows alone. The replicas move to feature level 3 after a third of the batches.
 */
final class BlockProperties {
    private static final int BATCHES = 300;
    private static final List<String> GATEWAYS = List.of("a", "a", "b", "c", "");

    private final TestSegment leader = new TestSegment();
    private final TestSegment follower = new TestSegment();

    /** By block, the BNG that may announce it, and until when. */
    private final Map<Prefix, Map.Entry<String, Long>> announced = new TreeMap<>();

    private final List<RowChange> backup = new ArrayList<>();
    private int backupBlockLength;
    private boolean isLevel3;
    private SplittableRandom random;

    static LongStream seeds() {
        return LongStream.range(BaseSeed.get(), BaseSeed.get() + Long.getLong("nexus.seeds", 12));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void blocksKeepTheirRules_andThePoolServesEveryAddress(long seed) {
        random = new SplittableRandom(seed);
        PoolTerms terms = new PoolTerms(
                List.of(AllocPolicy.values()).get((int) seed % AllocPolicy.values().length),
                random.nextBoolean() ? HoldPolicy.SOFT : HoldPolicy.STRICT,
                random.nextInt(3) * 200L,
                random.nextInt(2) * 60L,
                0,
                60,
                0,
                0,
                false,
                Thresholds.NONE);
        PoolSpec spec = TestSegment.with(TestSegment.spec("10.0.0.64/26", 32, 0), terms);
        if (seed % 3 == 0) {
            spec = spec.withRange(
                    PoolRange.of(PoolRange.parse("10.0.0.70-10.0.0.121", 0).get(), prefix("10.0.0.0/24")));
        }
        apply(List.of(new Command.OpenPool(TestSegment.entry(withBlockLength(spec, 29), 1))));

        for (int number = 0; number < BATCHES; number++) {
            if (number == BATCHES / 3) {
                apply(List.of(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.LEVEL_3, false))));
                isLevel3 = true;
            }
            apply(leader.engine.due(leader.clock, 10));
            apply(random.nextInt(10) == 0 ? operatorCommands(number) : subscriberCommands());
            checkSelection("new" + number);
            leader.pass(random.nextInt(40) == 0 ? 3_000 : random.nextInt(30));
            if (random.nextInt(5) == 0) {
                follower.restart();
            }
        }
        checkReplicasAgreeAfterLostWrites();
        leader.audit();
        checkEveryAddressIsServed();
    }

    /** A pool with lost writes orders its holds by their count per BNG, which a restart has to reproduce. */
    private void checkReplicasAgreeAfterLostWrites() {
        apply(List.of(new LearningCommand.Begin(1, 1, 0, 0, 0)));
        for (int number = 0; number < 20; number++) {
            leader.pass(10);
            follower.restart();
            apply(subscriberCommands());
        }
        apply(List.of(new LearningCommand.End(1, true)));
    }

    private static PoolSpec withBlockLength(PoolSpec spec, int length) {
        return spec.withOptions(spec.options().withBlockLength(length));
    }

    private PoolState pool() {
        return leader.engine.pool(1);
    }

    private BlockLayout layout() {
        return BlockLayout.of(pool().entry().spec());
    }

    private Prefix anyAddress() {
        return pool().plan().prefix(random.nextLong(pool().plan().unitCount()));
    }

    private String anyGateway() {
        return GATEWAYS.get(random.nextInt(GATEWAYS.size()));
    }

    private List<Command> subscriberCommands() {
        return Stream.generate(this::subscriberCommand)
                .limit(1 + random.nextInt(4))
                .toList();
    }

    private Command subscriberCommand() {
        Identity holder = Identity.of("s" + random.nextInt(70));
        Attachment at = new Attachment(anyGateway(), "");
        long ttl = 300L + random.nextInt(3_000);
        return switch (random.nextInt(40)) {
            case 0 -> new Command.ReleaseGateway(1, "b", 0, Command.ReleaseGateway.UNDIVIDED);
            case 1 -> new Command.Reserve(1, anyAddress(), Claimant.subscriber(holder.subscriber()));
            case 2 -> new Command.Unreserve(1, anyAddress());
            case 3, 4 -> new Command.Allocate(1, holder, NO_MAC, anyAddress(), null, ttl, at);
            case 5, 6, 7 -> new Command.Offer(1, holder, NO_MAC, null, 60, at);
            case 8, 9, 10, 11 -> new Command.Renew(1, holder, ttl, 0, at);
            case 12, 13, 14, 15, 16, 17, 18, 19, 20, 21 -> new Command.Release(1, holder, null, 0, "");
            default -> new Command.Allocate(1, holder, NO_MAC, null, null, ttl, at);
        };
    }

    private List<Command> operatorCommands(int number) {
        PoolSpec spec = pool().entry().spec();
        Prefix address = anyAddress();
        Prefix block = Prefix.masked(
                address.family(), address.hi(), address.lo(), spec.options().blockLength());
        boolean mayResize = spec.range() == null && spec.extent().shrinksTo() == null;
        return switch (random.nextInt(12)) {
            case 0 -> revise(withBlockLength(spec, List.of(0, 28, 29, 30).get(random.nextInt(4))));
            case 1 -> mayResize ? revise(grown(spec)) : List.of();
            case 2 -> mayResize ? revise(spec.shrinkingTo(prefix("10.0.0.64/27"))) : List.of();
            case 3 -> List.of(new ShrinkPool(1, pool().entry().revision()));
            case 4 -> backUpOrRestore(number);
            case 5, 6 -> List.of(new BlockCommand.ReleaseBlocks(1, null, anyGateway()));
            case 7, 8 -> List.of(new BlockCommand.ReleaseBlocks(1, block, ""));
            default -> List.of(new BlockCommand.BindBlock(1, block, anyGateway(), false));
        };
    }

    private static PoolSpec grown(PoolSpec spec) {
        return TestSegment.with(TestSegment.spec("10.0.0.0/25", 32, 0), spec.terms())
                .withOptions(spec.options());
    }

    private List<Command> revise(PoolSpec spec) {
        PoolEntry entry = pool().entry();
        return spec.staying().equals(spec.cidr()) && spec.extent().shrinksTo() != null
                ? List.of()
                : List.of(new Command.OpenPool(entry.changed(spec.after(entry.spec()))));
    }

    private List<Command> backUpOrRestore(int number) {
        int blockLength = pool().entry().spec().options().blockLength();
        if (backup.isEmpty()) {
            backupBlockLength = blockLength;
            leader.rows.scan(
                    RowKeys.blocksOf(1), (key, value) -> backup.add(new RowChange(key.clone(), value.clone())));
            return List.of();
        }
        List<RowChange> rows = blockLength == backupBlockLength ? backup : List.of();
        return List.of(
                new RestoreCommand.BeginRestore(pool().entry(), false, number, 0, 0, 0, 0),
                new RestoreCommand.RestoreRows(1, number, 0, rows.size(), rows, Restoration.Stage.COMPLETE));
    }

    /** The follower gets the batch through the codec, as it would from the log. */
    private List<Outcome> apply(List<Command> commands) {
        List<Envelope> batch = commands.stream()
                .map(command -> new Envelope(leader.newId(), command))
                .toList();
        Map<Long, String> leases = leases();
        follower.clock = leader.clock;
        Applied first = leader.applyAll(batch);
        Applied second = follower.applyAll(BatchCodec.decode(ByteBuffer.wrap(BatchCodec.encode(new Batch(0, batch))))
                .commands());
        assertThat(describe(second)).isEqualTo(describe(first));
        if (commands.stream().allMatch(BlockCommand.class::isInstance)) {
            assertThat(leases()).as("leases after a block command").isEqualTo(leases);
        }
        checkRows();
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

    /** Returns the gateway id of each lease by unit. */
    private Map<Long, String> leases() {
        Map<Long, String> leases = new TreeMap<>();
        leader.rows.scan(RowKeys.allocationsOf(1), (key, value) -> {
            if (UnitRow.decode(value) instanceof AllocationRow lease) {
                leases.put(RowKeys.unit(key), lease.attachment().gateway());
            }
        });
        return leases;
    }

    private Map<Long, BlockRow> blocks() {
        Map<Long, BlockRow> blocks = new TreeMap<>();
        leader.rows.scan(RowKeys.blocksOf(1), (key, value) -> blocks.put(RowKeys.unit(key), BlockRow.decode(value)));
        return blocks;
    }

    private void checkRows() {
        BlockLayout layout = layout();
        BlockSummaryRow summary = BlockSummaryRow.of(leader.rows, 1);
        Map<Long, String> leases = leases();
        Map<Long, BlockRow> blocks = blocks();
        blocks.values().removeIf(row -> !row.isBound());
        long outside = leases.size();
        for (Map.Entry<Long, BlockRow> block : blocks.entrySet()) {
            Prefix prefix = layout.prefix(block.getKey());
            BlockRow row = block.getValue();
            assertThat(pool().entry().spec().contains(prefix))
                    .as("%s is inside", prefix)
                    .isTrue();
            List<String> inside = leases.entrySet().stream()
                    .filter(lease -> prefix.contains(pool().plan().prefix(lease.getKey())))
                    .map(Map.Entry::getValue)
                    .toList();
            long own = inside.stream().filter(row.gateway()::equals).count();
            assertThat(row).isEqualTo(new BlockRow(row.gateway(), 0, own, inside.size() - own));
            outside -= own;
            if (leader.clock >= summary.pausedUntilMillis()) {
                announce(prefix, row.gateway());
            }
        }
        assertThat(summary.boundBlocks()).isEqualTo(blocks.size());
        assertThat(summary.outsideLeases()).isEqualTo(layout == null ? 0 : outside);
    }

    /** A BNG may announce a block for an hour after it was last published. */
    private void announce(Prefix prefix, String gateway) {
        announced.forEach((other, by) -> assertThat(
                        other.overlaps(prefix) && !by.getKey().equals(gateway) && leader.clock < by.getValue())
                .as("%s announces %s while %s announces %s", gateway, prefix, by.getKey(), other)
                .isFalse());
        announced.put(prefix, Map.entry(gateway, leader.clock + BlockLayout.REST_MILLIS));
    }

    /** Finds the block for a new subscriber by reading every row, and compares the allocator's choice with it. */
    private void checkSelection(String subscriber) {
        BlockLayout layout = layout();
        if (layout == null) {
            return;
        }
        Map<Long, BlockRow> rows = blocks();
        List<Long> withRoom = IntStream.range(0, layout.count())
                .mapToObj(layout::blockAt)
                .filter(block -> free(block, layout) > 0)
                .toList();
        boolean isPaused = leader.clock < BlockSummaryRow.of(leader.rows, 1).pausedUntilMillis();
        Long expected = withRoom.stream()
                .filter(block ->
                        rows.containsKey(block) && rows.get(block).gateway().equals("c"))
                .findFirst()
                .or(() -> withRoom.stream()
                        .filter(block -> !isPaused && layout.stays(block))
                        .filter(block ->
                                !rows.containsKey(block) || !rows.get(block).isInUse(leader.clock))
                        .min(Comparator.comparingLong((Long block) -> -free(block, layout))
                                .thenComparing(block -> block)))
                .or(() -> oldestHold(block ->
                        rows.containsKey(block) && rows.get(block).gateway().equals("c")))
                .or(() -> oldestHold(block -> true)
                        .filter(block -> !isPaused && layout.stays(block))
                        .filter(block ->
                                !rows.containsKey(block) || !rows.get(block).isInUse(leader.clock)))
                .orElse(null);
        Outcome outcome = apply(List.of(new Command.Allocate(
                        1, Identity.of(subscriber), NO_MAC, null, null, 30, new Attachment("c", ""))))
                .get(0);
        if (expected != null) {
            Allocation allocation = ((Outcome.Accepted) outcome).allocations().get(0);
            assertThat(layout.blockOf(allocation.unit())).isEqualTo(expected);
            assertThat(blocks().get(expected).gateway()).isEqualTo("c");
        } else {
            assertThat(blocks().keySet()).isEqualTo(rows.keySet());
        }
    }

    /** From level 3 on, returns the wanted block with the oldest soft hold whose quarantine has ended. */
    private Optional<Long> oldestHold(LongPredicate isWanted) {
        BlockLayout layout = layout();
        Map<Long, Long> blockByTime = new TreeMap<>();
        leader.rows.scan(RowKeys.allocationsOf(1), (key, value) -> {
            long unit = RowKeys.unit(key);
            if (isLevel3
                    && UnitRow.decode(value) instanceof FormerRow hold
                    && (hold.kind() == FormerRow.Kind.YIELDING || hold.kind() == FormerRow.Kind.RESTING)
                    && hold.suspicion() == null
                    && hold.restedAtMillis() <= leader.clock
                    && !pool().plan().isOffLimits(unit)
                    && isWanted.test(layout.blockOf(unit))) {
                blockByTime.putIfAbsent(hold.restedAtMillis(), layout.blockOf(unit));
            }
        });
        return blockByTime.values().stream().findFirst();
    }

    private long free(long block, BlockLayout layout) {
        AddressPlan plan = pool().plan();
        return LongStream.range(block, block + layout.size())
                .filter(unit -> !plan.isWithheld(unit)
                        && leader.rows.get(RowKeys.allocation(1, unit)) == null
                        && leader.rows.get(RowKeys.reservation(1, unit)) == null)
                .count();
    }

    private void checkEveryAddressIsServed() {
        for (long unit : pool().reservations().units()) {
            apply(List.of(new Command.Unreserve(1, pool().plan().prefix(unit))));
        }
        apply(List.of(new ExpiryCommand.SetLimits(new ExpiryLimits(0, 0).at(FeatureLevel.LEVEL_3, false))));
        for (int hour = 0; hour < 30; hour++) {
            leader.pass(3_600);
            apply(leader.engine.due(leader.clock, 1_000));
        }
        assertThat(pool().allocated()).isZero();
        List<Outcome> outcomes = apply(LongStream.rangeClosed(0, pool().plan().allocatable())
                .<Command>mapToObj(i -> new Command.Allocate(
                        1, Identity.of("last" + i), NO_MAC, null, null, 0, new Attachment(anyGateway(), "")))
                .toList());
        assertThat(outcomes.stream().filter(Outcome.Accepted.class::isInstance).count())
                .isEqualTo(pool().plan().allocatable());
    }
}
