package io.nexus.server.simulation;

import io.nexus.crdt.RowChange;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Sends the Raft commands of {@code nexus restore} and {@code nexus segment recover}. Packets arrive between the commands. */
final class Repairs {
    private final Run run;
    private final SimulatedCluster cluster;
    private int incarnation = 1;

    Repairs(Run run, SimulatedCluster cluster) {
        this.run = run;
        this.cluster = cluster;
    }

    /** Empties the segments and restores their pools. The catalogue stays, so each pool keeps its instance and gets a higher revision. */
    void restore(Map<Integer, SegmentImage> backup) {
        empty(backup.keySet());
        fill(backup, Repairs::placed);
    }

    /** Restores the pools, groups and ISPs too. The task runs once the catalogue is back. */
    void restore(Map<Integer, SegmentImage> backup, SegmentImage catalogue, Runnable onCatalogue) {
        empty(backup.keySet());
        List<PoolEntry> pools = new ArrayList<>();
        List<RowUpdate> updates = new ArrayList<>();
        for (Map.Entry<byte[], byte[]> row : catalogue.rows().entrySet()) {
            if (RowKeys.kind(row.getKey()) == RowKeys.ENTRY) {
                PoolEntry pool = placed(PoolEntryCodec.decode(ByteBuffer.wrap(row.getValue())));
                updates.add(new RowUpdate(row.getKey(), row.getValue(), PoolEntryCodec.encode(pool)));
                pools.add(pool);
            }
        }
        cluster.installCatalogue(catalogue.with(updates).inIncarnation(incarnation), pools);
        onCatalogue.run();
        fill(backup, pool -> pool);
    }

    private static PoolEntry placed(PoolEntry pool) {
        return new PoolEntry(pool.spec(), pool.instance(), pool.segment(), pool.revision() + 1, true);
    }

    private void empty(Set<Integer> segments) {
        run.trace().reached(Scenario.RESTORE);
        incarnation++;
        segments.forEach(segment -> cluster.install(SegmentImage.empty(segment).inIncarnation(incarnation)));
    }

    private void fill(Map<Integer, SegmentImage> backup, UnaryOperator<PoolEntry> placing) {
        for (PoolEntry pool : cluster.pools()) {
            byte[] row = backup.get(pool.segment()).rows().get(RowKeys.counters(pool.instance()));
            // The backup may have been taken just before the segment opened a new pool.
            CountersRow counters = row == null ? new CountersRow(0, 0, 0, 0, 0, 0, 0, 0, 0) : CountersRow.decode(row);
            PoolEntry placed = placing.apply(pool);
            cluster.commit(
                    pool.segment(),
                    new RestoreCommand.BeginRestore(
                            placed, false, incarnation, counters.floor(), counters.cursor(), counters.crossed(), 0));
        }
        for (PoolEntry pool : cluster.pools()) {
            SegmentImage image = backup.get(pool.segment());
            beginLearning(pool, image);
            List<RowChange> current =
                    new ArrayList<>(image.rowsOf(pool, RowKeys.ALLOCATION, RowKeys.BLOCK, RowKeys.OPT_IN));
            current.addAll(image.idleOptInsOf(pool));
            int half = current.size() / 2;
            restoreRows(pool, 0, current.subList(0, half), Restoration.Stage.FILLING);
            restoreRows(pool, half, current.subList(half, current.size()), Restoration.Stage.SERVING);
            restoreRows(
                    pool,
                    current.size(),
                    image.rowsOf(pool, RowKeys.HISTORY, RowKeys.HISTORY_NOTE),
                    Restoration.Stage.COMPLETE);
        }
    }

    private void restoreRows(PoolEntry pool, long first, List<RowChange> rows, Restoration.Stage then) {
        send(
                pool.segment(),
                new RestoreCommand.RestoreRows(pool.instance(), incarnation, first, first + rows.size(), rows, then));
    }

    /** Rebuilds the segments from a stale replica, and adopts the <em>orphans</em>: leases that only a newer replica has. */
    void recover(Map<Integer, SegmentImage> survivors, Map<Integer, SegmentImage> newer) {
        run.trace().reached(Scenario.FORCED_RECOVERY);
        incarnation++;
        survivors.forEach((segment, image) -> {
            cluster.install(image.inIncarnation(incarnation));
            cluster.commit(
                    segment,
                    new Command.BeginIncarnation(new Incarnation(
                            segment, incarnation, incarnation, image.position(), List.of(LocalCluster.NODE), true)));
        });
        cluster.run(run.scheduleRandom().between(0, 20_000));
        survivors.forEach((segment, image) -> {
            List<Orphan> orphans = new ArrayList<>();
            for (PoolEntry pool : cluster.pools()) {
                if (pool.segment() == segment) {
                    openIfChanged(pool, image);
                    beginLearning(pool, image);
                    orphans.addAll(orphans(pool, image, newer.get(segment)));
                }
            }
            if (!orphans.isEmpty()) {
                run.trace().reached(Scenario.ORPHAN_ADOPTED);
            }
            send(segment, new Command.AdoptOrphans(incarnation, orphans, true));
        });
    }

    /** The catalogue has survived, so it may have a pool or a revision that the stale replica lacks. */
    private void openIfChanged(PoolEntry pool, SegmentImage survivor) {
        byte[] row = survivor.rows().get(RowKeys.pool(pool.instance()));
        if (row == null || PoolRow.decode(row).entry().revision() < pool.revision()) {
            cluster.commit(pool.segment(), new Command.OpenPool(pool));
        }
    }

    private static List<Orphan> orphans(PoolEntry pool, SegmentImage survivor, SegmentImage newer) {
        return newer.rowsOf(pool, RowKeys.ALLOCATION).stream()
                .filter(row -> UnitRow.isAllocation(row.value())
                        && !Arrays.equals(row.value(), survivor.rows().get(row.key())))
                .map(row -> new Orphan(pool.instance(), RowKeys.unit(row.key()), row.value()))
                .toList();
    }

    private void beginLearning(PoolEntry pool, SegmentImage image) {
        byte[] earlier = image.rows().get(RowKeys.learning(pool.instance()));
        int losses = earlier == null ? 0 : LearningRow.decode(earlier).avoidedLosses();
        send(
                pool.segment(),
                new LearningCommand.Begin(
                        pool.instance(),
                        incarnation,
                        0,
                        losses,
                        image.position().clockMillis(),
                        cluster.operatorsCause()));
    }

    /** The operator ends the wait for a BNG that does not report, for example because it has no session left. */
    void endLearning() {
        run.trace().log(null, () -> "the operator ends the wait");
        cluster.pools().forEach(pool -> send(pool.segment(), new LearningCommand.End(pool.instance(), false)));
    }

    private void send(int segment, Command command) {
        cluster.run(run.scheduleRandom().between(1, 500));
        cluster.commit(segment, command);
    }
}
