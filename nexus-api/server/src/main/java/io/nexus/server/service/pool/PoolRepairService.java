package io.nexus.server.service.pool;

import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.api.v1.RepairPoolResponse;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.rows.LearningRow;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tells a pool what only the operator knows: that writes were lost, that the pool may stop waiting for their traces, or that
 * no session uses its suspect or declined addresses. Thread-safe; never blocks. Invalid input throws a {@code ProblemException}.
 */
public final class PoolRepairService {
    private final CommandRouter router;

    PoolRepairService(CommandRouter router) {
        this.router = router;
    }

    public CompletableFuture<RepairPoolResponse> repair(
            RepairPoolRequest request, Idempotency idempotency, CallContext context) {
        String poolId = RequestValidator.pool("pool_id", request.getPoolId());
        long commandId = context.ids().of("repair pool", poolId, idempotency.requestId());
        IntFunction<Command> command = command(request, commandId, context.directory());
        return new PoolCommands(router)
                .submitOnce(
                        poolId,
                        commandId,
                        idempotency,
                        pool -> command.apply(pool.instance()),
                        context,
                        request.getAction() + request.getGatewayId(),
                        request.getWaitSeconds())
                .thenApply(result -> RepairPoolResponse.newBuilder()
                        .setChanged(result.accepted().changed())
                        .setReleased((int) result.accepted().count())
                        .setToken(result.token().encode())
                        .build());
    }

    private IntFunction<Command> command(RepairPoolRequest request, long commandId, PoolDirectory pools) {
        long waitMillis = waitMillis(request.getWaitSeconds());
        if (waitMillis > 0 && !request.getAction().equals("learn")) {
            throw Problem.field("wait_seconds", "Only the action learn takes a wait.")
                    .exception();
        }
        String bng = request.getGatewayId();
        RequestValidator.throwIfInvalid(
                "gateway_id",
                bng.isEmpty() == request.getAction().equals("waive")
                        ? "The action waive needs a BNG, and no other action takes one."
                        : Ids.attachmentProblem(bng, Attachment.GATEWAY_BYTES_MAX));
        return switch (request.getAction()) {
            case "learn" ->
                instance -> new LearningCommand.Begin(
                        instance,
                        commandId,
                        waitMillis,
                        0,
                        lostSince(pools.learning(instance)),
                        LossCause.ofOperator(router.featureLevel()));
            case "resume" -> instance -> new LearningCommand.End(instance, false);
            case "waive" -> instance -> new SyncCommand.Waive(instance, bng);
            case "complete" -> instance -> new LearningCommand.End(instance, true);
            case "release_suspects" -> instance -> new ExpiryCommand.ReleaseSuspects(instance, false);
            case "release_outside" -> instance -> new ExpiryCommand.ReleaseSuspects(instance, true);
            case "release_declined" -> ClaimCommand.ReleaseDeclines::new;
            default ->
                throw Problem.field(
                                "action",
                                "The action must be learn, resume, waive, complete, release_suspects, release_outside or release_declined.")
                        .exception();
        };
    }

    /** A restore or recovery has recorded its lost period already. A pool that was created again has lost its whole past. */
    private static long lostSince(@Nullable LearningRow earlier) {
        return earlier == null ? 0 : Long.MAX_VALUE;
    }

    /** Converts the field {@code wait_seconds}, and refuses a wait that the cluster cannot keep. */
    public static long waitMillis(long seconds) {
        long millis = TimeUnit.SECONDS.toMillis(seconds);
        if (millis < 0 || millis > ExpiryLimits.MILLIS_MAX) {
            throw Problem.field("wait_seconds", "The wait must be between 0 and 365 days.")
                    .exception();
        }
        return millis;
    }
}
