package io.nexus.server.service.allocation;

import io.nexus.api.v1.ExplainRequest;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.DryRunResult;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.lookup.SubscriberResolver;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome.Predicted;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Predicts the result of an allocate without allocating. The leader of each pool evaluates the request with the
 * allocator's own rules. Thread-safe; never blocks. Futures fail with a {@code ProblemException}.
 */
public final class DryRunService {
    /** These errors fail the dry run itself. Any other error is reported as the predicted result. */
    private static final Set<Reason> REQUEST_ERRORS =
            EnumSet.of(Reason.INVALID_FIELD, Reason.NO_SUCH_POOL, Reason.PERMISSION_DENIED);

    private final PoolGroupAccess access;
    private final SubscriberResolver subscriberResolver;

    DryRunService(PoolGroupAccess access, SubscriberResolver subscriberResolver) {
        this.subscriberResolver = subscriberResolver;
        this.access = access;
    }

    /** Returns one result for a pool, or one for each pool of a pool group in the order that an allocate tries them. */
    public CompletableFuture<List<DryRunResult>> predict(ExplainRequest request, CallContext context) {
        return Futures.guarded(() -> {
            Identity identity =
                    RequestValidator.identity(request.getSubscriberId(), request.getDuid(), request.getIaid());
            String poolId = RequestValidator.pool("pool_id", request.getPoolId());
            byte[] mac = RequestValidator.mac(request.getMac());
            int length = RequestValidator.prefixLength(request.getPrefixLength());
            context.scope().requireRealmOf(identity.subscriber());
            return context.resolveGroup(poolId)
                    .thenCompose(group -> group.isEmpty()
                            ? context.resolvePool("pool_id", poolId).thenApply(List::of)
                            : access.resolve(group.get(), context)
                                    .thenApply(found -> found.candidates(request.getIp(), length)))
                    .thenCompose(pools -> subscriberResolver
                            .forAllocation(identity, poolId, request.getIp(), context)
                            .thenCompose(holder -> predictAll(pools, holder, mac, request.getIp(), context)));
        });
    }

    private CompletableFuture<List<DryRunResult>> predictAll(
            List<PoolEntry> pools, Identity holder, byte[] mac, String ip, CallContext context) {
        CompletableFuture<List<DryRunResult>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (PoolEntry pool : pools) {
            all = all.thenCombine(predictInPool(pool.spec().id(), holder, mac, ip, context), (list, prediction) -> {
                list.add(prediction);
                return list;
            });
        }
        return all;
    }

    private CompletableFuture<DryRunResult> predictInPool(
            String poolId, Identity holder, byte[] mac, String ip, CallContext context) {
        CompletableFuture<PoolCommands.Result> submitted = access.commands()
                .submit(
                        poolId,
                        context.ids().next(),
                        pool -> new Command.DryRun(new Command.Allocate(
                                pool.instance(),
                                holder,
                                mac,
                                RequestValidator.requested(ip, pool.spec()),
                                null,
                                0,
                                Attachment.NONE)),
                        context);
        return Futures.either(
                submitted,
                result -> CompletableFuture.completedFuture(
                        new DryRunResult(poolId, (Predicted) result.rawOutcome(), null)),
                problem -> rejected(poolId, ExhaustionExplainer.withWaits(problem, poolId, context)));
    }

    private static CompletableFuture<DryRunResult> rejected(String poolId, Problem problem) {
        return REQUEST_ERRORS.contains(problem.reason())
                ? CompletableFuture.failedFuture(problem.exception())
                : CompletableFuture.completedFuture(new DryRunResult(poolId, null, problem));
    }
}
