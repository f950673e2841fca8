package io.nexus.api.service.radius.level3;

import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.service.radius.plan.LoginPlan;
import io.nexus.api.service.radius.plan.NodeRules;
import io.nexus.api.service.radius.plan.ReportPlan;

/** What a node decides differently up to feature level 3. */
public class Level3NodeRules extends NodeRules {
    public Level3NodeRules(int featureLevel) {
        super(featureLevel);
    }

    @Override
    public ReportPlan reportPlan(ReportPlan.Packet packet, PoolDirectory directory) {
        return new Level3ReportPlan(packet, directory);
    }

    @Override
    public boolean endsProxiedSessions(RadiusPacket restart) {
        return false;
    }

    @Override
    public String parentId(RadiusPacket packet) {
        return packet.parentSessionId();
    }

    @Override
    public LoginPlan loginPlan(LoginPlan.Request request) {
        return new Level3LoginPlan(request);
    }

    @Override
    protected long withoutDelays(long shownSeconds) {
        return shownSeconds;
    }
}
