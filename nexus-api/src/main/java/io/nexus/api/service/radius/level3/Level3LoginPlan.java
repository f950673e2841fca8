package io.nexus.api.service.radius.level3;

import io.nexus.api.error.Problem;
import io.nexus.api.service.radius.plan.LoginPlan;
import io.nexus.api.service.read.StoredUnit;
import java.util.List;

/** What a node does differently with a login up to feature level 3. */
public class Level3LoginPlan extends LoginPlan {
    public Level3LoginPlan(LoginPlan.Request request) {
        this(request, loginNumber(request, request.subscriber().leases(), false));
    }

    protected Level3LoginPlan(LoginPlan.Request request, long login) {
        super(request, login);
    }

    @Override
    public List<String> poolsToAwait() {
        return List.of();
    }

    @Override
    protected boolean mayHavePlainLease(List<StoredUnit> units) {
        return true;
    }

    @Override
    public boolean retriesAfterCatchUp(Problem failure) {
        return false;
    }

    @Override
    protected boolean redialsPastGroup() {
        return !request.policy().rejectsSecondLine();
    }
}
