package io.nexus.server.service.access;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Submits the meta group's part of a mutating call, so that a retry gets the outcome of the first attempt. Thread-safe;
 * never blocks.
 */
public record CatalogueCalls(CommandRouter router) {
    /**
     * Prepares one call.
     *
     * @param kind the kind of call; it is hashed into the command id, so it must never change
     * @param subject the id of the pool, pool group, ISP or node
     * @param request see {@link Idempotency#once}
     */
    public Call call(
            String kind, String subject, Idempotency idempotency, CallContext context, @Nullable Object... request) {
        long commandId = context.ids().of(kind, subject, idempotency.requestId());
        if (router.featureLevel() < FeatureLevel.LOWEST_SERVED) {
            // The log of an old level may have no form for receipts. The router admits only changes of membership
            // there,
            // and those are safe to repeat.
            return command -> router.submit(META_SEGMENT, commandId, command, context);
        }
        return command -> router.submit(META_SEGMENT, commandId, idempotency.once(command, request), context);
    }

    /**
     * Submits the commands of one call, all under the same command id. Read the result with {@link Outcomes#accepted}.
     */
    public interface Call {
        CompletableFuture<CommandResult> submit(Command command);
    }
}
