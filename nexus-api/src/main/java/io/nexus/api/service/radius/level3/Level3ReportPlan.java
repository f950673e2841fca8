package io.nexus.api.service.radius.level3;

import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.radius.packet.Subscriber;
import io.nexus.api.service.radius.plan.NamedLeases;
import io.nexus.api.service.radius.plan.ReportPlan;
import io.nexus.statemachine.model.SessionReport.Flag;

/** What a node does differently with a report at feature level 3. */
public class Level3ReportPlan extends ReportPlan {
    public Level3ReportPlan(ReportPlan.Packet packet, PoolDirectory directory) {
        super(packet, directory);
    }

    /** A Stop without Class may free an address that another session of its line uses. */
    @Override
    public boolean needsProofCheck() {
        return report().is(Flag.STOP) && packet.classAttribute().leases().isEmpty();
    }

    @Override
    public boolean startsBesideLeftover(Subscriber holder, NamedLeases named) {
        return false;
    }
}
