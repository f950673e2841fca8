package io.nexus.api.service.allocation;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.error.Problem;
import io.nexus.api.service.DryRunResult;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.lookup.SubscriberResolver;
import io.nexus.api.service.pool.PoolCommands;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome.Foreseen;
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
    private static final Set<Reason> MISTAKES = EnumSet.of(Reason.INVALID_FIELD, Reason.NO_SUCH_POOL);

    private final PoolGroupAccess ports;
    private final SubscriberResolver resolver;

    DryRunService(PoolGroupAccess ports, SubscriberResolver resolver) {
        this.resolver = resolver;
        this.ports = ports;
    }

    /** Returns one result for a pool, or one for each pool of a pool group in the order that an allocate tries them. */
    public CompletableFuture<List<DryRunResult>> foresee(ExplainRequest request, long deadlineNanos) {
        return Futures.guarded(() -> {
            Identity given = RequestValidator.identity(
                    request.getSubscriberId(),
                    request.getDuid(),
                    request.getIaid(),
                    ports.router().featureLevel());
            String poolId = RequestValidator.pool("pool_id", request.getPoolId());
            byte[] mac = RequestValidator.mac(request.getMac());
            int length = RequestValidator.length(request.getPrefixLength());
            return ports.poolResolver()
                    .resolveGroup(poolId, deadlineNanos)
                    .thenCompose(group -> group.isEmpty()
                            ? ports.poolResolver()
                                    .resolvePool("pool_id", poolId, deadlineNanos)
                                    .thenApply(List::of)
                            : ports.resolve(group.get(), deadlineNanos)
                                    .thenApply(found -> found.candidates(request.getIp(), length)))
                    .thenCompose(pools -> resolver.forAllocation(given, poolId, request.getIp(), deadlineNanos)
                            .thenCompose(owner -> each(pools, owner, mac, request.getIp(), deadlineNanos)));
        });
    }

    private CompletableFuture<List<DryRunResult>> each(
            List<PoolEntry> pools, Identity owner, byte[] mac, String ip, long deadlineNanos) {
        CompletableFuture<List<DryRunResult>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (PoolEntry pool : pools) {
            all = all.thenCombine(of(pool.spec().id(), owner, mac, ip, deadlineNanos), (list, outlook) -> {
                list.add(outlook);
                return list;
            });
        }
        return all;
    }

    private CompletableFuture<DryRunResult> of(
            String poolId, Identity owner, byte[] mac, String ip, long deadlineNanos) {
        CompletableFuture<PoolCommands.Done> asked = ports.commands()
                .submit(
                        poolId,
                        ports.ids().next(),
                        pool -> new Command.Foresee(new Command.Allocate(
                                pool.instance(), owner, mac, RequestValidator.requested(ip, pool.spec()), null, 0)),
                        deadlineNanos);
        return Futures.either(
                asked,
                done -> CompletableFuture.completedFuture(new DryRunResult(poolId, (Foreseen) done.decided(), null)),
                problem -> refused(poolId, problem));
    }

    private static CompletableFuture<DryRunResult> refused(String poolId, Problem problem) {
        return MISTAKES.contains(problem.reason())
                ? CompletableFuture.failedFuture(problem.exception())
                : CompletableFuture.completedFuture(new DryRunResult(poolId, null, problem));
    }
}
