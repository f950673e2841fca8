package io.nexus.api.consensus;

import io.nexus.api.error.Problem;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps commands above the cluster's feature level out of every log. An older replica would exit on such an entry, and
 * again on each replay. Thread-safe, never blocks.
 *
 * @param plan supplies null while the plan is not known
 */
record FeatureLevelGate(CommandRouter next, Supplier<@Nullable ClusterPlan> plan) implements CommandRouter {
    @Override
    public CompletableFuture<Decided> submit(int segment, long commandId, Command command, long deadlineNanos) {
        int required = command.requiredFeatureLevel();
        int level = featureLevel();
        if (required > level) {
            return CompletableFuture.failedFuture(
                    Problem.upgradeRequired("This request", required, level).exception());
        }
        return next.submit(segment, commandId, command, deadlineNanos);
    }

    @Override
    public int featureLevel() {
        ClusterPlan current = plan.get();
        return current == null ? FeatureLevel.BASE : Math.max(FeatureLevel.BASE, current.featureLevel());
    }
}
