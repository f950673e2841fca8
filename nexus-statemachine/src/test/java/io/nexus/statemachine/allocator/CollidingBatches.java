package io.nexus.statemachine.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Position;
import io.nexus.statemachine.allocator.index.RecentCommands;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.MapRows;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The life of a segment in random batches: against {@link NaiveSegment}, and the same on a second engine that gets its
 * batches decoded from their bytes and is started anew now and then.
 */
final class CollidingBatches {
    /** So few that the release of a gateway often takes several batches. */
    private static final int RELEASED_PER_BATCH = 2;

    private final SplittableRandom random;
    private final boolean mixesIds;
    private final CollidingCommands commands;
    private final MapRows rows = new MapRows(new NexusIndexRule());
    private final NaiveSegment model = new NaiveSegment();
    private final List<Proposed> proposed = new ArrayList<>();
    private final Set<Long> ids = new HashSet<>();
    private SegmentEngine leader = new SegmentEngine(TestSegment.SEGMENT, RELEASED_PER_BATCH);
    private SegmentEngine follower = new SegmentEngine(TestSegment.SEGMENT, RELEASED_PER_BATCH);
    private long wallClock = TestSegment.START;
    private long stateClock;
    private long seq;
    private long lastId;

    private record Proposed(long stateClock, Envelope envelope) {}

    CollidingBatches(SplittableRandom random, boolean mixesIds) {
        this.random = random;
        this.mixesIds = mixesIds;
        this.commands = new CollidingCommands(random);
        leader.load(rows, null);
        follower.load(rows, null);
    }

    List<Outcome> next() {
        wallClock += random.nextInt(5) == 0 ? random.nextInt(-3_000, 60_000) : random.nextInt(2_000);
        // Only what an engine must still know may be proposed again.
        long horizon = Math.max(stateClock, wallClock) - RecentCommands.RETENTION_MILLIS;
        proposed.removeIf(old -> old.stateClock <= horizon);
        restartSome();

        List<Envelope> batch = new ArrayList<>();
        boolean releases = random.nextInt(4) == 0;
        for (int i = random.nextInt(1, 12); i > 0; i--) {
            batch.add(envelope(releases));
        }
        leader.due(wallClock, 4).forEach(command -> batch.add(new Envelope(++lastId, command)));
        return apply(new Batch(wallClock, batch));
    }

    /** An old one again, or a new one. */
    private Envelope envelope(boolean releases) {
        if (!proposed.isEmpty() && random.nextInt(4) == 0) {
            Envelope old = proposed.get(random.nextInt(proposed.size())).envelope();
            return mixesIds && random.nextInt(3) == 0 ? new Envelope(old.commandId(), command(releases)) : old;
        }
        return new Envelope(++lastId, command(releases));
    }

    private Command command(boolean releases) {
        return commands.next(releases, wallClock, instance -> {
            PoolState state = leader.pool(instance);
            return state != null && state.gatewayIds().hasCutoffs();
        });
    }

    private void restartSome() {
        if (random.nextInt(10) == 0) {
            follower = started();
        }
        if (random.nextInt(25) == 0) {
            leader = started();
        }
    }

    private SegmentEngine started() {
        SegmentEngine engine = new SegmentEngine(TestSegment.SEGMENT, RELEASED_PER_BATCH);
        engine.load(rows, Position.start(TestSegment.SEGMENT, 1, 9).atLog(1, 1, stateClock));
        return engine;
    }

    private List<Outcome> apply(Batch batch) {
        Applied applied = leader.apply(batch, 1, seq + 1);
        Applied again = follower.apply(BatchCodec.decode(ByteBuffer.wrap(BatchCodec.encode(batch))), 1, seq + 1);
        assertEqual(applied, again);
        stateClock = applied.clockMillis();
        if (!applied.updates().isEmpty()) {
            seq++;
            rows.commit(applied.updates());
        }
        for (Envelope envelope : batch.commands()) {
            if (ids.add(envelope.commandId())) {
                proposed.add(new Proposed(stateClock, envelope));
            }
        }
        EngineValidator.check(leader, rows);
        EngineValidator.check(follower, rows);
        if (!mixesIds) {
            model.follow(batch.stampMillis(), batch.commands(), applied.outcomes());
            model.pools.forEach(this::settleTurns);
            assertRowsAsInModel();
        }
        return applied.outcomes();
    }

    private static void assertEqual(Applied one, Applied other) {
        assertThat(one.clockMillis()).isEqualTo(other.clockMillis());
        for (int i = 0; i < one.outcomes().size(); i++) {
            assertThat(OutcomeCodec.encode(one.outcomes().get(i)))
                    .as("outcome %d: %s", i, one.outcomes().get(i))
                    .isEqualTo(OutcomeCodec.encode(other.outcomes().get(i)));
        }
        assertThat(one.updates()).hasSameSizeAs(other.updates());
        for (int i = 0; i < one.updates().size(); i++) {
            RowUpdate mine = one.updates().get(i);
            RowUpdate theirs = other.updates().get(i);
            assertThat(Arrays.equals(mine.key(), theirs.key())
                            && Arrays.equals(mine.before(), theirs.before())
                            && Arrays.equals(mine.after(), theirs.after()))
                    .as("update %d", i)
                    .isTrue();
        }
    }

