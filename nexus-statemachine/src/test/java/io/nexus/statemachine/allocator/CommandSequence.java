package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.allocator.TinySegment.require;

import io.nexus.crdt.Position;
import io.nexus.statemachine.allocator.index.RecentCommands;
import io.nexus.statemachine.audit.AllocatorAudit;
import io.nexus.statemachine.audit.AuditResult;
import io.nexus.statemachine.audit.SegmentAudit;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.MapRows;
import io.nexus.statemachine.engine.MemorySnapshot;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One short life of a segment from one seed: batches of random commands, old ones again, jumps of time, restarts, and
 * snapshots on which another member goes on; held against {@link Promises} and {@link TinySegment}, and audited at its
 * end.
 */
final class CommandSequence {
    private static final NexusIndexRule RULE = new NexusIndexRule();
    private static final int FOLLOWED_ONE_OF = 8;
    private static final int FILLED_ONE_OF = 16;
    private static final int NEWCOMERS = 10;

    private final SplittableRandom random;
    private final @Nullable SegmentFlaw flaw;
    private final RandomCommands commands;
    private final Promises promises = new Promises();
    private final TinySegment model = new TinySegment();
    private final boolean promisesAlone;
    private final List<Proposed> proposed = new ArrayList<>();
    private final boolean isFollowed;
    private MapRows rows = new MapRows(RULE);
    private MapRows before = rows;
    private SegmentEngine engine;
    private SegmentEngine follower;
    private long wallClock = TestSegment.START;
    private long stateClock;
    private long seq;
    private long lastId;

    private record Proposed(long stateClock, Envelope envelope) {}

    /**
     * @param flaw null: as it should be
     * @param promisesAlone nothing else is looked at
     */
    CommandSequence(long seed, @Nullable SegmentFlaw flaw, boolean promisesAlone) {
        this.promisesAlone = promisesAlone;
        this.random = new SplittableRandom(seed);
        this.flaw = flaw;
        this.commands = new RandomCommands(random);
        this.isFollowed = flaw == SegmentFlaw.OWN_CLOCKS || random.nextInt(FOLLOWED_ONE_OF) == 0;
        this.engine = started();
        this.follower = started();
    }

    void run() {
        apply(commands.opening().stream().map(this::fresh).toList());
        for (int i = random.nextInt(6, 16); i > 0; i--) {
            wallClock += commands.pause();
            interrupt();
            List<Envelope> batch = new ArrayList<>();
            for (int n = random.nextInt(1, 4); n > 0; n--) {
                Envelope next = next();
                if (next.command() instanceof Command.Allocate wish && random.nextInt(8) == 0) {
                    batch.add(fresh(new Command.DryRun(wish)));
                }
                batch.add(next);
            }
            if (random.nextInt(3) == 0) {
                engine.due(wallClock, 4).forEach(command -> batch.add(fresh(command)));
            }
            apply(batch);
        }
        audit();
        if (random.nextInt(FILLED_ONE_OF) == 0) {
            fill();
        }
    }

    /** Reservations end, and time passes until nobody has a right to come back; then more newcomers come than there are addresses. */
    private void fill() {
        wallClock = Math.max(wallClock, stateClock);
        Map<Integer, PoolEntry> open = new TreeMap<>();
        rows.scan(RowKeys.allOf(RowKeys.POOL), (key, value) -> {
            PoolRow row = PoolRow.decode(value);
            if (!row.sealed() && !row.entry().spec().terms().draining()) {
                open.put(row.entry().instance(), row.entry());
            }
        });
        List<Envelope> reserved = new ArrayList<>();
        rows.scan(RowKeys.allOf(RowKeys.RESERVATION), (key, value) -> {
            PoolEntry pool = open.get(RowKeys.instance(key));
            if (pool != null) {
                Prefix prefix = AddressPlan.prefix(pool.spec(), RowKeys.unit(key));
                reserved.add(fresh(new Command.Unreserve(pool.instance(), prefix)));
            }
        });
        apply(reserved);
        for (int hour = 0; hour < 3; hour++) { // leases end, then what is held for those who had them
            wallClock += 3_600_000;
            apply(engine.due(wallClock, 1_000).stream().map(this::fresh).toList());
        }
        for (PoolEntry pool : open.values()) {
            apply(IntStream.range(0, NEWCOMERS)
                    .mapToObj(i -> fresh(TestSegment.allocate(pool.instance(), "new-" + i)))
                    .toList());
            promises.full(pool);
        }
    }

    /* --------------- restarts and snapshots --------------- */

    private void interrupt() {
        int what = random.nextInt(10);
        if (what == 0) {
            engine = started();
        } else if (what == 1) {
            rows = (flaw == SegmentFlaw.OLD_SNAPSHOTS ? before : rows).copy();
            engine = started();
            follower = started();
        } else if (what == 2) {
            follower = started();
        }
    }

