package io.nexus.statemachine.compat;

import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A copy of one pool's rows, which a workload brings back by a restore or by disaster recovery. */
final class PoolBackup {
    private static final int GENERATION_FLOOR = 40;

    private final CommandScript script;
    private final PoolEntry pool;
    private final List<RowChange> rows = new ArrayList<>();

    PoolBackup(CommandScript script, PoolEntry pool) {
        this(script.rows(), script, pool);
    }

    /** Copies the rows of another replica. */
    PoolBackup(Rows source, CommandScript script, PoolEntry pool) {
        this.script = script;
        this.pool = pool;
        for (byte kind : new byte[] {
            RowKeys.ALLOCATION,
            RowKeys.RESERVATION,
            RowKeys.BLOCK,
            RowKeys.OPT_IN,
            RowKeys.HISTORY,
            RowKeys.PAST_RESERVATION,
            RowKeys.HISTORY_NOTE
        }) {
            source.scan(RowKeys.allOf(kind), (key, value) -> {
                if (ByteBuffer.wrap(key).getInt(1) == pool.instance()) {
                    rows.add(new RowChange(key.clone(), value.clone()));
                }
            });
        }
    }

    /** Restores the rows into a pool instance, which may be new, and runs {@code meanwhile} before they arrive. */
    void restore(int instance, Runnable meanwhile) {
        restore(new PoolEntry(pool.spec(), instance, pool.segment()), meanwhile);
    }

    void restore(PoolEntry into, Runnable meanwhile) {
        restore(into, GENERATION_FLOOR, meanwhile);
    }

    void restore(PoolEntry into, int generationFloor, Runnable meanwhile) {
        int instance = into.instance();
        long backup = script.lastCommandId();
        PoolEntry target = new PoolEntry(into.spec(), instance, into.segment(), 0, true);
        script.apply(new RestoreCommand.BeginRestore(target, false, backup, generationFloor, 1, 0, 0));
        meanwhile.run();
        List<RowChange> moved = rows.stream()
                .map(row -> new RowChange(
                        ByteBuffer.wrap(row.key().clone()).putInt(1, instance).array(), row.value()))
                .toList();
        script.apply(
                new RestoreCommand.RestoreRows(instance, backup, 0, moved.size(), moved, Restoration.Stage.COMPLETE));
    }

    /** Begins a recovery, runs {@code meanwhile}, and then offers the leases to a pool instance for adoption. */
    void recover(int instance, Runnable meanwhile) {
        int incarnation = Math.toIntExact(script.lastCommandId() + 1); // higher than any earlier one
        Position parent = Position.start(pool.segment(), 1, 9);
        script.accept(new Command.BeginIncarnation(
                new Incarnation(pool.segment(), incarnation, 77, parent, List.of("n1"), true)));
        meanwhile.run();
        script.accept(new Command.AdoptOrphans(incarnation, orphans(instance), true));
    }

    /** Returns the leases as another replica offers them to a pool instance. */
    List<Orphan> orphans(int instance) {
        return rows.stream()
                .filter(row -> RowKeys.isAllocation(row.key()))
                .map(row -> new Orphan(instance, RowKeys.unit(row.key()), row.value()))
                .toList();
    }
}
