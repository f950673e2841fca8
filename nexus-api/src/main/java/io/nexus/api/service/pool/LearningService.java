package io.nexus.api.service.pool;

import io.nexus.api.error.Problem;
import io.nexus.api.raft.CommandRouter;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.concurrent.TimeUnit;

/** Checks the requests that make a pool <em>learn</em>: wait until it knows which addresses lost writes have assigned. */
public final class LearningService {
    private LearningService() {}

    /** Converts the field {@code wait_seconds}, and refuses a wait that the cluster cannot keep. */
    public static long waitMillis(long seconds, CommandRouter router) {
        long millis = TimeUnit.SECONDS.toMillis(seconds);
        if (millis < 0 || millis > ExpiryLimits.MILLIS_MAX) {
            throw Problem.field("wait_seconds", "The wait must be between 0 and 365 days.")
                    .exception();
        }
        if (millis > 0 && router.featureLevel() < FeatureLevel.LEVEL_3) {
            throw Problem.upgradeRequired("A wait after lost writes", FeatureLevel.LEVEL_3, router.featureLevel())
                    .exception();
        }
        return millis;
    }
}