    private SegmentEngine started() {
        SegmentEngine fresh = new SegmentEngine(TestSegment.SEGMENT);
        long clock = flaw == SegmentFlaw.FORGETS_THE_CLOCK ? 0 : stateClock;
        fresh.load(
                view(),
                clock == 0 ? null : Position.start(TestSegment.SEGMENT, 1, 9).atLog(1, 1, clock));
        return fresh;
    }

    /* --------------- applying --------------- */

    private Envelope fresh(Command command) {
        return new Envelope(++lastId, command);
    }

    private Envelope next() {
        // Only what an engine must still know may be proposed again.
        long horizon = Math.max(stateClock, wallClock) - RecentCommands.RETENTION_MILLIS;
        proposed.removeIf(old -> old.stateClock <= horizon);
        if (proposed.isEmpty() || random.nextInt(5) > 0) {
            return fresh(commands.next());
        }
        return proposed.get(random.nextInt(proposed.size())).envelope;
    }

    private void apply(List<Envelope> batch) {
        boolean expires = batch.stream().anyMatch(each -> each.command() instanceof Command.Expire);
        long stamp = wallClock + (flaw == SegmentFlaw.EXPIRES_EARLY && expires ? 60_000 : 0);
        Batch decided = new Batch(stamp, batch.stream().map(this::decided).toList());
        Applied applied = engine.apply(decided, 1, seq + 1);
        if (isFollowed) {
            follow(decided, applied);
        }
        stateClock = applied.clockMillis();
        if (!applied.updates().isEmpty()) {
            seq++;
            before = flaw == SegmentFlaw.OLD_SNAPSHOTS ? rows.copy() : rows;
            rows.commit(flaw == null ? applied.updates() : written(applied.updates()));
        }
        for (int i = 0; i < batch.size(); i++) {
            Envelope envelope = batch.get(i);
            boolean isAsked = envelope.command() instanceof Command.DryRun ask
                    && i + 1 < batch.size()
                    && batch.get(i + 1).command() == ask.allocate();
            if (isAsked && !promisesAlone) {
                predicted(
                        batch.get(i + 1),
                        applied.outcomes().get(i),
                        applied.outcomes().get(i + 1));
            }
            Outcome outcome = answer(envelope.command(), applied.outcomes().get(i));
            promises.follow(wallClock, envelope, outcome);
            if (!promisesAlone) {
                model.follow(wallClock, envelope.commandId(), envelope.command(), outcome);
            }
            if (envelope.command() instanceof ShrinkPool shrink && outcome instanceof Accepted) {
                commands.shrunk(shrink);
            }
            proposed.add(new Proposed(stateClock, envelope));
        }
        if (!promisesAlone) {
            compare();
        }
    }

    /** What is predicted is what happens, but for what a repetition is told, and for chance. */
    private void predicted(Envelope next, Outcome predicted, Outcome outcome) {
        boolean isNew = proposed.stream().noneMatch(old -> old.envelope.commandId() == next.commandId());
        if (!isNew || !(next.command() instanceof Command.Allocate wish)) {
            return;
        }
        if (predicted instanceof Outcome.Predicted is) {
            boolean isChance = is.prospect() == Prospect.NEXT_FREE
                    && model.pools.get(wish.instance()).terms().policy() == AllocPolicy.RANDOM;
            require(
                    outcome instanceof Accepted given
                            && given.changed() == (is.prospect() != Prospect.HELD_ALREADY)
                            && (isChance || given.allocations().get(0).prefix().equals(is.prefix())),
                    "predicted " + is + ", and then " + outcome);
        } else {
            require(predicted.equals(outcome), "predicted " + predicted + ", and then " + outcome);
        }
    }

    private Envelope decided(Envelope envelope) {
        if (flaw == null) {
            return envelope;
        }
        boolean isRepeated = proposed.stream().anyMatch(old -> old.envelope.commandId() == envelope.commandId());
        long id = flaw == SegmentFlaw.RENAMES_REPETITIONS && isRepeated ? ++lastId : envelope.commandId();
        return new Envelope(id, flaw.decided(envelope.command()));
    }

    /** A flaw of a pool's rules has to show in what the pool does. */
    private Outcome answer(Command command, Outcome outcome) {
        boolean hides = flaw != null && outcome instanceof Accepted accepted && accepted.changed();
        return hides && command instanceof Command.OpenPool open ? Accepted.of(true, open.pool()) : outcome;
    }

    private List<RowUpdate> written(List<RowUpdate> updates) {
        List<RowUpdate> written = new ArrayList<>();
        for (RowUpdate update : updates) {
            byte[] stored = rows.get(update.key());
            if (flaw != null && !flaw.drops(update.key(), seq)) {
                RowUpdate asWritten = flaw.written(update);
                if (!Arrays.equals(stored, asWritten.after())) {
                    written.add(new RowUpdate(update.key(), stored, asWritten.after()));
                }
            }
        }
        return written;
    }

