package io.nexus.statemachine.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.statemachine.allocator.lease.BngReleaseHandler;
import io.nexus.statemachine.audit.SegmentAudit;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.MapRows;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** One segment with its rows in memory and a clock that tests move; every step is validated. */
public final class TestSegment {
    public static final int SEGMENT = 3;
    public static final long START = 1_790_000_000_000L;
    public static final byte[] NO_MAC = new byte[0];

    /** Nothing is left of an allocation that ends. */
    public static final PoolTerms FORGETFUL =
            new PoolTerms(AllocPolicy.ROTATE, HoldPolicy.SOFT, 0, 0, 0, 60, 0, 86_400, false, Thresholds.NONE);

    public final MapRows rows = new MapRows(new NexusIndexRule());
    public SegmentEngine engine;
    public long clock = START;
    public long seq;
    /** Rows that the last batch read by their keys. */
    public int read;

    /** Each batch must give the same updates on a {@link RestartedReplica}. */
    boolean comparesRestarts;

    private long stateClock;
    private long lastId;

    private final int releasedPerBatch;

    public TestSegment() {
        this(BngReleaseHandler.ROWS_PER_BATCH);
    }

    public TestSegment(int releasedPerBatch) {
        this.releasedPerBatch = releasedPerBatch;
        engine = new SegmentEngine(SEGMENT, releasedPerBatch);
        engine.load(rows, null);
    }

    /* --------------- pools --------------- */

    public static PoolSpec spec(String cidr, int unitLength, long ttlSeconds) {
        Prefix prefix = prefix(cidr);
        return new PoolSpecBuilder(
                        "pool-" + cidr, "default", prefix, unitLength, null, List.of(), List.of(), ttlSeconds, Map.of())
                .build();
    }

    public static PoolSpec with(PoolSpec spec, PoolTerms terms) {
        return new PoolSpecBuilder(
                        spec.id(),
                        spec.space(),
                        spec.cidr(),
                        spec.unitLength(),
                        spec.gateway(),
                        spec.exclusions(),
                        spec.dns(),
                        spec.defaultTtlSeconds(),
                        spec.metadata())
                .terms(terms)
                .build();
    }

    public static PoolEntry entry(PoolSpec spec, int instance) {
        return new PoolEntry(spec, instance, SEGMENT);
    }

    /** An open pool without a default lease time. */
    public TestSegment with(int instance, String cidr, int unitLength) {
        return with(instance, spec(cidr, unitLength, 0));
    }

    public TestSegment with(int instance, PoolSpec spec) {
        accepted(new Command.OpenPool(entry(spec, instance)));
        return this;
    }

    public static Prefix prefix(String text) {
        return AddressText.parsePrefix(text).get();
    }

    public static Prefix address(String text) {
        return AddressText.parseAddress(text).get();
    }

    /* --------------- commands --------------- */

    public static Command.Allocate allocate(int instance, String subscriber) {
        return new Command.Allocate(instance, Identity.of(subscriber), NO_MAC, null, null, 0, Attachment.NONE);
    }

    public static Command.Allocate lease(int instance, String subscriber, long ttlSeconds) {
        return new Command.Allocate(instance, Identity.of(subscriber), NO_MAC, null, null, ttlSeconds, Attachment.NONE);
    }

    public static Command.Allocate typed(int instance, String subscriber, AllocType type, long ttlSeconds) {
        return new Command.Allocate(instance, Identity.of(subscriber), NO_MAC, null, type, ttlSeconds, Attachment.NONE);
    }

    public static Command.Allocate exactly(int instance, String subscriber, Prefix prefix) {
        return new Command.Allocate(instance, Identity.of(subscriber), NO_MAC, prefix, null, 0, Attachment.NONE);
    }

    public static Command.Renew renew(int instance, String subscriber, long ttlSeconds) {
        return new Command.Renew(instance, Identity.of(subscriber), ttlSeconds, 0, Attachment.NONE);
    }

    public static Command.Release release(int instance, String subscriber) {
        return new Command.Release(instance, Identity.of(subscriber), null, 0, "");
    }

    /* --------------- running --------------- */

    public long newId() {
        return ++lastId;
    }

    public Outcome apply(Command command) {
        return apply(newId(), command);
    }

    public Outcome apply(long commandId, Command command) {
        return applyAll(List.of(new Envelope(commandId, command))).outcomes().get(0);
    }

