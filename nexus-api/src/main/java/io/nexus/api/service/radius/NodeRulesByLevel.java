package io.nexus.api.service.radius;

import io.nexus.api.service.radius.level1.Level1NodeRules;
import io.nexus.api.service.radius.level2.Level2NodeRules;
import io.nexus.api.service.radius.level3.Level3NodeRules;
import io.nexus.api.service.radius.plan.NodeRules;
import io.nexus.statemachine.model.FeatureLevel;

/** Selects the {@link NodeRules} of a feature level. */
final class NodeRulesByLevel {
    private NodeRulesByLevel() {}

    /** Level 0 has its own logic, and uses only {@link NodeRules#shownSeconds} of level 1. */
    static NodeRules of(int featureLevel) {
        return switch (Math.max(featureLevel, FeatureLevel.LEVEL_1)) {
            case FeatureLevel.LEVEL_1 -> new Level1NodeRules();
            case FeatureLevel.LEVEL_2 -> new Level2NodeRules(featureLevel);
            case FeatureLevel.LEVEL_3 -> new Level3NodeRules(featureLevel);
            default -> new NodeRules(featureLevel);
        };
    }
}
