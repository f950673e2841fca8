package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What feature levels 4 and 5 do differently. They withhold no address, so a doubt keeps the time at which it began. */
class Level5Liveness extends SessionLiveness {
    Level5Liveness(long nowMillis, ExpiryGuardRow guard, Function<Bng, @Nullable BngRow> bngs) {
        super(nowMillis, guard, bngs);
    }

    @Override
    protected long withWaitOf(long doubtSinceMillis, long waitMillis) {
        return doubtSinceMillis;
    }
}