    /** Whose turn it is cannot be told while a release is carried out. */
    private void settleTurns(int instance, NaivePool pool) {
        PoolState state = leader.pool(instance);
        pool.cursor = pool.releasing ? state.counters().cursor() : pool.cursor;
        pool.releasing = state.gatewayIds().hasCutoffs();
    }

    private void assertRowsAsInModel() {
        Map<String, String> stored = new HashMap<>();
        rows.scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
            UnitRow any = seen(key, UnitRow.decode(value));
            if (any != null) {
                String what = any instanceof AllocationRow row
                        ? row.type() + " " + row.expiresAtMillis() + " " + row.stage() + " " + row.attachment()
                        : text((FormerRow) any);
                stored.put(
                        RowKeys.instance(key) + "/" + RowKeys.unit(key),
                        any.holder().hashCode() + " " + what);
            }
        });
        Map<String, String> expected = new HashMap<>();
        model.pools.forEach((instance, pool) -> {
            pool.holdings.forEach((unit, held) -> expected.put(
                    instance + "/" + unit,
                    held.owner.hashCode() + " " + held.type + " " + held.expiresAt + " " + held.stage + " "
                            + held.attachment));
            pool.formers.forEach((unit, left) -> expected.put(
                    instance + "/" + unit,
                    left.owner().hashCode() + " " + left.kind() + " " + left.endedAt() + " " + left.freeAt()));
        });
        assertThat(stored).isEqualTo(expected);
        assertHistoryAsInModel();
        assertReservationsAsInModel();
    }

    /** What a reader makes of a row; null: nothing is the matter with the unit. */
    private UnitRow seen(byte[] key, UnitRow row) {
        int instance = RowKeys.instance(key);
        CutoffsRow.Cutoff cutoff = row instanceof AllocationRow held
                ? CutoffsRow.in(rows, instance).of(held)
                : null;
        if (cutoff == null) {
            return row;
        }
        PoolState pool = leader.pool(instance);
        boolean isReserved = pool.reservations().claimantOf(RowKeys.unit(key)) != null;
        return ReleasePolicy.released(pool.terms(), (AllocationRow) row, isReserved, cutoff);
    }

    private void assertReservationsAsInModel() {
        Map<String, ReservationRow> stored = new HashMap<>();
        rows.scan(
                RowKeys.allOf(RowKeys.RESERVATION),
                (key, value) ->
                        stored.put(RowKeys.instance(key) + "/" + RowKeys.unit(key), ReservationRow.decode(value)));
        rows.scan(
                RowKeys.allOf(RowKeys.PAST_RESERVATION),
                (key, value) -> stored.put(
                        RowKeys.instance(key) + "/" + RowKeys.unit(key) + " until " + RowKeys.endedAtMillis(key),
                        ReservationRow.decode(value)));
        Map<String, ReservationRow> expected = new HashMap<>();
        model.pools.forEach((instance, pool) -> {
            pool.reservations.forEach((unit, claimant) -> expected.put(
                    instance + "/" + unit, new ReservationRow(claimant, pool.reservedSince.get(unit), null, 0)));
            pool.pastReservations.forEach(past -> expected.put(
                    instance + "/" + past.unit() + " until " + past.to(),
                    new ReservationRow(past.claimant(), past.from(), null, 0)));
        });
        assertThat(stored).isEqualTo(expected);
    }

    private void assertHistoryAsInModel() {
        Set<String> stored = new HashSet<>();
        rows.scan(RowKeys.allOf(RowKeys.HISTORY), (key, value) -> {
            HistoryRow row = HistoryRow.decode(value);
            long to = RowKeys.endedAtMillis(key);
            stored.add(RowKeys.instance(key) + " " + RowKeys.unit(key) + " "
                    + row.holder().hashCode() + " " + (to - row.heldMillis()) + " " + to + " " + row.reason()
                    + row.attachment());
        });
        rows.scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
            if (UnitRow.decode(value) instanceof AllocationRow row) {
                addEnded(key, row, stored);
            }
        });
        Set<String> expected = new HashSet<>();
        model.pools.forEach((instance, pool) -> pool.past.forEach(past ->
                expected.add(instance + " " + past.unit() + " " + past.owner().hashCode() + " " + past.from() + " "
                        + past.to() + " " + past.reason() + past.attachment())));
        assertThat(stored).isEqualTo(expected);
    }

    private void addEnded(byte[] key, AllocationRow row, Set<String> to) {
        int instance = RowKeys.instance(key);
        CutoffsRow.Cutoff cutoff = CutoffsRow.in(rows, instance).of(row);
        boolean isNoted = leader.pool(instance).terms().historySeconds() > 0;
        if (cutoff != null && isNoted && row.attachedAtMillis() < cutoff.clockMillis()) {
            to.add(instance + " " + RowKeys.unit(key) + " " + row.holder().hashCode() + " " + row.attachedAtMillis()
                    + " " + cutoff.clockMillis() + " " + EndReason.GATEWAY_RELEASED + row.attachment());
        }
    }

    private static String text(FormerRow left) {
        return left.kind() + " " + left.endedAtMillis() + " " + left.freeAtMillis();
    }
}
