package io.nexus.api.service.radius.level1;

import io.nexus.api.error.Problem;
import io.nexus.api.service.radius.level2.Level2LoginPlan;
import io.nexus.api.service.radius.plan.LoginPlan;
import io.nexus.api.service.radius.session.LeaseSource;
import io.nexus.api.service.read.StoredUnit;
import io.nexus.statemachine.allocator.replay.ClockLiveness;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.model.Identity;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a node does differently with a login at feature level 1. */
public final class Level1LoginPlan extends Level2LoginPlan {
    public Level1LoginPlan(LoginPlan.Request request) {
        super(request, request.newLoginNumber());
    }

    @Override
    public List<Identity> identities(LeaseSource source) {
        Set<Identity> ordered = order().of(
                        source,
                        in(source, request.subscriber().units()),
                        List.of(),
                        request.policy().rejectsSecondLine());
        ordered.add(identityFrom(request.attempt()));
        return List.copyOf(ordered);
    }

    @Override
    protected boolean isSeenByLeader(LeaseSource source, StoredUnit unit) {
        return isIn(source, unit);
    }

    @Override
    public boolean permitsPartialLogin(Problem failure) {
        return true;
    }

    @Override
    public @Nullable StoredUnit leaseWithSharedIdentity(LeaseSource source) {
        return null;
    }

    @Override
    protected SessionLiveness liveness(StoredUnit unit) {
        return new ClockLiveness(request.nowMillis());
    }
}
