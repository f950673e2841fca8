package io.nexus.api.service.radius.level1;

import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.radius.level2.Level2NodeRules;
import io.nexus.api.service.radius.packet.PacketIdentity;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.service.radius.plan.LoginPlan;
import io.nexus.api.service.radius.plan.ReportPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.ReportTiming;
import org.jspecify.annotations.Nullable;

/** What a node decides differently at feature level 1. */
public final class Level1NodeRules extends Level2NodeRules {
    public Level1NodeRules() {
        super(FeatureLevel.LEVEL_1);
    }

    @Override
    public LoginPlan loginPlan(LoginPlan.Request request) {
        return new Level1LoginPlan(request);
    }

    @Override
    public ReportPlan reportPlan(ReportPlan.Packet packet, PoolDirectory directory) {
        return new Level1ReportPlan(packet, directory);
    }

    @Override
    public @Nullable ReportTiming timing(RadiusPacket packet, PacketIdentity identity, long nowMillis) {
        return null;
    }

    @Override
    public long restartEventMillis(RadiusPacket packet, long nowMillis) {
        return 0;
    }
}
