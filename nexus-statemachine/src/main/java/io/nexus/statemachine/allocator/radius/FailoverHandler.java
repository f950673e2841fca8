package io.nexus.statemachine.allocator.radius;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.command.FailoverCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.FailoverSigns;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link FailoverSigns} of a pool's BNGs. Only a {@link FailoverCommand} adds a sign, so the rules that read or remove
 * the signs need no check of the feature level. Lives for one batch.
 */
public record FailoverHandler(BatchTransaction transaction) {
    public Outcome apply(FailoverCommand command, @Nullable PoolState pool) {
        BngRow row = pool == null || pool.isSealed() ? null : pool.bngTable().get(command.bng());
        if (pool == null || row == null || row.bng().isOnApi()) {
            return Accepted.UNCHANGED;
        }
        return store(pool, row, signsAfter(command, row)) ? Accepted.CHANGED : Accepted.UNCHANGED;
    }

    private FailoverSigns signsAfter(FailoverCommand command, BngRow row) {
        FailoverSigns signs = row.failover();
        long nowMillis = transaction.clockMillis();
        if (command instanceof FailoverCommand.NoteDeparture departure) {
            return signs.withDeparture(departure.subscriber(), nowMillis);
        } else if (command instanceof FailoverCommand.MarkFailed failed) {
            return row.heardAtMillis() > failed.heardAtMillis() ? signs : signs.withFailure(nowMillis);
        }
        return command instanceof FailoverCommand.NoteRefusal ? signs.withRefusal(nowMillis) : signs.withFailure(0);
    }

    /** A login shows that its BNG works, even if that BNG's accounting is cut off. */
    void onLogin(PoolState pool, Bng bng) {
        for (BngRow row : pool.bngTable().identitiesOf(bng)) {
            store(pool, row, row.failover().afterLogin(transaction.clockMillis()));
        }
    }

    private boolean store(PoolState pool, BngRow row, FailoverSigns signs) {
        boolean isChanged = !signs.equals(row.failover());
        if (isChanged) {
            transaction.guard().bngs(pool).setFailoverSigns(row.bng(), signs);
        }
        return isChanged;
    }
}