    public List<Outcome> applyAll(Command... commands) {
        return applyAll(Arrays.stream(commands)
                        .map(command -> new Envelope(newId(), command))
                        .toList())
                .outcomes();
    }

    public Applied applyAll(List<Envelope> commands) {
        Applied applied = applyUnchecked(commands);
        EngineValidator.check(engine, rows);
        return applied;
    }

    /** Applies a batch without comparing the engine with all rows. */
    public Applied applyUnchecked(List<Envelope> commands) {
        int before = rows.reads();
        Batch batch = new Batch(clock, commands);
        Applied applied = comparesRestarts
                ? RestartedReplica.applyAndCompare(
                        engine, rows, new Position(SEGMENT, 1, 9, seq, 1, 1, stateClock, Digest.ZERO, 0), batch)
                : engine.apply(batch, 1, seq + 1);
        read = rows.reads() - before;
        assertThat(applied.outcomes()).hasSameSizeAs(commands);
        stateClock = applied.clockMillis();
        if (!applied.updates().isEmpty()) {
            seq++;
            rows.commit(applied.updates());
        }
        return applied;
    }

    public Accepted accepted(Command command) {
        return accepted(newId(), command);
    }

    public Accepted accepted(long commandId, Command command) {
        Outcome outcome = apply(commandId, command);
        assertThat(outcome).isInstanceOf(Accepted.class);
        return (Accepted) outcome;
    }

    /** The one allocation of an accepted command. */
    public Allocation allocation(Command command) {
        return allocation(newId(), command);
    }

    public Allocation allocation(long commandId, Command command) {
        List<Allocation> allocations = accepted(commandId, command).allocations();
        assertThat(allocations).hasSize(1);
        return allocations.get(0);
    }

    public Rejected rejected(Command command, Reason reason) {
        return rejected(newId(), command, reason);
    }

    public Rejected rejected(long commandId, Command command, Reason reason) {
        Outcome outcome = apply(commandId, command);
        assertThat(outcome).isInstanceOf(Rejected.class);
        assertThat(((Rejected) outcome).reason()).isEqualTo(reason);
        return (Rejected) outcome;
    }

    public void pass(long seconds) {
        clock += seconds * 1000;
    }

    /** What the owner would propose now, proposed until nothing is left. */
    public List<Allocation> expireDue() {
        List<Allocation> ended = new ArrayList<>();
        List<Command> due = engine.due(clock, 100);
        while (!due.isEmpty()) {
            due.forEach(command -> ended.addAll(accepted(command).allocations()));
            due = engine.due(clock, 100);
        }
        return ended;
    }

    /** Fails if the rows contradict each other. */
    public void audit() {
        NexusIndexRule rule = new NexusIndexRule();
        Position here = Position.start(SEGMENT, 1, 9).atLog(1, 1, clock);
        assertThat(SegmentAudit.run(new MapSnapshot(rows, here, rule), rule, bytes -> {})
                        .violations())
                .isEmpty();
    }

    /** Who had what, with the seconds since {@link #START}. */
    public List<String> history() {
        List<String> tenures = new ArrayList<>();
        rows.scan(RowKeys.allOf(RowKeys.HISTORY), (key, value) -> {
            HistoryRow row = HistoryRow.decode(value);
            long to = RowKeys.endedAtMillis(key);
            tenures.add(row.holder().subscriber() + " " + (to - row.heldMillis() - START) / 1_000 + " "
                    + (to - START) / 1_000 + " " + row.reason());
        });
        return tenures;
    }

    /** For whom what was reserved, as far as that is over, in order of units and time, with the same seconds. */
    public List<String> pastReservations() {
        List<String> reserved = new ArrayList<>();
        rows.scan(RowKeys.allOf(RowKeys.PAST_RESERVATION), (key, value) -> {
            ReservationRow row = ReservationRow.decode(value);
            reserved.add(row.claimant().name() + " " + (row.sinceMillis() - START) / 1_000 + "-"
                    + (RowKeys.endedAtMillis(key) - START) / 1_000);
        });
        return reserved;
    }

    /** A new engine over the rows that were committed, for which it is earlier than when they were written. */
    public void restartAt(long earlier) {
        clock = earlier;
        stateClock = earlier;
        restart();
    }

    /** A new engine over the rows that were committed. */
    public void restart() {
        engine = new SegmentEngine(SEGMENT, releasedPerBatch);
        engine.load(rows, Position.start(SEGMENT, 1, 9).atLog(1, 1, stateClock));
        EngineValidator.check(engine, rows);
    }
}
