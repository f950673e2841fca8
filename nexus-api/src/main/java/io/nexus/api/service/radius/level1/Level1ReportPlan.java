package io.nexus.api.service.radius.level1;

import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.radius.level2.Level2ReportPlan;
import io.nexus.api.service.radius.packet.Subscriber;
import io.nexus.api.service.radius.plan.ReportPlan;
import io.nexus.api.service.read.StoredUnit;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.SessionReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** What a node does differently with a report at feature level 1. */
public final class Level1ReportPlan extends Level2ReportPlan {
    public Level1ReportPlan(ReportPlan.Packet packet, PoolDirectory directory) {
        super(packet, directory);
    }

    @Override
    public boolean lacksAmbiguousLease(Subscriber holder, List<LeaseMatch> anchors, Set<String> reachedPoolIds) {
        return false;
    }

    @Override
    public List<StoredUnit> leasesOfLogin(Subscriber holder, List<LeaseMatch> anchors) {
        return List.of();
    }

    @Override
    protected Map<String, SessionReport> restrictClaims(
            Map<String, SessionReport> reportsByPool, Predicate<String> isOfLine) {
        return reportsByPool;
    }

    @Override
    protected SessionReport tagged(SessionReport report) {
        return report;
    }

    @Override
    protected boolean mayHaveMatchedALeftover() {
        return false;
    }
}