    /** Another member decodes the same bytes, and decides the same. */
    private void follow(Batch batch, Applied applied) {
        long late = flaw == SegmentFlaw.OWN_CLOCKS ? 1 : 0;
        Batch received = BatchCodec.decode(
                ByteBuffer.wrap(BatchCodec.encode(new Batch(batch.stampMillis() + late, batch.commands()))));
        Applied again = follower.apply(received, 1, seq + 1);
        require(again.clockMillis() == applied.clockMillis(), "members have other clocks");
        require(again.updates().size() == applied.updates().size(), "members write other rows");
        for (int i = 0; i < applied.updates().size(); i++) {
            RowUpdate mine = applied.updates().get(i);
            RowUpdate theirs = again.updates().get(i);
            require(
                    Arrays.equals(mine.key(), theirs.key()) && Arrays.equals(mine.after(), theirs.after()),
                    "members write other rows");
        }
        for (int i = 0; i < applied.outcomes().size(); i++) {
            byte[] mine = OutcomeCodec.encode(applied.outcomes().get(i));
            require(Arrays.equals(mine, OutcomeCodec.encode(again.outcomes().get(i))), "members answer otherwise");
        }
    }

    /* --------------- comparing --------------- */

    private void compare() {
        Map<Integer, Map<String, Attachment>> history = new HashMap<>();
        Map<Integer, Map<String, ReservationRow>> unreserved = new HashMap<>();
        int[] counts = new int[2];
        rows.scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
            TinyPool pool = model.pools.get(RowKeys.instance(key));
            long unit = RowKeys.unit(key);
            UnitRow any = UnitRow.decode(value);
            if (any instanceof AllocationRow row) {
                counts[0]++;
                TinyPool.Held held = pool.held.get(unit);
                require(held != null && held.owner().equals(row.holder()), "a row of somebody who has nothing");
                require(held.until() == row.expiresAtMillis() && held.stage() == row.stage(), "another deadline");
                require(held.where().equals(row.attachment()), "attached elsewhere");
            } else if (any instanceof FormerRow row && row.freeAtMillis() > stateClock) {
                TinyPool.Kept kept = pool.kept.get(unit);
                require(kept != null && kept.owner().equals(row.holder()), "kept for somebody who left nothing");
                require(kept.free() == row.freeAtMillis(), "kept for another time");
            }
        });
        rows.scan(RowKeys.allOf(RowKeys.RESERVATION), (key, value) -> {
            counts[1]++;
            TinyPool pool = model.pools.get(RowKeys.instance(key));
            ReservationRow row = ReservationRow.decode(value);
            require(row.claimant().equals(pool.reserved.get(RowKeys.unit(key))), "a reservation that nobody made");
            require(row.sinceMillis() == pool.reservedSince.get(RowKeys.unit(key)), "reserved at another time");
        });
        rows.scan(
                RowKeys.allOf(RowKeys.PAST_RESERVATION),
                (key, value) -> unreserved
                        .computeIfAbsent(RowKeys.instance(key), instance -> new HashMap<>())
                        .put(RowKeys.unit(key) + "@" + RowKeys.endedAtMillis(key), ReservationRow.decode(value)));
        rows.scan(
                RowKeys.allOf(RowKeys.HISTORY),
                (key, value) -> history.computeIfAbsent(RowKeys.instance(key), instance -> new HashMap<>())
                        .put(
                                RowKeys.unit(key) + "@" + RowKeys.endedAtMillis(key),
                                HistoryRow.decode(value).attachment()));
        model.pools.forEach((instance, pool) -> {
            counts[0] -= pool.held.size();
            counts[1] -= pool.reserved.size();
            require(history.getOrDefault(instance, Map.of()).equals(pool.history), "another history");
            require(unreserved.getOrDefault(instance, Map.of()).equals(pool.unreserved), "reserved for others once");
            pool.kept.forEach((unit, kept) -> require(
                    kept.free() <= stateClock || rows.get(RowKeys.allocation(instance, unit)) != null,
                    "what is kept has no row"));
        });
        require(counts[0] == 0, "an allocation has no row");
        require(counts[1] == 0, "a reservation has no row");
    }

    private void audit() {
        if (promisesAlone) {
            return;
        }
        MapSnapshot snapshot =
                new MapSnapshot(rows, Position.start(TestSegment.SEGMENT, 1, 9).atLog(1, 1, stateClock), RULE);
        AuditResult result = SegmentAudit.run(snapshot, RULE, bytes -> {});
        require(result.isClean(), "an audit finds " + result.violations());
        AllocatorAudit allocator = new AllocatorAudit();
        MemorySnapshot next = engine.memorySnapshot(0, 0);
        while (next != null) {
            allocator.compare(next, rows, bytes -> {});
            next = engine.memorySnapshot(next.instance(), next.end());
        }
        require(allocator.counts().isEmpty(), "the allocator has something else: " + allocator.violations());
    }

    /* --------------- what the engine sees --------------- */

    /** The rows as they are at each moment, or what a flaw leaves of them. */
    private Rows view() {
        return flaw == null
                ? rows
                : new FlawedRows(rows, flaw::hides, hash -> flaw == SegmentFlaw.LOSES_INDEX_ENTRIES && (hash & 1) == 1);
    }
}
