package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** At feature level 3, every lapsed login puts its lease in doubt, and the expiry of a lease without sessions is proof. */
class Level3Liveness extends Level5Liveness {

    Level3Liveness(long nowMillis, ExpiryGuardRow guard, Function<Bng, @Nullable BngRow> bngs) {
        super(nowMillis, guard, bngs);
    }

    @Override
    protected boolean isRepeatedLogin(AccountingSession login, List<AccountingSession> remaining) {
        return false;
    }

    @Override
    protected boolean hasDroppedSession(LeaseUsage usage) {
        return false;
    }
}
