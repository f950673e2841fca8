package io.nexus.server.service.allocation;

import io.nexus.api.v1.ReleaseRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.crdt.Token;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ReleaseUnused;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/**
 * A validated release or decline request.
 *
 * @param identity the identity as the caller spelled it
 * @param poolId the id of a pool or a pool group
 * @param ip the address that the caller expects; empty for any
 * @param generation the allocation generation that the caller expects; 0 for any
 * @param bng the caller's BNG, whose request must not end an allocation that has moved to another BNG; empty for any
 * @param unusedSince the time for a {@link ReleaseUnused}; 0 for an ordinary release
 * @param token the token of the grant that the caller releases; null for none
 * @param withBngRole the caller if its credential has the role {@code bng}; otherwise null
 */
record ReleaseSpec(
        Identity identity,
        String poolId,
        boolean isDecline,
        String ip,
        int generation,
        String bng,
        long unusedSince,
        Idempotency idempotency,
        @Nullable Token token,

        ClaimCommand.@Nullable Caller withBngRole) {
    /** Throws a {@code ProblemException} for the first invalid field. */
    static ReleaseSpec of(ReleaseRequest request, boolean isDecline, CallContext context) {
        return new ReleaseSpec(
                RequestValidator.identity(request.getSubscriberId(), request.getDuid(), request.getIaid()),
                RequestValidator.pool("pool_id", request.getPoolId()),
                isDecline,
                request.getIp(),
                RequestValidator.generation(request.getGeneration()),
                RequestValidator.bngId(request.getGatewayId()),
                request.getUnusedSince(),
                Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                request.getToken().isEmpty()
                        ? null
                        : Token.decode(request.getToken())
                                .map(issued -> issued.issuedBy(0)) // the command stores no issuer
                                .orElseThrow(() -> Problem.field("token", "The value is not the token of a response.")
                                        .exception()),
                withBngRole(context));
    }

    private static ClaimCommand.@Nullable Caller withBngRole(CallContext context) {
        return context.hasBngRole()
                ? ClaimCommand.Caller.withBngRole(context.scope().tenant())
                : null;
    }

    /** Builds the command for an allocation that the node has found, and whose generation the caller has therefore not stated. */
    static Command commandFor(Allocation found, CallContext context) {
        Command release = new Command.Release(found.instance(), found.holder(), found.prefix(), found.generation(), "");
        ClaimCommand.Caller caller = withBngRole(context);
        return caller == null ? release : new ClaimCommand.Call(release, true, null, caller);
    }

    /** The kind of request. It is hashed into the command id, so it must never change. */
    String kind() {
        return isDecline ? "decline" : "release";
    }

    /**
     * Builds the command for one pool.
     *
     * @param holder the identity with the stored spelling of the subscriber id
     * @param defaultGeneration applies if the request names no generation; 0 for any
     */
    Command command(PoolEntry pool, Identity holder, int defaultGeneration) {
        Prefix prefix = RequestValidator.requested(ip, pool.spec());
        int expected = generation == 0 ? defaultGeneration : generation;
        Command.Release release = new Command.Release(pool.instance(), holder, prefix, expected, bng);
        if (!isDecline && unusedSince != 0) {
            return new ReleaseUnused(release, unusedSince);
        }
        if (withBngRole != null && !isDecline && bng.isEmpty()) {
            return new ClaimCommand.Call(release, expected != generation, null, withBngRole);
        }
        Command step = isDecline ? new Command.Decline(pool.instance(), holder, prefix, expected, bng) : release;
        // A token of another segment, as from before a pool was split, tells nothing.
        boolean hasOtherToken = token != null && token.stream() != pool.segment();
        boolean isChosenByGroup = !poolId.equals(pool.spec().id()) && prefix == null;
        boolean hasBindingGeneration = expected != generation;
        boolean needsOwnToken = isChosenByGroup && token != null && (!isDecline || hasOtherToken) && !bng.isEmpty();
        if (needsOwnToken) {
            return ClaimCommand.Call.throughGroup(step, hasBindingGeneration, hasOtherToken ? null : token);
        }
        return isDecline || !bng.isEmpty() || hasBindingGeneration
                ? new ClaimCommand.Call(
                        step, hasBindingGeneration, hasOtherToken ? null : token, ClaimCommand.Caller.PLAIN)
                : step;
    }
}
