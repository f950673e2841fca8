package io.nexus.api.service.radius.level2;

import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.radius.level3.Level3ReportPlan;
import io.nexus.api.service.radius.packet.Subscriber;
import io.nexus.api.service.radius.plan.ReportPlan;
import io.nexus.api.service.read.StoredUnit;
import io.nexus.statemachine.model.LeaseMatch;
import java.util.List;

/** What a node does differently with a report up to feature level 2. */
public class Level2ReportPlan extends Level3ReportPlan {
    public Level2ReportPlan(ReportPlan.Packet packet, PoolDirectory directory) {
        super(packet, directory);
    }

    @Override
    public boolean dependsOnSearch() {
        return false;
    }

    @Override
    public List<StoredUnit> leasesAmongClones(Subscriber holder, List<LeaseMatch> anchors) {
        return List.of();
    }

    @Override
    protected boolean endsSearchWithoutMatch(boolean hasReachedAPool, boolean namesAPool) {
        return hasReachedAPool;
    }

    @Override
    protected boolean mayBeFirstInOtherPools(LeaseMatch anchor) {
        return anchor.isFirstReport();
    }

    @Override
    public boolean searchesAvailableSegments(boolean hasReachedAPool) {
        return false;
    }

    @Override
    public boolean mayHaveMissedByRemoteId(List<LeaseMatch> found) {
        return false;
    }

    @Override
    public boolean needsProofCheck() {
        return false;
    }
}
