package io.nexus.api.service.radius.level2;

import io.nexus.api.error.Problem;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.radius.level3.Level3NodeRules;
import io.nexus.api.service.radius.packet.PacketIdentity;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.service.radius.packet.ReportedAddresses;
import io.nexus.api.service.radius.packet.Subscriber;
import io.nexus.api.service.radius.plan.LoginPlan;
import io.nexus.api.service.radius.plan.ReportPlan;
import io.nexus.api.service.radius.session.LeaseSource;
import java.util.List;

/** What a node decides differently up to feature level 2. */
public class Level2NodeRules extends Level3NodeRules {
    public Level2NodeRules(int featureLevel) {
        super(featureLevel);
    }

    @Override
    public LoginPlan loginPlan(LoginPlan.Request request) {
        return new Level2LoginPlan(request);
    }

    @Override
    public long shownSeconds(RadiusPacket packet, List<LeaseSource> sources, PoolDirectory directory) {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean mayLackStaticMove(Problem refusal) {
        return false;
    }

    @Override
    public ReportPlan reportPlan(ReportPlan.Packet packet, PoolDirectory directory) {
        return new Level2ReportPlan(packet, directory);
    }

    @Override
    public boolean skipsSessionRecord(Subscriber subscriber, PacketIdentity identity, ReportedAddresses addresses) {
        return false;
    }

    @Override
    public boolean queuesRestart(long leases) {
        return false;
    }

    @Override
    public boolean doubtsRestart(RadiusPacket packet, long nowMillis) {
        return false;
    }
}
