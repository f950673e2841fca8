package io.nexus.api.service.radius.level2;

import io.nexus.api.service.radius.level3.Level3LoginPlan;
import io.nexus.api.service.radius.plan.LoginPlan;
import io.nexus.api.service.radius.session.LeaseSource;
import io.nexus.api.service.read.StoredUnit;

/** What a node does differently with a login up to feature level 2. */
public class Level2LoginPlan extends Level3LoginPlan {
    public Level2LoginPlan(LoginPlan.Request request) {
        super(request);
    }

    protected Level2LoginPlan(LoginPlan.Request request, long login) {
        super(request, login);
    }

    @Override
    public boolean isHealthCheck() {
        return false;
    }

    @Override
    protected boolean isDisputed(StoredUnit unit) {
        return false;
    }

    @Override
    protected boolean reauthenticates(StoredUnit unit) {
        return false;
    }

    @Override
    protected boolean takesOver(LeaseSource source) {
        return false;
    }
}
