package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.Restoration.Stage;
import io.nexus.statemachine.rows.RestorationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How far pools have come back from backups. As long as it is not known who has what in a pool, nobody is given anything
 * there, or told that he has nothing. Lives as long as the engine; single-threaded.
 */
final class RestoredPools {
    private final Map<Integer, Restoration> pools = new TreeMap<>(); // by instance
    private final Set<Integer> filling = new HashSet<>(); // never iterated
    private final Map<Integer, Change> changes = new TreeMap<>(); // of this batch

    @SuppressWarnings("ArrayRecordComponent")
    private record Change(byte @Nullable [] before) {}

    void clear() {
        pools.clear();
        filling.clear();
        changes.clear();
    }

    /** A row that was found at the start, after that of its pool. */
    void found(PoolState pool, byte[] value) {
        enter(pool, RestorationRow.decode(value).restoration());
    }

    /** Null: nothing ever came back into this instance. */
    @Nullable
    Restoration of(int instance) {
        return pools.get(instance);
    }

    void put(PoolState pool, Restoration next) {
        Restoration before = pools.get(pool.instance());
        if (!next.equals(before)) {
            byte[] row = before == null ? null : new RestorationRow(before).encode();
            changes.putIfAbsent(pool.instance(), new Change(row));
            enter(pool, next);
        }
    }

    /** Its segment hears of it for the first time, and not from who restores it. */
    void opened(PoolState pool) {
        if (pool.entry().returning()) {
            put(pool, Restoration.AWAITED);
        }
    }

    /** Whoever had something in it, nobody will have it there. */
    void ended(PoolState pool) {
        Restoration known = pools.get(pool.instance());
        if (known != null && known.stage() == Stage.FILLING) {
            put(pool, known.in(Stage.SERVING));
        }
    }

    private void enter(PoolState pool, Restoration restoration) {
        pools.put(pool.instance(), restoration);
        boolean isFilling = restoration.stage() == Stage.FILLING;
        pool.fill(isFilling);
        if (isFilling) {
            filling.add(pool.instance());
        } else {
            filling.remove(pool.instance());
        }
    }

    /** Why the command has to wait until it is known again who has what; null if it has not. */
    @Nullable
    Rejected refusal(Command command, BatchTransaction draft, Map<Integer, PoolState> states) {
        if (filling.isEmpty()) {
            return null;
        }
        boolean isAbout = command instanceof Command.ReleaseGateway release && filling.contains(release.instance());
        for (CommandScope subject : CommandScope.allOf(command)) {
            PoolState pool = states.get(subject.instance());
            if (pool != null && subject.owner() != null && draft.find(pool, subject.owner()) != null) {
                return null;
            }
            boolean isOfSomebody = subject.owner() != null || subject.prefix() != null;
            isAbout |= isOfSomebody && filling.contains(subject.instance());
        }
        return isAbout ? restoring() : null;
    }

    /** Null unless the pool's leases are still being restored. */
    @Nullable
    Rejected refusalOfPool(int instance) {
        return filling.contains(instance) ? restoring() : null;
    }

    private static Rejected restoring() {
        return Rejected.because(Reason.SEGMENT_RECOVERING, "the pool is coming back from a backup: try again");
    }

    /** The rows' changes in this batch. */
    void write(List<RowUpdate> to) {
        changes.forEach((instance, change) -> {
            Restoration now = Invariant.present(pools.get(instance), "restoration of pool %d", instance);
            to.add(new RowUpdate(RowKeys.restoration(instance), change.before, new RestorationRow(now).encode()));
        });
        changes.clear();
    }
}
