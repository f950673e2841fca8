package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** At feature level 2, any report of a BNG counts against all its silent sessions. */
final class Level2Liveness extends Level3Liveness {
    Level2Liveness(long nowMillis, ExpiryGuardRow guard, Function<Bng, @Nullable BngRow> bngs) {
        super(nowMillis, guard, bngs);
    }

    @Override
    protected boolean wasPathHeard(AccountingSession session, BngRow bng, long millis) {
        return true;
    }

    @Override
    protected boolean leavesDoubt(AccountingSession session) {
        return false;
    }
}
